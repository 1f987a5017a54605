// SPDX-License-Identifier: Apache-2.0
// Delays a change of leader on the old and the new leader, until the new one has every record that
// was acknowledged with acks=1. To the replication protocol that is only metadata arriving late.
#pragma once

#include "common/base/callback.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

class Handover {
 public:
  explicit Handover(LocalReplica& replica) : replica_(replica) {}

  // Whether metadata in which `successor` leads must wait. If so, `done` is called when it need
  // not any longer. Each call replaces the previous one. kNoNode: there is no handover.
  bool Delays(NodeId successor, Callback<void()> done);
  // Something has happened that may end the wait.
  void Review();
  void Cancel() { Delays(kNoNode, nullptr); }
  bool is_under_way() const { return replica_.is_handing_over; }

 private:
  Instant WaitsUntil();

  LocalReplica& replica_;
  NodeId successor_ = kNoNode;
  Offset handed_over_;
  Instant gives_up_at_;
  Callback<void()> done_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
