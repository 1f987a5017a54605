// SPDX-License-Identifier: Apache-2.0
// Deletions from the front of a partition that leads, and those who wait until all in sync have
// followed.
#pragma once

#include <optional>

#include "storage/partition/local_replica.h"
#include "storage/partition/offset_waits.h"

namespace weir::partition {

class Deletions {
 public:
  explicit Deletions(LocalReplica& replica) : replica_(replica) {}

  // As in Partition.
  void Delete(std::optional<Offset> before, Duration timeout, Callback<void(Answer<Offset>)> done);

  // Of the leader: brings the remote log's start up to what was requested, and then the local one.
  // To be called whenever the partition's state may have changed.
  void Advance();
  // Moves the start of the local log alone. Nobody waits for it.
  void DeleteLocally(Offset start);

  // Answers those whose records are gone everywhere.
  void AnswerDone();
  void RefuseAll(const Refusal& refusal);
  // Answers whose time is over; the others' is no earlier than what it returns.
  Instant Expire(Instant now);

 private:
  using Done = Callback<void(Answer<Offset>)>;

  void Await(Offset start, Instant deadline, Done done);
  void CommitStart();

  LocalReplica& replica_;
  // The highest start that was requested in this leader epoch.
  Offset requested_;
  bool is_committing_ = false;
  // By the start that all in sync must reach.
  OffsetWaits<Done> waits_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
