// SPDX-License-Identifier: Apache-2.0
// A node's own settings for routes.
#pragma once

#include <cstdint>

namespace weir::route {

struct Config {
  // Of the whole node, for records between their source and their targets: --route_memory_mib.
  int64_t memory_bytes = 32 << 20;
};

}  // namespace weir::route
