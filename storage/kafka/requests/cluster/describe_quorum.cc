// SPDX-License-Identifier: Apache-2.0
// The controllers as Kafka's tools see them: as the replicas of a partition that nobody can read.
#include "storage/kafka/schema/describe_quorum.h"

#include <charconv>
#include <string>

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/asking.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using admin::v1::DescribeQuorumResponse_Voter;
using Partition = DescribeQuorumResponse::Partition;
using Described = admin::v1::DescribeQuorumResponse;

constexpr std::string_view kTopic = "__cluster_metadata";

// One past the last entry is what Kafka calls the end of a log.
int64_t EndAt(int64_t last_index) { return last_index + 1; }

DescribeQuorumResponse::ReplicaState StateOf(const DescribeQuorumResponse_Voter& voter,
                                             const Described& quorum, WallTime now) {
  const int64_t heard_at = now.ms - voter.silent_ms();
  const bool has_all = voter.match_index() >= quorum.last_index();
  return {.replica_id = voter.controller_id(),
          .replica_directory_id = Uuid::FromBytes(voter.directory_id()).value_or(Uuid()),
          .log_end_offset = EndAt(voter.match_index()),
          .last_fetch_timestamp = heard_at,
          .last_caught_up_timestamp = has_all ? heard_at : -1};
}

Partition PartitionOf(const Described& quorum, WallTime now) {
  Partition partition{.error_message = std::nullopt,
                      .leader_id = quorum.leader(),
                      .leader_epoch = static_cast<int32_t>(quorum.term()),
                      .high_watermark = EndAt(quorum.commit_index())};
  for (const auto& voter : quorum.voters()) {
    auto& group = voter.learner() ? partition.observers : partition.current_voters;
    group.push_back(StateOf(voter, quorum, now));
  }
  return partition;
}

// Where the controllers answer, which they do in gRPC alone.
DescribeQuorumResponse::Node NodeOf(const DescribeQuorumResponse_Voter& voter) {
  const std::string_view endpoint = voter.endpoint();
  const size_t colon = endpoint.rfind(':');
  uint16_t port = 0;
  if (colon != std::string_view::npos) {
    std::from_chars(endpoint.data() + colon + 1, endpoint.data() + endpoint.size(), port);
  }
  return {.node_id = voter.controller_id(),
          .listeners = {{.name = "CONTROLLER", .host = endpoint.substr(0, colon), .port = port}}};
}

host::Task<void> Respond(Broker& broker, std::shared_ptr<Call<DescribeQuorumApi>> call) {
  const auto quorum =
      co_await AskFor<Described>(broker, call->caller(), admin::v1::Cluster::kDescribeQuorum,
                                 admin::v1::DescribeQuorumRequest());
  DescribeQuorumResponse response{.error_message = std::nullopt};
  if (!quorum) {
    response.error_code = static_cast<int16_t>(quorum.error().code);
    response.error_message = quorum.error().message;
    co_return call->Answer(response);
  }
  bool is_told = false;
  for (const auto& asked : call->request().topics) {
    auto& topic = response.topics.emplace_back();
    topic.topic_name = asked.topic_name;
    for (const auto& [index] : asked.partitions) {
      const bool is_quorum = asked.topic_name == kTopic && index == 0;
      if (is_quorum && !std::exchange(is_told, true)) {
        topic.partitions.push_back(PartitionOf(*quorum, broker.host.clock.WallNow()));
        continue;
      }
      topic.partitions.push_back(
          {.partition_index = index,
           .error_code = static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition),
           .error_message = "the quorum is partition 0 of __cluster_metadata, once",
           .leader_id = -1});
    }
  }
  for (const auto& voter : quorum->voters()) response.nodes.push_back(NodeOf(voter));
  call->Answer(response);
}

}  // namespace

void DescribeQuorumApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeQuorumApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kDescribe)) return;
  host::Spawn(Respond(broker, std::move(call)));
}

}  // namespace weir::kafka
