// SPDX-License-Identifier: Apache-2.0
// Defers the writes of small batches to the active segment. Once the journal has committed such a
// batch, it is durable, and readers at the end of the log find it in memory. So its write can wait
// for up to a second, and go to the file in one piece with the batches that follow it.
//
// The rest of the log counts a deferred batch as written. Three rules make that safe:
//
//   - The file has space reserved for the batch, so a disk that fills up cannot refuse it.
//   - Whoever reads, syncs or extends the file calls Drain first. SegmentFiles does that for them.
//   - A log that fails drains before it says so, because it is reopened from its files alone.
//
// After a crash, recovery takes the deferred batches from the journal. An only replica defers
// nothing, so that a killed process leaves two copies of each acknowledged batch.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/recent_batches.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class WriteBehind {
 public:
  // `log` outlives it.
  explicit WriteBehind(LogState* log) : log_(log) {}

  // Whether these batches, after the active segment's end, may be deferred. They need reserved
  // space and memory.
  bool HasRoomFor(uint64_t bytes, size_t batches) const;
  // Takes the next batch of the active segment, before the segment counts it.
  void Add(const FilePointer& file, Pieces batch);
  // Starts whatever is due after the segment has grown: a write, its timer, or a reservation.
  void Schedule(const FilePointer& file);

  bool is_empty() const { return written_bytes_ == added_bytes_; }
  // Writes all batches that were added before the call.
  host::Task<Result<void>> Drain();
  // The same for a log that has failed. It keeps trying while the file cannot be opened.
  host::Task<Result<void>> DrainAfterFailure();

  // Whether enough reserved space is unused to be worth ReleaseReservation.
  bool has_unused_space() const;
  // Gives the unused space back to the file system. No batch may be added meanwhile.
  host::Task<Result<void>> ReleaseReservation(FilePointer file);
  // The active segment is another one, or was truncated.
  void ForgetReservation();

 private:
  void SetTimer();
  host::Task<void> WriteInBackground();
  host::Task<Result<void>> WriteBatches();
  host::Task<void> Reserve(FilePointer file);

  LogState* log_;
  // These are the deferred batches, and their file and position. Null if there are none.
  FilePointer file_;
  uint64_t position_ = 0;
  Pieces batches_;
  DeferredMemory memory_;
  // Both count from the time when the log was opened.
  uint64_t added_bytes_ = 0;
  uint64_t written_bytes_ = 0;
  // The active file has space up to this position.
  uint64_t reserved_end_ = 0;
  uint64_t ahead_bytes_ = 0;
  Instant reserved_at_;
  // It changes whenever a reservation that is under way no longer counts.
  uint32_t reservation_ = 0;
  bool is_timer_set_ = false;
};

}  // namespace weir::log
