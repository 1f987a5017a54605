// SPDX-License-Identifier: Apache-2.0
// A node's own settings for mirrors.
#pragma once

#include <cstdint>

namespace weir::mirror {

struct Config {
  // Of the whole node, for batches between the source and the disk: --mirror_memory_mib.
  int64_t memory_bytes = 32 << 20;
};

}  // namespace weir::mirror
