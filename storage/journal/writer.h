// SPDX-License-Identifier: Apache-2.0
// The working part of a Journal: what was told and is not committed yet, and the one write that is
// under way. Operations under way hold it, so that the Journal itself may go at any time.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/journal/frame.h"
#include "storage/journal/journal.h"
#include "storage/journal/record.h"
#include "storage/journal/unsynced.h"
#include "storage/log/files.h"

namespace weir::journal {

// What a start finds in the file.
struct Opened {
  log::FilePointer file;
  Uuid id;
  // Of the file, without its first.
  uint64_t blocks = 0;
  std::vector<Ring::Frame> frames;
  // Of the newest frame, for the next one to repeat; empty if it has none.
  std::string summary;
  // Greater than that of any frame that the file ever had.
  uint64_t next_sequence = 1;
  Ticket newest;
  std::map<PartitionId, TailFold::Found> tails;
  bool has_lost_records = false;
  bool is_first_start = false;
};

class Writer : public std::enable_shared_from_this<Writer> {
 public:
  Writer(host::Host host, std::string path, JournalOptions options, Opened opened);

  // Has the newest frame repeated once the journal is idle.
  void ScheduleClosingFrame();

  // As in Stream and Journal.
  void Attach(const PartitionId& partition, StreamEvents* events);
  void Detach(const PartitionId& partition);
  const Tail& TailOf(const PartitionId& partition) const;
  void Search(const PartitionId& partition, Callback<void(Result<Tail>)> done);
  void Read(const Extent& extent, Callback<void(Result<Bytes>)> done);
  Ticket Tell(RecordHead head, Pieces batches);
  void Synced(const PartitionId& partition, Ticket mark);
  bool Knows(const PartitionId& partition) const { return seats_.contains(partition); }
  std::vector<PartitionId> Unclaimed() const;
  void Forget(const PartitionId& partition, Callback<void(Result<void>)> done);
  void Close(Callback<void(Result<void>)> done);
  void Abandon();
  Progress progress() const;
  const std::optional<Error>& failure() const { return failed_; }
  bool has_lost_records() const { return has_lost_records_; }
  bool is_first_start() const { return is_first_start_; }
  uint64_t frames() const { return frames_; }
  Usage usage() const {
    return {writes_, written_bytes_, ring_.frame_blocks() * kBlockBytes,
            blocks_max() * kBlockBytes};
  }

 private:
  // One partition of which the journal holds records, or that is attached.
  struct Seat {
    StreamEvents* events = nullptr;
    Tail tail;
    Ticket newest;
    Ticket committed;
    // It was asked for a sync, and has not said Synced.
    bool is_asked = false;
  };
  // A record that no frame has taken yet.
  struct Told {
    RecordHead head;
    Ticket ticket;
    Pieces batch;
  };
  // A frame that is being written.
  struct Written {
    FrameBuilder::Built built;
    Ticket last;
    // The newest record of each partition in it.
    std::map<PartitionId, Ticket> partitions;
    // Somebody waits for one of its records.
    bool is_awaited = false;
  };
  // Waits until all that was told up to a ticket is committed.
  struct Waiting {
    Ticket ticket;
    Callback<void(Result<void>)> done;
  };

  bool HasDueRecords() const { return !told_.empty() && told_.front().ticket <= due_; }
  bool IsClosingFrameDue() const { return needs_closing_frame_ && (is_idle_ || closed_); }
  void SetIdleTimer();
  void OnIdleTimer();
  void Start();
  // There may be room now.
  void Retry();
  static host::Task<void> CommitLoop(std::shared_ptr<Writer> self);
  // What goes into the next write; nothing where nothing waits, or nothing has room.
  std::optional<Written> NextFrame();
  // How many of the records that wait go into one frame, and where it begins.
  struct Room {
    size_t records = 0;
    uint64_t position = 0;
  };
  std::optional<Room> FindRoom() const;
  Written Fill(Room room);
  // A frame without records would let others be written over.
  bool WouldFree() const;
  void Committed(Written frame);
  void ForgetVacant();
  void AskForSyncs();
  void Ended();
  void Fail(const Error& error);
  void AnswerWaiting();

  void GrowWhereNeeded();
  // How many blocks are added next, on the way to `end`.
  uint64_t PieceTowards(uint64_t end) const;
  bool MayGrowTowards(uint64_t end);
  static host::Task<void> Grow(std::shared_ptr<Writer> self, uint64_t end);
  static host::Task<void> GrowPiece(std::shared_ptr<Writer> self, uint64_t blocks);
  // What the ring has in the end.
  uint64_t blocks_max() const;

  host::Host host_;
  const std::string path_;
  const JournalOptions options_;
  log::FilePointer file_;
  const Uuid id_;
  const bool has_lost_records_;
  const bool is_first_start_;

  Ring ring_;
  Unsynced unsynced_;
  std::map<PartitionId, Seat> seats_;
  // Of those that nobody has attached, by their newest record.
  std::set<std::pair<Ticket, PartitionId>> vacant_;
  std::deque<Told> told_;
  std::vector<Waiting> waiting_;
  Ticket newest_;
  // The newest record that must be committed at once. Identifiers after it wait for a frame.
  Ticket due_;
  // Invariant: freed_ <= committed_ <= newest_.
  Ticket committed_;
  // The last record of the frames that may be written over.
  Ticket freed_;
  uint64_t next_sequence_;
  // What the newest frame on stable storage says is needed.
  uint64_t needed_ = 0;
  // Of that frame.
  std::string summary_;
  // It has records that were acknowledged, and no frame repeats them yet.
  bool needs_closing_frame_ = false;
  // When the journal counts as idle, unless a frame with such records comes first.
  Instant idle_at_;
  bool is_timer_set_ = false;
  bool is_idle_ = false;
  // A timer will make the waiting identifiers due.
  bool awaits_identifiers_ = false;
  uint64_t frames_ = 0;
  telemetry::Histogram writes_;
  uint64_t written_bytes_ = 0;
  // Partitions that were asked for a sync.
  size_t asked_ = 0;

  bool committing_ = false;
  bool growing_ = false;
  bool may_grow_ = true;
  // As options_.may_grow said last.
  bool has_room_ = true;
  // Some record found no room.
  bool is_short_ = false;
  Callback<void(Result<void>)> closed_;
  bool abandoned_ = false;
  std::optional<Error> failed_;
};

}  // namespace weir::journal
