// SPDX-License-Identifier: Apache-2.0
// How many bytes of appends, or of reads, a node holds at a time, shared among its partitions: each
// may take a part of what is free, so that those whose followers or readers stand still leave the
// others something. Who finds no room waits in its partition's line; the lines take turns. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::broker {

class MemoryRoom {
 public:
  // Names one who waits; never 0.
  using Ticket = uint64_t;

  // A partition may have taken one `part_of_free`-th of what is free.
  MemoryRoom(int64_t bytes, int64_t part_of_free) : bytes_(bytes), part_of_free_(part_of_free) {}

  // Takes the bytes at once, or nothing: where there is no room, or others were there before.
  bool Take(const PartitionId& partition, int64_t bytes);
  // How much the partition may take now; one that holds nothing may take more.
  int64_t LeftFor(const PartitionId& partition) const;
  // Stands in line for them.
  Ticket Wait(const PartitionId& partition, int64_t bytes);
  // Leaves the line. A ticket that waits no more is ignored.
  void Leave(Ticket ticket);
  // Whose turn it is: its bytes are taken. Ask until there is none.
  std::optional<Ticket> Next();
  void GiveBack(const PartitionId& partition, int64_t bytes);
  // Those who wait behind a partition that has given nothing back for `patience`, counted from the
  // first call that found it waiting.
  std::vector<Ticket> Stalled(Instant now, Duration patience);

  int64_t taken() const { return taken_; }
  bool has_line() const { return !partition_of_.empty(); }

 private:
  struct Waiter {
    Ticket ticket;
    int64_t bytes;
  };
  struct Share {
    int64_t taken = 0;
    std::deque<Waiter> line;
    std::optional<Instant> stalled_since;
  };

  // One of a partition that holds nothing may take more than its part, or a large one never came
  // in; and one of a node that holds next to nothing more than all.
  bool FitsShare(const Share& share, int64_t bytes) const;
  bool FitsNode(int64_t bytes) const;
  void TakeFor(Share& share, int64_t bytes);
  void ForgetIfIdle(const PartitionId& partition);

  const int64_t bytes_;
  const int64_t part_of_free_;
  int64_t taken_ = 0;
  Ticket last_ticket_ = 0;
  // Whose turn it is waits for room on the node: nobody passes.
  bool is_full_ = false;
  std::map<PartitionId, Share> shares_;
  // Invariant: each partition with a line, once.
  std::deque<PartitionId> turns_;
  std::map<Ticket, PartitionId> partition_of_;
};

}  // namespace weir::broker
