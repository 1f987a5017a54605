// SPDX-License-Identifier: Apache-2.0
// What time asks of a log: to delete by retention, to close what would wait for ever to be
// compacted, to remove what was retired, to move the recovery point, and to forget what nobody
// uses.
#pragma once

#include "storage/log/store/appender.h"
#include "storage/log/store/deleter.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/retired_files.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Upkeep {
 public:
  Upkeep(LogState& log, SegmentFiles& files, RecoveryPoint& recovery_point, Appender& appender,
         Deleter& deleter, RetiredFiles& retired)
      : log_(log),
        files_(files),
        recovery_point_(recovery_point),
        appender_(appender),
        deleter_(deleter),
        retired_(retired) {}

  // As in Log.
  void Start(Offset limit, std::optional<WallTime> now);
  // From now on, a checkpoint that is due only by its age waits for one of these turns.
  void Share(RecoveryTurns* turns) { directory_turns_ = turns; }

 private:
  host::Task<void> Run(Offset limit, std::optional<WallTime> now);
  host::Task<Result<void>> Retain(Offset limit, std::optional<WallTime> now);
  host::Task<Result<void>> ClearDoubt();
  bool IsCheckpointDue() const;
  void RequestCheckpoint();
  host::Task<void> CheckpointIn(std::shared_ptr<const void> turn);
  void ForgetIdle();

  LogState& log_;
  SegmentFiles& files_;
  RecoveryPoint& recovery_point_;
  Appender& appender_;
  Deleter& deleter_;
  RetiredFiles& retired_;
  RecoveryTurns* directory_turns_ = nullptr;
  bool awaits_turn_ = false;
};

}  // namespace weir::log
