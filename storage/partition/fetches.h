// SPDX-License-Identifier: Apache-2.0
// Reads of what a replica shows, each answered once: when there is a first record, when there is
// memory to read it into, or when its time is over.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "storage/partition/fetch_room.h"
#include "storage/partition/outcomes.h"
#include "storage/partition/readable.h"
#include "storage/partition/watches.h"

namespace weir::partition {

class Fetches {
 public:
  using WaitId = uint64_t;

  Fetches(LocalReplica& replica, Watches& watches)
      : replica_(replica), watches_(watches), readable_(replica) {}

  // As in Partition.
  WaitId Fetch(Offset offset, size_t max_bytes, Duration max_wait,
               Callback<void(Answer<FetchOutcome>)> done, std::shared_ptr<FetchRoom> room,
               ReadFrom from, Isolation isolation = Isolation::kUncommitted);
  void Cancel(WaitId id);

  // Nothing may be shown any more, perhaps.
  void Review();
  void RefuseAll(const Refusal& refusal);
  // Answers whose time is over; the others' is no earlier than what it returns.
  Instant Expire(Instant now);

 private:
  struct Wait {
    Offset offset;
    size_t max_bytes;
    Callback<void(Answer<FetchOutcome>)> done;
    std::shared_ptr<FetchRoom> room;
    Instant deadline;
    Isolation isolation;
    Watches::Id watch = 0;
    // There is no deadline then.
    bool is_reading = false;
    // Up to where it has last read the local log.
    std::optional<Offset> read_end = {};
    Passage passage = {};
    // What the last read was allowed.
    size_t granted_bytes = 0;
  };

  FetchOutcome OutcomeOf(log::Batches read) const;
  FetchOutcome EmptyOutcome(Offset offset, Isolation isolation) const;
  // Until there are records, or they are downloaded. It holds no memory meanwhile.
  void Await(WaitId id);
  // As soon as there is room; `least`: so much is known to be needed.
  void ReadFor(WaitId id, size_t least = 0);
  void ReadNow(WaitId id, size_t max_bytes);
  void ReadRemote(WaitId id);
  void HasReadRemote(WaitId id, Result<RemoteBatches> read);
  void HasRead(WaitId id, Result<Bytes> read);
  // Leaves out empty batches, and looks up the aborted transactions among the others.
  void Prepare(WaitId id, log::Batches read);
  void FoundAborted(WaitId id, log::Batches read,
                    Result<std::vector<log::AbortedTransaction>> aborted);
  void Finish(WaitId id, Answer<log::Batches> read,
              std::vector<log::AbortedTransaction> aborted = {});

  LocalReplica& replica_;
  Watches& watches_;
  const Readable readable_;
  std::map<WaitId, Wait> waits_;
  WaitId last_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::partition
