// SPDX-License-Identifier: Apache-2.0
// Puts what a start finds in the directory's journal back into the log's files, behind what they
// have, before anything else happens. Any step may be the last before a crash, for the journal
// still has it.
#pragma once

#include <string>
#include <utility>

#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

class JournalReplay {
 public:
  // `tail_index` is the one that recovery has found.
  JournalReplay(LogState& log, Syncer& syncer, RecoveryPoint& recovery_point, Appender& appender,
                TailIndex tail_index)
      : log_(log),
        syncer_(syncer),
        recovery_point_(recovery_point),
        appender_(appender),
        tail_index_(std::move(tail_index)) {}

  // Once. Afterwards the journal is told what is appended, where the log is one of `flush`.
  host::Task<Result<void>> Run(InDirectory journal);

 private:
  host::Task<Result<void>> PutBack(Journaled& journaled);
  bool HasUnsavedDamageBefore(const journal::Tail& tail) const;
  host::Task<Result<void>> PutBackExtent(journal::Extent extent, Journaled& journaled);
  std::string PutBackBatch(const records::BatchHeader& header, Bytes batch, WallTime now);
  host::Task<Result<void>> SkipTo(Offset next, LeaderEpoch next_epoch);

  LogState& log_;
  Syncer& syncer_;
  RecoveryPoint& recovery_point_;
  Appender& appender_;
  const TailIndex tail_index_;
};

}  // namespace weir::log
