// SPDX-License-Identifier: Apache-2.0
// Serves weir.node.v1.CorruptRanges on one shard's network, for the replicas of all shards.
#pragma once

#include <vector>

#include "common/host/network.h"
#include "storage/shard/shard.h"

namespace weir::storage {

// `shard` is among `shards`, and all outlive the methods.
host::Methods CorruptRangeMethods(const Shard* shard, const std::vector<Shard*>& shards);

}  // namespace weir::storage
