// SPDX-License-Identifier: Apache-2.0
// Which offset belongs to a timestamp. Timestamps need not rise: the first record in the order of
// offsets is asked for, so all is looked at that the time index cannot exclude.
#pragma once

#include <optional>

#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class TimeSearch {
 public:
  TimeSearch(LogState& log, SegmentFiles& files) : log_(log), files_(files) {}

  // As in Log.
  host::Task<Result<std::optional<TimedOffset>>> Find(WallTime at, Offset limit);
  host::Task<Offset> Skip(WallTime at, Offset from, Offset limit);

 private:
  host::Task<Result<std::optional<TimedOffset>>> FindLargest(Offset limit);
  host::Task<Result<std::optional<TimedOffset>>> FindFirst(WallTime at, Offset limit);
  host::Task<Result<std::optional<TimedOffset>>> FindIn(SegmentPointer segment, WallTime at);

  LogState& log_;
  SegmentFiles& files_;
};

}  // namespace weir::log
