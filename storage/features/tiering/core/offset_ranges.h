// SPDX-License-Identifier: Apache-2.0
// A few ranges of offsets, short enough for a root. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "common/base/ids.h"

namespace weir::tier {

struct OffsetRange {
  Offset start;
  Offset end;
  bool Contains(const OffsetRange& other) const { return start <= other.start && other.end <= end; }
  bool Overlaps(const OffsetRange& other) const { return start < other.end && other.start < end; }
  bool operator==(const OffsetRange&) const = default;
};

// Invariant: sorted, with offsets between any two.
using OffsetRanges = std::vector<OffsetRange>;

inline constexpr size_t kOffsetRangesMax = 16;

// Beyond `count_max`, the two closest ranges become one.
inline void AddRange(OffsetRanges& ranges, OffsetRange added, size_t count_max = kOffsetRangesMax) {
  if (added.start >= added.end) return;
  std::erase_if(ranges, [&](const OffsetRange& range) {
    if (range.end < added.start || range.start > added.end) return false;
    added = {std::min(range.start, added.start), std::max(range.end, added.end)};
    return true;
  });
  ranges.insert(std::ranges::lower_bound(ranges, added.start, {}, &OffsetRange::start), added);
  if (ranges.size() <= count_max) return;
  auto closest = ranges.begin();
  for (auto at = ranges.begin(); at + 1 != ranges.end(); ++at) {
    if (at[1].start - at->end < closest[1].start - closest->end) closest = at;
  }
  closest->end = closest[1].end;
  ranges.erase(closest + 1);
}

inline bool Covers(const OffsetRanges& ranges, const OffsetRange& range) {
  return std::ranges::any_of(ranges, [&](const auto& each) { return each.Contains(range); });
}

// Those that have an offset in `bounds`.
inline OffsetRanges Overlapping(OffsetRanges ranges, const OffsetRange& bounds) {
  std::erase_if(ranges, [&](const auto& each) {
    return bounds.start >= bounds.end || !each.Overlaps(bounds);
  });
  return ranges;
}

}  // namespace weir::tier
