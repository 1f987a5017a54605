// SPDX-License-Identifier: Apache-2.0
// Delays the end of a leader's epoch on all replicas, until those in sync have every record that
// was acknowledged with acks=1. To the replication protocol that is only metadata arriving late.
#pragma once

#include <cstdint>
#include <set>

#include "common/base/callback.h"
#include "storage/partition/feeds.h"
#include "storage/partition/following.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

class Handover {
 public:
  Handover(LocalReplica& replica, Feeds& feeds, const Following& following)
      : replica_(replica), feeds_(feeds), following_(following) {}

  // Whether metadata that stops the leader, and has this ISR, must wait. If so, `done` is called
  // when it need not any longer. Each call replaces the previous one. Empty: there is no handover.
  bool Delays(std::set<NodeId> isr, Callback<void()> done);
  // Something has happened that may end the wait.
  void Review();
  void Cancel() { Delays({}, nullptr); }
  bool is_under_way() const { return replica_.is_handing_over; }

 private:
  int64_t Progress() const;
  Instant WaitsUntil();

  LocalReplica& replica_;
  Feeds& feeds_;
  const Following& following_;
  std::set<NodeId> isr_;
  int64_t progress_ = 0;
  Instant gives_up_at_;
  Instant next_reminder_at_;
  Callback<void()> done_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
