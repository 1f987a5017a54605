// SPDX-License-Identifier: Apache-2.0
// The service weir.admin.v1.Restores, at a shard's client port. One strand.
#pragma once

#include <cstdint>

#include "common/host/host.h"
#include "storage/shard/shard_core.h"

namespace weir::tier {

// Whatever it refers to outlives the methods.
struct RestoreDependencies {
  host::Host host;
  const storage::ShardCore* core = nullptr;
  // For the objects that are being copied.
  int64_t copy_bytes = 0;
};

host::Methods RestoreMethods(const RestoreDependencies& dependencies);

}  // namespace weir::tier
