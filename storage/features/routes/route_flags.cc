// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/route_flags.h"

#include <gflags/gflags.h>

DEFINE_int64(route_memory_mib, 32,
             "The memory budget for records that routes have read and not yet written to their "
             "targets, in MiB. When it is used up, routes read no further.");

namespace weir::route {

std::vector<storage::MemoryFlag> MemoryFlags(Config& config) {
  return {
      {.name = "route_memory_mib", .mib = FLAGS_route_memory_mib, .bytes = &config.memory_bytes}};
}

}  // namespace weir::route
