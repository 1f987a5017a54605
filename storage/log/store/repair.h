// SPDX-License-Identifier: Apache-2.0
// Repairs a corrupt segment by rewriting it: intact batches come from its own file, and the others
// from the journal or another replica. The new file then replaces the old one, as after a
// compaction. Appends and reads go on meanwhile, and a crash leaves one file or the other.
//
// The other replica may be compacted differently, so its batches need not have the same sizes. A
// batch that nobody can supply keeps its identifier in the new segment, and so stays corrupt.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/journal_copies.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/scrub.h"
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
    Scrub* scrub;
  };

  explicit Repair(const Parts& parts) : parts_(parts), log_(parts.log) {}

  void UseJournal(const InDirectory& in) {
    journaled_ = {.journal = in.journal, .partition = in.partition};
  }
  // As Log::Repair.
  host::Task<Result<void>> Run(BatchSource source);
  // In the last run, the source responded that it lacks the batches too.
  bool was_refused() const { return was_refused_; }

 private:
  host::Task<void> SearchJournal();
  // A BatchSource that has the journal's copies too.
  host::Task<Result<Bytes>> Supply(Offset from, Offset to);
  host::Task<Result<void>> RepairSegment(SegmentPointer segment);
  // Finds the exact ranges around the known ones, and fails unless one of the batches is supplied.
  host::Task<Result<void>> Survey(SegmentPointer segment);
  host::Task<Result<void>> CheckSpace(SegmentPointer segment);
  host::Task<Result<void>> Close(SegmentPointer segment);

  Parts parts_;
  LogState* log_;
  // It is set during a run.
  BatchSource source_;
  // The source could not be asked. Each further request for this segment would wait for a timeout.
  std::optional<Error> outage_;
  // Closing a segment releases the journal's records, so what was found outlasts the run.
  JournalCopies journaled_;
  // The log had been truncated this often when they were found.
  uint64_t journaled_cuts_ = 0;
  bool was_refused_ = false;
};

}  // namespace weir::log
