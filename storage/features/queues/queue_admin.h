// SPDX-License-Identifier: Apache-2.0
// The methods of weir.admin.v1.Queues for operators, at the client's node. The guard in front of
// them authorizes what a request names, and they check the topics that it does not. One strand.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "proto/node/node_queues.pb.h"
#include "storage/internal_client/internal_client.h"
#include "storage/shard/shard_core.h"

namespace weir::queues {

using QueuePartitions = std::vector<admin::v1::Queue::Partition>;

class QueueAdmin {
 public:
  // `core` outlives it.
  QueueAdmin(const storage::ShardCore& core, storage::InternalClient client)
      : core_(core), client_(std::move(client)) {}

  host::Methods Methods();

 private:
  host::Task<Answer<admin::v1::ListQueuesResponse>> List(host::Caller caller,
                                                         admin::v1::ListQueuesRequest request);
  host::Task<Answer<admin::v1::Queue>> Get(host::Caller caller, admin::v1::GetQueueRequest request);
  host::Task<Answer<admin::v1::PurgeQueueResponse>> Purge(host::Caller caller,
                                                          admin::v1::PurgeQueueRequest request);
  host::Task<Answer<admin::v1::RedriveQueueResponse>> Redrive(
      host::Caller caller, admin::v1::RedriveQueueRequest request);

  struct Listed {
    // The group ids, by the names of their queues.
    std::map<std::string, std::string> groups;
    // Indexes of partitions of __consumer_offsets.
    std::set<int32_t> unavailable;
    std::optional<std::string> why_partial = {};
  };
  host::Task<Listed> ListGroups(const host::Caller& caller);
  // With all of its topics, and their partitions.
  host::Task<Answer<admin::v1::Queue>> Describe(const std::string& group);
  NodeId CoordinatorOf(const std::string& group) const;
  // Removes the topics that the caller may not describe, and adds up the others.
  void Summarize(const host::Caller& caller, admin::v1::Queue& queue) const;
  Answer<void> AuthorizeTopic(const host::Caller& caller, rpc::MethodName method,
                              security::Operation operation, const std::string& topic) const;
  Answer<QueuePartitions> PartitionsToPurge(const host::Caller& caller,
                                            const admin::v1::PurgeQueueRequest& request,
                                            const admin::v1::Queue& queue) const;
  Answer<node::v1::NodeRedriveRequest> PlanRedriveCall(
      const host::Caller& caller, const std::string& group,
      const admin::v1::RedriveQueueRequest& request, const admin::v1::Queue& queue) const;

  const storage::ShardCore& core_;
  const storage::InternalClient client_;
};

}  // namespace weir::queues
