// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/mirror_flags.h"

#include <gflags/gflags.h>

DEFINE_int64(mirror_memory_mib, 32,
             "The memory budget for batches that mirrors have fetched and not yet written, in MiB. "
             "When it is used up, mirrors read no further.");

namespace weir::mirror {

std::vector<storage::MemoryFlag> MemoryFlags(Config& config) {
  return {
      {.name = "mirror_memory_mib", .mib = FLAGS_mirror_memory_mib, .bytes = &config.memory_bytes}};
}

}  // namespace weir::mirror
