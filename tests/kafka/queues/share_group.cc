// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/queues/share_group.h"

#include <glog/logging.h>

#include <utility>

#include "storage/kafka/schema/alter_share_group_offsets.h"
#include "storage/kafka/schema/describe_share_group_offsets.h"
#include "storage/kafka/schema/share_group_heartbeat.h"

namespace weir::kafka::queues {
namespace {

constexpr int32_t kLeaveEpoch = -1;
constexpr int kDescribeHasLag = 1;

coordinated::Addressee CoordinatorOf(const std::string& group) {
  return {coordinated::Addressee::kGroup, group};
}

bool IsFencing(ErrorCode code) {
  return code == ErrorCode::kFencedMemberEpoch || code == ErrorCode::kUnknownMemberId;
}

bool IsCoordinatorMissing(ErrorCode code) {
  return code == ErrorCode::kNetworkException || code == ErrorCode::kNotCoordinator ||
         code == ErrorCode::kCoordinatorNotAvailable ||
         code == ErrorCode::kCoordinatorLoadInProgress;
}

int16_t CodeOfDescribe(const DescribeShareGroupOffsetsResponse& response) {
  const auto& group = response.groups.at(0);
  return group.error_code != 0 ? group.error_code : group.topics.at(0).partitions.at(0).error_code;
}

// The agent does not expect NON_EMPTY_GROUP, so the caller looks for that.
int16_t CodeOfAlter(const AlterShareGroupOffsetsResponse& response) {
  if (response.error_code == static_cast<int16_t>(ErrorCode::kNonEmptyGroup)) return 0;
  if (response.error_code != 0) return response.error_code;
  for (const auto& partition : response.responses.at(0).partitions) {
    if (partition.error_code != 0) return partition.error_code;
  }
  return 0;
}

}  // namespace

ShareMember::ShareMember(coordinated::Agent& agent, std::string group, std::string topic)
    : agent_(agent),
      group_(std::move(group)),
      topic_(std::move(topic)),
      id_(agent.host().random.NextUuid().ToString()) {}

host::Task<void> ShareMember::Poll() {
  if (agent_.now() >= next_heartbeat_) co_await SendHeartbeat();
}

host::Task<void> ShareMember::Leave() {
  if (epoch_ == 0) co_return;
  using Api = ShareGroupHeartbeatApi;
  const Api::Request request{.group_id = group_, .member_id = id_, .member_epoch = kLeaveEpoch};
  co_await agent_.Ask<Api>(CoordinatorOf(group_), request, agent_.DrawVersion<Api>());
}

host::Task<void> ShareMember::SendHeartbeat() {
  using Api = ShareGroupHeartbeatApi;
  Api::Request request{.group_id = group_, .member_id = id_, .member_epoch = epoch_};
  if (!is_subscription_known_) request.subscribed_topic_names.emplace().push_back(topic_);
  const auto reply =
      co_await agent_.Ask<Api>(CoordinatorOf(group_), request, agent_.DrawVersion<Api>());
  is_subscription_known_ = reply.ok();
  if (IsFencing(reply.code)) {
    epoch_ = 0;
    assigned_.clear();
    co_return;
  }
  if (IsCoordinatorMissing(reply.code)) co_return;
  CHECK(reply.ok()) << "ShareGroupHeartbeat is refused with " << NameOf(reply.code);
  epoch_ = reply.response.member_epoch;
  next_heartbeat_ = agent_.now() + std::chrono::milliseconds(reply.response.heartbeat_interval_ms);
  if (!reply.response.assignment) co_return;
  assigned_.clear();
  for (const auto& topic : reply.response.assignment->topic_partitions) {
    for (int32_t index : topic.partitions) {
      assigned_.insert({TopicId(topic.topic_id), PartitionIndex(index)});
    }
  }
}

host::Task<std::optional<ShareProgress>> DescribeShareOffset(coordinated::Agent& agent,
                                                             std::string group, std::string topic,
                                                             PartitionIndex partition) {
  using Api = DescribeShareGroupOffsetsApi;
  Api::Request request{.groups = {{.group_id = group}}};
  request.groups[0].topics.emplace().push_back({topic, {partition.value()}});
  const auto reply = co_await agent.Ask<Api>(
      CoordinatorOf(group), request, agent.DrawVersion<Api>(kDescribeHasLag), CodeOfDescribe);
  if (!reply.ok()) co_return std::nullopt;
  const auto& described = reply.response.groups[0].topics[0].partitions[0];
  co_return ShareProgress{Offset(described.start_offset), described.lag};
}

host::Task<bool> AlterShareOffsets(coordinated::Agent& agent, std::string group, std::string topic,
                                   std::map<PartitionId, Offset> start_offsets) {
  using Api = AlterShareGroupOffsetsApi;
  Api::Request request{.group_id = group, .topics = {{.topic_name = topic}}};
  for (const auto& [partition, offset] : start_offsets) {
    request.topics[0].partitions.push_back({partition.index.value(), offset.value()});
  }
  const auto reply =
      co_await agent.Ask<Api>(CoordinatorOf(group), request, agent.DrawVersion<Api>(), CodeOfAlter);
  co_return reply.ok() && reply.response.error_code == 0;
}

}  // namespace weir::kafka::queues
