// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Tiering. It keeps no state: each call collects from all nodes. One strand.
#pragma once

#include "common/host/network.h"
#include "storage/shard/shard_core.h"

namespace weir::tier {

// The guard in front of the methods checks the permissions for what a request names. `core`
// outlives them.
host::Methods TieringMethods(const storage::ShardCore& core);

}  // namespace weir::tier
