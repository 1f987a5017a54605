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
  // How many entries a page of a manifest has.
  size_t page_entries = 64;
  // The longest pause after a failed upload.
  Duration retry_delay_max = std::chrono::seconds(10);
};

}  // namespace weir::tier
