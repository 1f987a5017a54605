// SPDX-License-Identifier: Apache-2.0
// Serves weir.node.v1.Replication on one shard of a node: what comes to it, and another shard
// keeps, is served there.
//
// On the strand of the shard whose network it is for.
#pragma once

#include <functional>
#include <vector>

#include "common/base/ids.h"
#include "common/host/network.h"
#include "common/host/strand.h"

namespace weir::partition {

// What one shard serves, on its strand.
struct ReplicationShard {
  host::Strand* strand = nullptr;
  // As LeaderFeeds::Method and Healer::Method give them.
  const host::StreamMethod* follow = nullptr;
  const host::UnaryMethod* copy = nullptr;
};

using ShardOfPartition = std::function<size_t(const PartitionId&)>;

// All of `shards` outlive it, and `here` is among them. `shard_of` never changes its answer.
host::Methods ReplicationMethods(host::Strand& here, std::vector<ReplicationShard> shards,
                                 ShardOfPartition shard_of);

}  // namespace weir::partition
