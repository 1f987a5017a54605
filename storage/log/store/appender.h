// SPDX-License-Identifier: Apache-2.0
// The end of the log that grows: what has its offsets and is not written yet, and the segment that
// it goes to. One write is under way at a time; what comes meanwhile goes together with the next.
#pragma once

#include <vector>

#include "common/collections/compact_queue.h"
#include "common/records/batch.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

class Appender {
 public:
  // All that is passed outlives it. `unmarked_bytes` lie above the recovery point.
  Appender(LogState& log, SegmentFiles& files, Syncer& syncer, RecoveryPoint& recovery_point,
           uint64_t unmarked_bytes);

  // Takes the batch, which has its offsets; Start writes it.
  void Add(const records::BatchHeader& header, Pieces pieces, WallTime now);
  // The log's start divides its first batch, which has an epoch of its own.
  void BeginBelowStart(Offset base);
  void Start();
  // Whether the batches come from a leader, which is where consumers usually read them.
  void set_is_follower(bool is_follower) { is_follower_ = is_follower; }

  bool is_empty() const { return pending_.empty(); }
  size_t pending() const { return pending_.size(); }
  void GiveUp() { pending_.clear(); }
  // Writes what is pending while nothing else does.
  host::Task<Result<void>> WritePending();

  // Nothing comes, nor is on its way to the disk.
  bool Rests() const;
  // The next batch would begin another segment, for the time that has passed.
  bool IsOverdue() const;
  // Closes the active segment. What is appended meanwhile begins another, and waits to be written.
  host::Task<Result<void>> CloseActive();
  // The same if the log is at rest. Otherwise the next batch begins another segment.
  host::Task<Result<void>> CloseSoon();
  // The recovery point is to move to about here.
  void Mark();

  // The files are others than they were: what comes goes behind them.
  void PlanFromFiles();

 private:
  struct Pending {
    records::BatchHeader header;
    Pieces pieces;
    // It begins a segment; where one before it is to be closed, the folds of all before it.
    bool begins = false;
    FoldsPointer rolls;
    // The recovery point may move behind it: the folds with it.
    FoldsPointer marks;
    // As in IdentifierWriter::Add.
    bool is_essential = false;
  };

  void BeginPlanned(Offset base, WallTime now);
  host::Task<void> Loop();
  std::vector<Pending> TakeGroup();
  host::Task<Result<void>> WriteGroup(std::vector<Pending> group);
  host::WriteHint NextHint() const;
  host::Task<Result<void>> StartSegment(Offset base, FoldsPointer rolls);
  host::Task<Result<void>> MakeSegment(Offset base, FoldsPointer rolls);

  LogState& log_;
  SegmentFiles& files_;
  Syncer& syncer_;
  RecoveryPoint& recovery_point_;

  CompactQueue<Pending> pending_;
  // The segment that the last pending batch goes to, with all that is pending.
  SegmentFold planned_;
  int64_t planned_jitter_ms_ = 0;
  WallTime planned_created_;
  // The next batch carries a mark.
  bool wants_mark_ = false;
  bool wants_roll_ = false;
  uint64_t unmarked_bytes_;
  // The next batch is the first since the log was opened or cut.
  bool is_first_ = true;
  bool is_follower_ = false;
};

}  // namespace weir::log
