// SPDX-License-Identifier: Apache-2.0
// Serves weir.node.v1.MirrorComparison for the partitions that this node leads. One strand.
#pragma once

#include "storage/shard/shard_core.h"

namespace weir::mirror {

// `core` outlives the methods.
host::Methods ComparisonMethods(const storage::ShardCore& core);

}  // namespace weir::mirror
