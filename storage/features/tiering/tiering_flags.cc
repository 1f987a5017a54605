// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/tiering_flags.h"

#include <gflags/gflags.h>

DEFINE_int64(upload_memory_mib, 128,
             "The memory budget for objects that are being uploaded to the bucket, in MiB. Uploads "
             "wait when it is used up.");
DEFINE_int64(remote_cache_mib, 256,
             "The size of the cache for records that are read from the bucket, including "
             "read-ahead, in MiB.");

namespace weir::tier {

std::vector<storage::MemoryFlag> MemoryFlags(TierConfig& config, bool has_bucket) {
  return {{"upload_memory_mib", FLAGS_upload_memory_mib, has_bucket, &config.upload_bytes},
          {"remote_cache_mib", FLAGS_remote_cache_mib, has_bucket, &config.cache_bytes},
          {nullptr, config.maintenance_bytes >> 20, has_bucket, &config.maintenance_bytes},
          {nullptr, config.backup_bytes >> 20, has_bucket, &config.backup_bytes}};
}

}  // namespace weir::tier
