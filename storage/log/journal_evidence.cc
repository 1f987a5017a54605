// SPDX-License-Identifier: Apache-2.0
#include "storage/log/journal_evidence.h"

#include <algorithm>

namespace weir::log {

bool Restores(const journal::Tail& journaled, Offset from, uint64_t bytes) {
  if (journaled.empty() || journaled.front().base > from) return false;
  uint64_t restored = 0;
  for (const journal::Extent& extent : journaled) {
    if (extent.end > from) restored += extent.length;
  }
  return restored >= bytes;
}

std::vector<uint32_t> SizesFrom(const journal::Tail& journaled, Offset from) {
  std::vector<uint32_t> sizes;
  auto extent = std::ranges::upper_bound(journaled, from, {}, &journal::Extent::end);
  if (extent == journaled.end() || extent->base > from) return sizes;
  for (; extent != journaled.end(); ++extent) sizes.push_back(extent->length);
  return sizes;
}

bool Contradicts(const journal::Tail& journaled, Offset end, const records::BatchHeader& header) {
  const auto extent = std::ranges::upper_bound(journaled, end, {}, &journal::Extent::end);
  return extent != journaled.end() && extent->base <= end &&
         (extent->end != header.end_offset() || extent->epoch != header.leader_epoch);
}

}  // namespace weir::log
