// SPDX-License-Identifier: Apache-2.0
// A node's own settings for tiered storage. Those of topics are in metadata::TieringConfig.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "common/base/time.h"

namespace weir::tier {

// The shortest pause after a failed upload.
inline constexpr Duration kRetryDelayMin = std::chrono::milliseconds(100);

struct TierConfig {
  // Of the whole node: --upload_memory_mib and --remote_cache_mib.
  int64_t upload_bytes = 64 << 20;
  int64_t cache_bytes = 64 << 20;
  // Compaction holds a key map and three objects, and the scrub holds two more.
  int64_t maintenance_bytes = 96 << 20;
  // For the groups' offsets while a backup is taken. The default holds about 8 million.
  int64_t backup_bytes = 256 << 20;
  // How many entries a page of a manifest has.
  size_t page_entries = 64;
  // The longest pause after a failed upload.
  Duration retry_delay_max = std::chrono::seconds(10);

  // The most that one object, or the key map, may take of `maintenance_bytes`.
  int64_t maintenance_share_bytes() const { return maintenance_bytes / 6; }
};

}  // namespace weir::tier
