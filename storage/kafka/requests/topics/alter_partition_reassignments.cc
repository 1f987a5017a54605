// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/alter_partition_reassignments.h"

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Topic = AlterPartitionReassignmentsRequest::Topic;
using Partition = AlterPartitionReassignmentsRequest::Partition;
using Done = Callback<void(Answer<void>)>;

// Answered with nothing but that it is done.
template <class Response, class Request>
void Change(Broker& broker, const host::Caller& caller, const std::string& method,
            const Request& request, Done done) {
  Ask<Response>(broker, caller, "/weir.admin.v1.Partitions/" + method, request,
                [done = std::move(done)](Answer<Response> answer) mutable {
                  if (!answer) return done(std::unexpected(answer.error()));
                  done({});
                });
}

void Move(Broker& broker, const host::Caller& caller, const std::string& name,
          const std::vector<int32_t>& nodes, bool keeps_replication, Done done) {
  admin::v1::ReassignPartitionsRequest request;
  request.set_keep_replication_factor(keeps_replication);
  auto* move = request.add_moves();
  move->set_name(name);
  for (int32_t node : nodes) move->add_replicas(node);
  Change<admin::v1::ReassignPartitionsResponse>(broker, caller, "ReassignPartitions", request,
                                                std::move(done));
}

void Cancel(Broker& broker, const host::Caller& caller, const std::string& name, Done done) {
  admin::v1::CancelReassignmentsRequest request;
  request.add_names(name);
  Change<admin::v1::CancelReassignmentsResponse>(broker, caller, "CancelReassignments", request,
                                                 std::move(done));
}

// Kafka gives a denial for the request, and again for each partition.
void Respond(Call<AlterPartitionReassignmentsApi>& call, const Answer<void>& allowed,
             const std::vector<Answer<void>>& answers) {
  const AlterPartitionReassignmentsRequest& request = call.request();
  AlterPartitionReassignmentsResponse response{.allow_replication_factor_change =
                                                   request.allow_replication_factor_change};
  Tell(allowed, response);
  auto answer = answers.begin();
  for (const Topic& asked : request.topics) {
    auto& topic = response.responses.emplace_back();
    topic.name = asked.name;
    for (const Partition& each : asked.partitions) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = each.partition_index;
      Tell(allowed ? *answer++ : allowed, partition);
    }
  }
  call.Answer(response);
}

}  // namespace

void AlterPartitionReassignmentsApi::Serve(
    Broker& broker, std::shared_ptr<Call<AlterPartitionReassignmentsApi>> call) {
  const AlterPartitionReassignmentsRequest& request = call->request();
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kAlter);
  if (!allowed) return Respond(*call, allowed, {});
  const auto all = PartitionsIn(request.topics, &Topic::partitions);
  const auto key = [](const auto& each) {
    return std::pair(each.topic.name, each.partition.partition_index);
  };
  auto change = [&broker, call, all, key, twice = NamedTwice(all, key)](size_t place, Done done) {
    const auto& [topic, partition] = all[place];
    if (twice.contains(key(all[place]))) return done(RefuseTwice());
    const auto name = NameOfPartition(topic.name, partition.partition_index);
    if (!name) return done(std::unexpected(name.error()));
    if (!partition.replicas) return Cancel(broker, call->caller(), *name, std::move(done));
    Move(broker, call->caller(), *name, *partition.replicas,
         !call->request().allow_replication_factor_change, std::move(done));
  };
  ChangeEach<void>(
      broker, all.size(), request.timeout_ms, std::move(change),
      [call](const std::vector<Answer<void>>& answers) { Respond(*call, {}, answers); });
}

}  // namespace weir::kafka
