// SPDX-License-Identifier: Apache-2.0
// Puts what a start finds in the directory's journal back into the log's files, behind what they
// have, before anything else happens. Any step may be the last before a crash, for the journal
// still has it.
#pragma once

#include "storage/log/store/appender.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

struct JournalReplay {
  LogState& log;
  Syncer& syncer;
  RecoveryPoint& recovery_point;
  Appender& appender;
  JournalCopies copies;
};

// Once. Afterwards the journal is told what is appended, where the log is one of `flush`.
host::Task<Result<void>> ReplayJournal(JournalReplay replay, InDirectory journal);

}  // namespace weir::log
