// SPDX-License-Identifier: Apache-2.0
// How the share partitions of a node divide its memory budget for waiting records. Each may grow
// into a part of what the others leave, so one can take most of it, and some is always left for the
// next. They grow only within half of the budget: the rest is for the stored state that the node
// loads when it takes over partitions. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

namespace weir::share {

// What a record takes at most, and what one takes that waits for its key.
inline constexpr int64_t kRecordBytesMax = 64;
inline constexpr int64_t kBlockedRecordBytes = 45;
// A share partition may always use this much, so that it keeps delivering.
inline constexpr int64_t kGuaranteedBytes = 16 << 10;

struct MemoryLimits {
  int64_t bytes_max = std::numeric_limits<int64_t>::max();
  // Reading past busy keys fills any limit if there is a backlog, so it has a lower one.
  int64_t blocked_bytes_max = std::numeric_limits<int64_t>::max();
};

// For one share partition, while all others together use `others_bytes`.
inline MemoryLimits MemoryLimitsOf(int64_t budget_bytes, int64_t others_bytes) {
  return {std::max(kGuaranteedBytes, (budget_bytes / 2 - others_bytes) / 5 * 4),
          std::max(kGuaranteedBytes, (budget_bytes / 4 - others_bytes) / 2)};
}

// A state that is larger than the whole budget must be loaded some time, too.
inline bool MayLoad(int64_t budget_bytes, int64_t others_bytes, int64_t bytes) {
  return bytes <= kGuaranteedBytes || others_bytes + bytes <= budget_bytes ||
         others_bytes < budget_bytes / 8;
}

}  // namespace weir::share
