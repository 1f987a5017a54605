// SPDX-License-Identifier: Apache-2.0
// The flags of this feature. Only the storage program links them, and reads them as it starts.
#pragma once

#include <vector>

#include "storage/features/routes/config.h"
#include "storage/shard/memory_flag.h"

namespace weir::route {

std::vector<storage::MemoryFlag> MemoryFlags(Config& config);

}  // namespace weir::route
