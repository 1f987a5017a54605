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
  void EndAt(Offset end);
  // The part of `segment` below `end` and the position `limit`, and where it ends.
  host::Task<Result<SegmentPointer>> PartBelow(SegmentPointer segment, Offset end, uint64_t limit,
                                               Offset* cut);
  host::Task<Result<void>> ClaimLess(SegmentPointer part, Offset cut);
  host::Task<Result<void>> CutFiles(size_t segment, SegmentPointer part);
  host::Task<Result<ProducerSnapshot>> FoldProducers(Offset cut, size_t segment, uint64_t position);
  host::Task<Result<void>> RewindTransactionIndexes(Offset from, Offset end);
  host::Task<Result<void>> RemoveLastSegment();

  LogState& log_;
  SegmentFiles& files_;
  Syncer& syncer_;
  RecoveryPoint& recovery_point_;
  Appender& appender_;
};

}  // namespace weir::log
