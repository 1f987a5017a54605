// SPDX-License-Identifier: Apache-2.0
// What needs all else to stand still: cutting, emptying, a clean stop. Each goes by steps of which
// any may be the last before a crash: the log is then whole, and as it was before or shorter.
#pragma once

#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

class Cutter {
 public:
  Cutter(LogState& log, SegmentFiles& files, Syncer& syncer, RecoveryPoint& recovery_point,
         Appender& appender)
      : log_(log),
        files_(files),
        syncer_(syncer),
        recovery_point_(recovery_point),
        appender_(appender) {}

  // Each with the turn to change.
  host::Task<Result<void>> Cut(Offset end);
  host::Task<Result<void>> Empty(Offset start, Producers inherited);
  host::Task<Result<void>> CloseCleanly();

 private:
  // What a truncation leaves of a segment.
  struct Part {
    SegmentPointer segment;
    Offset end;
  };

  void EndAt(Offset end);
  host::Task<Result<Part>> PartBelow(SegmentPointer segment, Offset end);
  // Adds the batches from the last index entry of `part` on. Returns false if it cannot begin
  // there.
  host::Task<Result<bool>> Refold(SegmentPointer segment, Part* part);
  host::Task<Result<void>> ClaimLess(SegmentPointer part, Offset cut);
  host::Task<Result<void>> CutFiles(size_t segment, SegmentPointer part);
  host::Task<Result<ProducerSnapshot>> FoldProducers(Offset cut, size_t segment, Part kept);
  host::Task<Result<void>> RewindTransactionIndexes(Offset from, Offset end);
  host::Task<Result<void>> RemoveLastSegment();

  LogState& log_;
  SegmentFiles& files_;
  Syncer& syncer_;
  RecoveryPoint& recovery_point_;
  Appender& appender_;
};

}  // namespace weir::log
