// SPDX-License-Identifier: Apache-2.0
// Puts what a start finds in the directory's journal back into the log's files, behind what they
// have, before anything else happens. Any step may be the last before a crash, for the journal
// still has it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

class JournalReplay {
 public:
  JournalReplay(LogState& log, Syncer& syncer, RecoveryPoint& recovery_point, Appender& appender,
                JournalCopies copies)
      : log_(log),
        syncer_(syncer),
        recovery_point_(recovery_point),
        appender_(appender),
        copies_(std::move(copies)) {}

  // Once. Afterwards the journal is told what is appended, where the log is one of `flush`.
  host::Task<Result<void>> Run(InDirectory journal);

 private:
  host::Task<Result<void>> PutBack(Journaled& journaled);
  host::Task<Result<void>> DropBehindUnknownEpochs();
  host::Task<Result<void>> PutBackExtent(journal::Extent extent);
  std::string PutBackBatch(const records::BatchHeader& header, Bytes batch, WallTime now);
  host::Task<Result<void>> SkipTo(Offset next);

  LogState& log_;
  Syncer& syncer_;
  RecoveryPoint& recovery_point_;
  Appender& appender_;
  JournalCopies copies_;
  // The leader epochs of the lost batches that the journal names behind the end of the log.
  std::vector<LeaderEpochs::Run> lost_epochs_;
};

}  // namespace weir::log
