// SPDX-License-Identifier: Apache-2.0
// Reads a log's batches by offset, while it grows, and while files come and go under it.
#pragma once

#include <optional>
#include <vector>

#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

// How a first batch comes that is larger than what was asked for.
enum class LargeFirst { kWhole, kHeader };

struct ReadSize {
  size_t max_bytes;
  LargeFirst large_first;
};

class LogReader {
 public:
  LogReader(LogState& log, SegmentFiles& files) : log_(log), files_(files) {}

  // As in Log.
  host::Task<Result<Bytes>> Read(Offset from, Offset limit, ReadSize size);

 private:
  // Where a read ended, which spares a sequential reader the search.
  struct Cursor {
    Offset next;
    Offset segment_base;
    uint64_t position = 0;
    uint64_t slot = 0;
    Segments::Seen seen;
    // So many batches were served.
    uint64_t batches = 0;
  };

  std::optional<Cursor> TakeCursor(const Segment& segment, Offset from);
  void AddCursor(Cursor cursor);
  Result<void> MayRead(Offset from, Offset limit) const;
  host::Task<Result<Bytes>> ReadOnce(Offset from, Offset limit, ReadSize size);
  host::Task<Result<Bytes>> ReadSegment(SegmentPointer segment, Offset from, Offset limit,
                                        ReadSize size);

  LogState& log_;
  SegmentFiles& files_;
  // Oldest first.
  std::vector<Cursor> cursors_;
};

}  // namespace weir::log
