// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_flags.h"

#include <gflags/gflags.h>

DEFINE_int64(queue_memory_mib, 256,
             "The memory budget for tracking the records of queues that wait for a delay, a retry "
             "or their key, in MiB. When it is used up, queues read no further.");

namespace weir::queues {

std::vector<storage::MemoryFlag> MemoryFlags(Config& config) {
  return {
      {.name = "queue_memory_mib", .mib = FLAGS_queue_memory_mib, .bytes = &config.memory_bytes}};
}

}  // namespace weir::queues
