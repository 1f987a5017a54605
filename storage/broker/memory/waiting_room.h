// SPDX-License-Identifier: Apache-2.0
// A MemoryRoom, and those who wait for their turn in it. They are called soon after others gave
// room back, never within the call that did it. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/once_per_turn.h"
#include "common/host/strand.h"
#include "storage/broker/memory/memory_room.h"

namespace weir::broker {

class WaitingRoom {
 public:
  using Ticket = MemoryRoom::Ticket;
  // Comes once: true when the bytes are taken, false when the time is over.
  using Called = Callback<void(bool has_room)>;

  // `bytes` and `part_of_free` as for MemoryRoom. `served` is called whenever all were called whose
  // turn had come, be it nobody. The strand outlives this.
  WaitingRoom(
      host::Strand& strand, int64_t bytes, int64_t part_of_free,
      std::function<void()> served = [] {});
  ~WaitingRoom();
  WaitingRoom(const WaitingRoom&) = delete;
  WaitingRoom& operator=(const WaitingRoom&) = delete;

  // As in MemoryRoom.
  bool Take(const PartitionId& partition, int64_t bytes) { return room_.Take(partition, bytes); }
  int64_t LeftFor(const PartitionId& partition) const { return room_.LeftFor(partition); }
  void GiveBack(const PartitionId& partition, int64_t bytes);
  int64_t taken() const { return room_.taken(); }
  bool has_line() const { return room_.has_line(); }

  // For whom Take had nothing. Instant::Never(): there is always time.
  Ticket Wait(const PartitionId& partition, int64_t bytes, Instant until, Called called);
  // Is not called any more. A ticket that waits no more is ignored.
  void Leave(Ticket ticket);
  // The time is over for those that MemoryRoom::Stalled names. They are called within this call.
  void ExpireStalled(Instant now, Duration patience);

 private:
  struct Waiter {
    Called called;
    host::Strand::TimerId timer = 0;
  };

  void Expire(Ticket ticket);
  void ServeLineSoon();
  void ServeLine();

  host::Strand& strand_;
  MemoryRoom room_;
  const std::function<void()> served_;
  // Invariant: the line of room_.
  std::map<Ticket, Waiter> waiting_;
  host::OncePerTurn serve_soon_;
  Lifetime lifetime_;
};

}  // namespace weir::broker
