// SPDX-License-Identifier: Apache-2.0
// Where in a segment's file to look for the batch that holds an offset, and what must hold of the
// batches from there on.
#pragma once

#include "storage/log/batch_order.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

struct BatchPlace {
  uint64_t position = 0;
  BatchOrder order;
};

// Behind what is damaged below `from`: damage whose end is known keeps nobody from what lies behind
// it. The segment's indexes are in memory.
BatchPlace PlaceOf(const LogState& log, const Segment& segment, Offset from);

// The segment's last batch ends at `least`. Says why the offsets from there to the segment's end
// are no gap; empty where they are one. They are not if the file has them beyond its recorded size.
host::Task<Result<std::string>> JudgeTrailingGap(FilePointer file, SegmentFold fold, Offset least);

}  // namespace weir::log
