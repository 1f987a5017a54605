// SPDX-License-Identifier: Apache-2.0
// The last batches of many logs, which stay in memory for a while after they were written: whoever
// reads at the end of a log finds them there, and visits no disk. One strand.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/collections/compact_queue.h"

namespace weir::log {

// Whole batches, one behind the other, the last of which ends at `end`.
struct Batches {
  Pieces records;
  Offset end;
};

class RecentBatches;

// What the logs share: where it is full, the batch goes that came first, whosever it is.
class RecentRoom {
 public:
  explicit RecentRoom(size_t bytes_max) : bytes_max_(bytes_max) {}
  // What a log has under way may outlive the room.
  ~RecentRoom();
  RecentRoom(const RecentRoom&) = delete;
  RecentRoom& operator=(const RecentRoom&) = delete;

  size_t bytes() const { return bytes_; }

 private:
  friend class RecentBatches;

  void EvictExcess();

  const size_t bytes_max_;
  size_t bytes_ = 0;
  // Shared with the loans, which may outlive it.
  const std::shared_ptr<size_t> lent_bytes_ = std::make_shared<size_t>(0);
  // Whose the batches are, in the order in which they came.
  std::list<RecentBatches*> owners_;
};

class RecentBatches {
 public:
  RecentBatches() = default;
  RecentBatches(const RecentBatches&) = delete;
  RecentBatches& operator=(const RecentBatches&) = delete;
  ~RecentBatches() { Leave(); }

  // Without a room nothing is kept. It stays until Leave.
  void Enter(RecentRoom* room) { room_ = room; }
  void Leave();

  // The next batch of the log.
  void Add(Offset base, Offset end, const Pieces& batch);
  // Whole batches from the one that holds `from`, or the first above it, none that begins at or
  // after `limit`, up to `max_bytes` but at least one. Nothing where they are not all here.
  std::optional<Batches> Read(Offset from, Offset limit, size_t max_bytes) const;
  // What ends above `end` is no longer the log's.
  void CutTo(Offset end);
  // What begins below `end` lies otherwise in the log's files.
  void DropBelow(Offset end);

  // Whether a reader that got this much at once is worth a loan. Small reads are left to the
  // kernel's own read-ahead.
  bool IsWorthReadAhead(size_t read_bytes) const;
  // Takes memory away from the batches of all logs, for as long as the result is held. Null if half
  // of it would be lent. One loan may be larger, so that a small cache still allows read-ahead.
  std::shared_ptr<const void> Borrow(size_t bytes);

 private:
  friend class RecentRoom;

  struct Batch {
    Offset base;
    Offset end;
    Pieces pieces;
    std::list<RecentBatches*>::iterator turn;
  };
  void DropFirst();
  void DropLast();
  void Release(const Batch& batch);
  void DropAll() { CutTo(Offset(0)); }

  RecentRoom* room_ = nullptr;
  // Invariant: ascending, and no batch of the log is missing between them.
  CompactQueue<Batch> batches_;
};

}  // namespace weir::log
