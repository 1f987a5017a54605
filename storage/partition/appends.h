// SPDX-License-Identifier: Apache-2.0
// Appends to a partition that leads, and those who wait until what they appended is safe.
#pragma once

#include <memory>
#include <set>

#include "storage/partition/feeds.h"
#include "storage/partition/follower_spread.h"
#include "storage/partition/local_replica.h"
#include "storage/partition/offset_waits.h"
#include "storage/partition/outcomes.h"

namespace weir::partition {

class Appends {
 public:
  Appends(LocalReplica& replica, Feeds& feeds) : replica_(replica), feeds_(feeds) {}

  // As in Partition.
  void Append(Bytes batch, int acks, Duration timeout, Callback<void(AppendAnswer)> done,
              log::Origin origin, std::shared_ptr<const void> hold);
  Answer<AppendOutcome> AppendNow(Bytes batch, log::Origin origin,
                                  std::shared_ptr<const void> hold);
  Answer<void> AppendMirrored(Bytes batches, std::shared_ptr<const void> hold);

  // Answers whose batches are safe.
  void AnswerSafe();
  void RefuseAll(const Refusal& refusal);
  // Answers whose time is over; the others' is no earlier than what it returns.
  Instant Expire(Instant now);

 private:
  struct Wait {
    AppendOutcome outcome;
    Callback<void(AppendAnswer)> done;
    std::shared_ptr<const void> hold;

    void Refuse(Refusal refusal) {
      done(std::unexpected(AppendRefusal(std::move(refusal), outcome.log_start)));
    }
  };

  Offset SafeForAcksOne();
  void Acknowledge(Wait& wait);
  void TimeOut(Wait& wait, const Refusal& refusal);

  LocalReplica& replica_;
  Feeds& feeds_;
  // Until the high watermark is there, or until SafeForAcksOne is.
  OffsetWaits<Wait> for_all_;
  OffsetWaits<Wait> for_local_;
  // Up to there, those who wait know since when they are safe here.
  Offset stored_;
  FollowerSpread spread_;
  Instant next_question_at_;
  Instant next_reminder_at_;
  // Where the last batches begin that are in the log, and were not safe in time.
  std::set<Offset> timed_out_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
