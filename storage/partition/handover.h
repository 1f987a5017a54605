// SPDX-License-Identifier: Apache-2.0
// Delays the end of a leader's epoch on all replicas, until the next leader has every record that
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

  struct Target {
    // The leaders that were elected since. Empty: there is no handover.
    std::set<NodeId> successors;
    // It includes the successors.
    std::set<NodeId> isr;
  };

  // Whether metadata that stops the leader must wait. If so, `done` is called when it need not any
  // longer. Each call replaces the previous one.
  bool Delays(Target target, Callback<void()> done);
  // Something has happened that may end the wait.
  void Review();
  void Cancel() { Delays(Target(), nullptr); }
  bool is_under_way() const { return replica_.is_handing_over; }
  // It has kept the partition from taking writes for longer than a failover would.
  bool is_slow() const;

 private:
  int64_t Progress() const;
  Instant WaitsUntil();

  LocalReplica& replica_;
  Feeds& feeds_;
  const Following& following_;
  Target target_;
  Instant began_at_;
  int64_t progress_ = 0;
  Instant gives_up_at_;
  Instant next_reminder_at_;
  Callback<void()> done_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
