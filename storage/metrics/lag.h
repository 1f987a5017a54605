// SPDX-License-Identifier: Apache-2.0
// Consumer lag, as the metrics and the admin API both show it. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/base/ids.h"
#include "proto/node/coordination.pb.h"

namespace weir::metrics {

// The offsets of a partition that a consumer can read.
struct LogRange {
  Offset log_start;
  Offset high_watermark;
  // The last so many offsets are transaction markers.
  int32_t trailing_markers = 0;
};

// Deleted records do not count. `committed` is negative for a group that has not committed: all
// records count then. Many consumers commit the offset after their last record, so the markers that
// follow it do not count either.
inline int64_t LagOf(Offset committed, const LogRange& range) {
  const Offset next = std::max(committed, range.log_start);
  return std::max<int64_t>(0, range.high_watermark - next - range.trailing_markers);
}

// Of the partition at `index` in a request for high watermarks. Nothing: its leader did not tell.
inline std::optional<LogRange> RangeIn(const node::v1::FindOffsetsResponse& response, int index) {
  if (index >= response.offsets_size() || response.offsets(index) < 0) return std::nullopt;
  // An older leader sends no start.
  const int64_t start = index < response.log_starts_size() ? response.log_starts(index) : 0;
  const int32_t markers =
      index < response.trailing_markers_size() ? response.trailing_markers(index) : 0;
  return LogRange{Offset(start), Offset(response.offsets(index)), markers};
}

}  // namespace weir::metrics
