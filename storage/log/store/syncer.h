// SPDX-License-Identifier: Apache-2.0
// Brings what is written to stable storage: by syncing the active segment's file, or through the
// directory's journal, behind which the files are synced when that needs room. One sync is under
// way at a time.
#pragma once

#include <memory>
#include <optional>

#include "storage/log/journaled.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Syncer {
 public:
  // `log` and `files` outlive it.
  Syncer(LogState& log, SegmentFiles& files) : log_(log), files_(files) {}

  // Attaches to the journal, which tells it nothing yet.
  std::unique_ptr<Journaled> Attach(InDirectory journal);
  // From now on the journal is told what is appended, and relied on.
  void Rely(std::unique_ptr<Journaled> journaled) { journaled_ = std::move(journaled); }
  void RelyOnFiles() { journaled_ = nullptr; }

  // A batch takes offsets from `base` on.
  void Append(Offset base, const records::BatchHeader& header, const Pieces& pieces);
  // Whether every batch that is not yet durable has gone to the journal.
  bool JournalsAll() const { return journaled_ && !journaled_->is_bypassed(); }
  // So many bytes more are in the files, up to ends.written.
  void Wrote(uint64_t bytes);
  // Begins to sync, if that is due.
  void Start();
  // Syncs all that is written with its identifiers, so that the journal can release it.
  host::Task<Result<void>> SyncWritten();
  // What is durable is told when it can be read as well.
  void TellDurable();

  // From here on the files alone say what the log is, until something is appended: they are about
  // to be cut, and nothing that goes now may be put back.
  host::Task<Result<void>> LeaveToFiles();
  // Waits until all that the journal was told is committed.
  host::Task<Result<void>> Committed();
  // The log was cut or emptied.
  void EndsAt(Offset end);
  // What is not in the files yet will not be.
  void GiveUpUnwritten();
  // The journal is told nothing any more.
  void Leave();

 private:
  bool WantsSync() const;
  bool IsNearRoll() const;
  host::Task<void> Loop();
  // Acknowledgements wait only for this.
  host::Task<Result<void>> SyncRecords();
  std::shared_ptr<IdentifierWriter> identifiers() const;

  LogState& log_;
  SegmentFiles& files_;
  // Null without a journal, and without `flush`.
  std::unique_ptr<Journaled> journaled_;
  // The end of the last marker that has bypassed the journal, until its sync begins.
  std::optional<Offset> marker_end_;
  // Of what was written since the last sync began.
  uint64_t unsynced_bytes_ = 0;
  // A background sync begins at this many. It is chosen anew for each.
  std::optional<uint64_t> sync_at_bytes_;
};

}  // namespace weir::log
