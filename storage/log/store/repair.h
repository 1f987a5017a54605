// SPDX-License-Identifier: Apache-2.0
// Repairs a corrupt segment by rewriting it: intact batches come from its own file, and the others
// from another replica. The new file then replaces the old one, as after a compaction. Appends and
// reads go on meanwhile, and a crash leaves one file or the other.
//
// The other replica may be compacted differently, so its batches need not have the same sizes. A
// batch that nobody can supply keeps its identifier in the new segment, and so stays corrupt.
#pragma once

#include <string>

#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Repair {
 public:
  // They outlive it.
  struct Parts {
    LogState* log;
    SegmentFiles* files;
    RecoveryPoint* recovery_point;
    Appender* appender;
    Replacer* replacer;
  };

  explicit Repair(const Parts& parts) : parts_(parts), log_(parts.log) {}

  // As Log::Repair.
  host::Task<Result<void>> Run(BatchSource source);
  // In the last run, the source responded that it lacks the batches too.
  bool was_refused() const { return was_refused_; }

 private:
  host::Task<Result<void>> RepairSegment(SegmentPointer segment, BatchSource source);
  // Finds the exact ranges around the known ones, and fails unless `source` has one of the batches.
  host::Task<Result<void>> Survey(SegmentPointer segment, BatchSource source);
  host::Task<Result<void>> CheckSpace(SegmentPointer segment);
  host::Task<Result<void>> Close(SegmentPointer segment);

  Parts parts_;
  LogState* log_;
  bool is_running_ = false;
  bool was_refused_ = false;
};

}  // namespace weir::log
