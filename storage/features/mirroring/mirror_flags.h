// SPDX-License-Identifier: Apache-2.0
// The flags of mirrors.
#pragma once

#include <vector>

#include "storage/features/mirroring/config.h"
#include "storage/shard/memory_flag.h"

namespace weir::mirror {

std::vector<storage::MemoryFlag> MemoryFlags(Config& config);

}  // namespace weir::mirror
