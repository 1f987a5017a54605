// SPDX-License-Identifier: Apache-2.0
// weir.node.v1.NodeTiering: what this node contributes to the admin API of tiered storage. Each
// shard serves it, and visits the others on their strands.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "common/host/host.h"
#include "storage/broker/catalog.h"
#include "storage/features/tiering/status/shard_monitor.h"
#include "storage/partition/partition.h"

namespace weir::tier {

// All but `strand` is used only on that strand.
struct MonitoredShard {
  host::Strand* strand = nullptr;
  const broker::Catalog* catalog = nullptr;
  // Null on a node without a bucket.
  ShardMonitor* monitor = nullptr;
  // Null if the shard has no replica of it.
  std::function<const partition::Partition*(const PartitionId&)> find;
  // Of one topic, or of all. Called only while the shard maintains the bucket.
  std::function<Result<void>(std::optional<TopicId>)> start_scrub;
};

// For the strand of `host`. The shards outlive the methods.
host::Methods NodeTieringMethods(host::Host host, NodeId self, std::vector<MonitoredShard> shards);

}  // namespace weir::tier
