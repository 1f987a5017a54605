// SPDX-License-Identifier: Apache-2.0
// Memory for what clients read, on the whole node. A fetch has its room before it reads: the less
// is free, the fewer records it gets at a time, and who finds none waits in its partition's line.
// Records count until the network has taken them. So a client that takes nothing holds one answer;
// and while others wait for room, not even that for long. One strand.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/broker/memory/waiting_room.h"
#include "storage/partition/fetch_room.h"

namespace weir::broker {

class ReadRoom : public std::enable_shared_from_this<ReadRoom> {
 public:
  // Each who reads may read this much, if it wants to.
  static constexpr int64_t kLeast = 16 << 10;
  // So long an answer may wait for its client while others wait for its room.
  static constexpr Duration kTakenWithin = std::chrono::seconds(5);

  // Made by make_shared. All of `host` outlives it, and what was read.
  ReadRoom(host::Host host, int64_t bytes);

  // One fetch's part of it. Outlives the room harmlessly.
  class Part final : public partition::FetchRoom {
   public:
    Part(std::weak_ptr<ReadRoom> room, PartitionId partition, size_t wanted,
         Callback<void()> let_go, bool only_what_fits);
    ~Part() override;
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    std::optional<size_t> Ask(size_t least, Callback<void(size_t)> granted) override;
    void Release() override;

   private:
    friend class ReadRoom;

    const std::weak_ptr<ReadRoom> room_;
    const PartitionId partition_;
    const int64_t wanted_;
    const bool only_what_fits_;
    Callback<void()> let_go_;
    int64_t taken_ = 0;
    // While it waits for room.
    std::optional<WaitingRoom::Ticket> ticket_;
    // While its records wait for their client.
    std::optional<uint64_t> answer_;
    Instant answered_at_;
  };

  // For a fetch that wants up to so many bytes. `let_go` is called if its answer is not taken in
  // time: it is to drop the records. Without it they only count no longer. `only_what_fits`: it
  // takes no more than it wants, even for one batch, and does not wait: its time is to be over.
  std::shared_ptr<Part> Enter(const PartitionId& partition, size_t wanted, Callback<void()> let_go,
                              bool only_what_fits = false);

  // What was read with `part`: from here on that lasts for as long as the bytes do, on whatever
  // thread they go.
  Pieces Keep(std::shared_ptr<Part> part, Pieces records);

  int64_t taken() const { return room_.taken(); }

 private:
  std::optional<size_t> Ask(Part& part, int64_t least, Callback<void(size_t)> granted);
  void Leave(Part& part);
  void GiveBack(Part& part, int64_t bytes);
  // Sets the timer for the answer that waits longest, if anybody waits for room.
  void WatchAnswers();
  void EndOldestAnswer();

  host::Host host_;
  WaitingRoom room_;
  // By age.
  std::map<uint64_t, Part*> answers_;
  uint64_t last_answer_ = 0;
  host::DeadlineTimer overdue_;
};

}  // namespace weir::broker
