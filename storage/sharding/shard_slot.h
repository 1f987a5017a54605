// SPDX-License-Identifier: Apache-2.0
// Which of a node's shards owns a partition. Nothing stored or sent depends on the result, so the
// number of shards may differ at each start. Pure.
#pragma once

#include <cstddef>

#include "common/base/ids.h"

namespace weir::sharding {

// The same on every node that has `shards` shards.
size_t ShardOf(const PartitionId& partition, size_t shards);

// One shard among those of its node.
struct ShardSlot {
  size_t index = 0;
  size_t count = 1;

  bool Owns(const PartitionId& partition) const { return ShardOf(partition, count) == index; }
};

}  // namespace weir::sharding
