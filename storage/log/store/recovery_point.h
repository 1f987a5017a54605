// SPDX-License-Identifier: Apache-2.0
// Up to where a log need not be scanned after a crash, and when that moves. What a checkpoint tells
// of is on the disk before it; so are the folds that go with it, of which the producers may be
// lost, for they can be made again.
//
// Whoever writes a checkpoint has the turn to arrange files, or everything else stands still.
#pragma once

#include <optional>
#include <set>
#include <utility>

#include "storage/log/recovery.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"
#include "storage/log/store/syncer.h"

namespace weir::log {

class RecoveryPoint {
 public:
  // Where it may move to: the active segment as it was written there.
  struct Mark {
    SegmentFold fold;
    FoldsPointer folds;
  };
  enum class Names { kLater, kSynced };

  // As the folder has it; all that is passed by reference outlives it.
  RecoveryPoint(LogState& log, SegmentFiles& files, Syncer& syncer, const Recovered& recovered);

  // As it is in its file, as far as is known, plus the segments that Roll has not written there.
  const std::optional<Checkpoint>& checkpoint() const { return checkpoint_; }
  // Where the file's checkpoint ends, if it lacks such segments.
  std::optional<Offset> lagging_end() const { return lagging_end_; }
  // Scanning would begin at what is written, or near enough.
  bool IsYoung() const;
  // A log with nothing above its recovery point does not age.
  void RenewIfCurrent();
  bool has_mark() const { return mark_.has_value(); }

  void Move(Mark mark) { mark_ = std::move(mark); }
  // The file that the mark is of is about to be another.
  void DropMark() { mark_.reset(); }
  // Moves to the mark, if there is one.
  void Start();
  // Moves to all that is written; `folds` are those of it. The active segment is closed with it,
  // unless it `stays_active`.
  host::Task<Result<void>> Seal(Folds folds, bool stays_active);
  // Closes the active segment before it gets a successor. A long log leaves the checkpoint's file
  // to the next Write, which comes within `recovery_bytes` and `recovery_age`.
  host::Task<Result<void>> Roll(Folds folds);
  // Seals a log that was opened with closed segments above its recovery point. Recovery has dropped
  // their snapshots, so deleting such a segment would lose the state of its producers. It also
  // saves the placeholders of lost segments, and that the log may lack its end, which the next
  // recovery could not find out again.
  host::Task<Result<void>> CatchUp();

  // Writes the snapshot and the transaction indexes that recovery had to do without, in a log that
  // has not grown since: its recovery point would never move.
  host::Task<Result<void>> CompleteFolds();

  // All segments as they are, and the recovery point at `end`.
  Checkpoint CheckpointOf(Offset end) const;
  host::Task<Result<void>> Write(Checkpoint checkpoint, Names names);
  // Saves the known corruption and the doubt about the end, if they have changed, because recovery
  // would not find them out again. It takes the turn itself.
  host::Task<void> Refresh();
  // It is the only trace of the lost offsets if the checkpoint is lost too. The checkpoint must
  // list it already, because recovery rejects a file between the listed ones.
  host::Task<Result<void>> CreatePlaceholderFile(Offset base);
  host::Task<Result<void>> EnsureFolder();
  host::Task<Result<void>> WriteEpochs(LeaderEpochs epochs);
  // Those that the file has, and there is no need to cut.
  host::Task<Result<void>> CutEpochs(Offset cut);
  host::Task<Result<void>> DropSnapshots(Offset from, Offset to);
  // Those that lack a corrupt batch. It precedes the repair, so that recovery folds the batch.
  host::Task<Result<void>> DropIncompleteSnapshots();
  // When that last preceded the repair of batches that the producer state lacks.
  std::optional<Instant> repaired_at() const { return repaired_at_; }
  // The transaction indexes cover all segments now. Makes each snapshot say so, for its own range.
  host::Task<Result<void>> IndexAllInSnapshots();
  // Those that no segment needs any more.
  host::Task<Result<void>> DropSnapshotsBefore(Offset first);
  // The producers as a snapshot has them, and its offset: the last one up to `cut` that is whole.
  host::Task<Result<std::pair<ProducerSnapshot, Offset>>> SnapshotBefore(Offset cut);
  bool IsCurrent() const;

 private:
  host::Task<void> Loop();
  host::Task<Result<void>> Advance(Mark mark);
  // All that precedes the checkpoint of what is written.
  host::Task<Result<void>> SaveWritten(Folds folds);
  bool MayDeferCheckpoint() const;
  Checkpoint::Facts FactsOf(const Checkpoint& checkpoint) const;
  host::Task<Result<void>> EnsureTopicId();
  host::Task<Result<void>> WriteFolds(Offset end, Folds folds);
  host::Task<Result<void>> IndexAborted(Offset end, Transactions& transactions);

  LogState& log_;
  SegmentFiles& files_;
  Syncer& syncer_;
  std::optional<Mark> mark_;
  bool has_folder_;
  bool has_topic_id_;
  std::optional<Checkpoint> checkpoint_;
  std::optional<Offset> lagging_end_;
  Instant checkpointed_at_;
  std::optional<Instant> repaired_at_;
  LeaderEpochs saved_epochs_;
  std::set<Offset> snapshots_;
};

}  // namespace weir::log
