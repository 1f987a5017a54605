// SPDX-License-Identifier: Apache-2.0
// What the repairs and the downloads of one shard have in common. One strand.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/image.h"
#include "storage/broker/directories/directory.h"
#include "storage/coordinator/peers.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/features/tiering/upload/uploader.h"
#include "storage/partition/partition.h"

namespace weir::tier {

// Whatever it refers to outlives it.
struct ReplicaEnvironment {
  // Its object store is null on a node without a bucket.
  host::Host host;
  coordinator::Peers& peers;
  // Both are null if the shard has no replica of it.
  std::function<partition::Partition*(const PartitionId&)> find;
  std::function<broker::Directory*(const PartitionId&)> directory_of;
  Uploader& uploader;
  Status& status;
};

class ReplicaServices {
 public:
  explicit ReplicaServices(ReplicaEnvironment environment)
      : env(std::move(environment)), scope(env.host) {}

  Instant Now() const { return env.host.clock.Now(); }
  const metadata::Image& image() const { return env.peers.image(); }
  PartitionKeys KeysOf(const PartitionId& id) const { return {image().bucket.origin, id}; }

  // Inactive if there is none.
  metadata::RemoteLog RemoteLogOf(const PartitionId& id) const {
    const metadata::RemoteLog* remote = image().remote_logs.Find(id);
    return remote != nullptr ? *remote : metadata::RemoteLog();
  }

  // Null unless it leads here, with an open log.
  partition::Partition* Leader(const PartitionId& id) const {
    partition::Partition* partition = env.find(id);
    const bool leads = partition != nullptr && partition->leads() && partition->settled_log();
    return leads ? partition : nullptr;
  }

  // This node comes first.
  std::vector<NodeId> ReplicasOf(const PartitionId& id) const {
    std::vector<NodeId> nodes;
    const metadata::Partition* record = image().partitions.Find(id);
    if (record == nullptr) return nodes;
    for (const metadata::Replica& replica : record->replicas) {
      nodes.insert(replica.node == env.peers.self() ? nodes.begin() : nodes.end(), replica.node);
    }
    return nodes;
  }

  template <class Response, class Request>
  host::Task<Result<Response>> Call(NodeId node, rpc::Method<Request, Response> method,
                                    Request request) {
    const metadata::Node* known = image().nodes.Find(node);
    if (known == nullptr || known->state == metadata::NodeState::kFenced) {
      co_return Fail(Error::Kind::kUnavailable, "it is offline");
    }
    auto response = co_await scope.Await<Answer<Response>>(
        [&](auto done) { env.peers.Ask(node, method, request, std::move(done)); });
    if (!response) co_return Fail(Error::Kind::kUnavailable, response.error().message);
    co_return std::move(*response);
  }

  const ReplicaEnvironment env;
  // Of all the cluster's remote logs that have any.
  std::map<PartitionId, Marks> marks;
  TaskScope scope;
};

}  // namespace weir::tier
