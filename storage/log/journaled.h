// SPDX-License-Identifier: Apache-2.0
// A log's side of the journal: what was told it, how much of that is committed, and what the files
// have by now. After a start the journal puts back what the files lack; to be cut or emptied, a log
// first brings all into its files and has the journal forget it, so that nothing comes back.
//
// Large batches, and those of a log with a large backlog, bypass the journal: their segment is
// synced instead, so they are written once.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/collections/compact_queue.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/journal/journal.h"

namespace weir::log {

class Journaled final : public journal::StreamEvents {
 public:
  struct Hooks {
    // committed() may have grown.
    std::function<void()> committed;
    // The journal needs room: the files are to be synced.
    std::function<void()> wants_sync;
    std::function<void(const Error&)> failed;
    // Keeps this alive for as long as an event takes.
    std::function<std::shared_ptr<const void>()> hold;
  };

  // Attaches. `end`: of the files, in which all is synced.
  Journaled(journal::Journal& journal, const PartitionId& partition, Offset end, Hooks hooks);

  // The log, which ended at `base`, now ends with this batch.
  void Append(Offset base, const records::BatchHeader& header, const Pieces& batch);
  // All below is on stable storage, in the journal or in the files.
  Offset committed() const { return committed_end_; }
  // Whether some batch waits for a sync of the files.
  bool is_bypassed() const { return !in_files_.empty(); }

  // The files have all below `written`.
  void Written(Offset written);
  // What has no offset in the files yet will get none there: the log has failed.
  void GiveUpUnwritten();
  // Whether the files, of which all below `synced` is, are to be synced.
  bool wants_sync(Offset synced, Offset written) const;
  // The segments are synced up to there. The journal gets the identifiers of what bypassed it.
  void Synced(Offset synced);
  // The journal waits for Release.
  bool is_asked() const { return is_asked_; }
  // Before a sync of the segments and their identifiers: what is then told to Release.
  journal::Ticket Mark() const;
  void Release(journal::Ticket mark);

  // All that was told is in the files, synced: when that is committed, no start puts it back.
  void Forget();
  // The log was cut or emptied since, or has just been opened.
  void EndsAt(Offset end);
  // Whether all that was told is committed; an error if it never will be.
  Result<bool> has_committed() const;
  // Until has_committed() may have changed.
  host::Task<void> Moved();
  // From now on nothing is told, and nothing heard.
  void Leave();

  void OnCommitted(journal::Ticket last) override;
  void OnSyncWanted() override;
  void OnFailed(const Error& error) override;
  void OnAbandoned() override;

 private:
  struct Told {
    journal::Ticket ticket;
    Offset end;
    // What it adds to the journal's backlog.
    size_t bytes = 0;
  };
  struct Batch {
    Offset base;
    Offset end;
    LeaderEpoch epoch;
    size_t bytes = 0;
    uint32_t checksum = 0;
    // Empty if it can never go to the journal.
    Pieces pieces;
  };

  void Route(Batch batch);
  void ReturnToJournal();
  void Count();
  void Wake();

  std::unique_ptr<journal::Stream> stream_;
  Hooks hooks_;
  // Told and not committed; told and not written to the files.
  CompactQueue<Told> uncommitted_;
  CompactQueue<Told> unwritten_;
  // Invariant: the sum over uncommitted_.
  size_t uncommitted_bytes_ = 0;
  // What only the files have, and is not synced.
  CompactQueue<Batch> in_files_;
  Offset written_;
  journal::Ticket last_;
  journal::Ticket committed_;
  Offset committed_end_;
  bool is_asked_ = false;
  std::optional<Error> failed_;
  std::vector<Callback<void()>> waiters_;
};

}  // namespace weir::log
