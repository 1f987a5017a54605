// SPDX-License-Identifier: Apache-2.0
// Has leaders load the share partitions that PlanWakes finds among the groups that one shard
// coordinates. It keeps no state, so whatever fails is repeated by the next run. One strand.
#pragma once

#include "storage/coordinator/coordinators.h"
#include "storage/features/queues/core/wake_plan.h"

namespace weir::queues {

class QueueWaker {
 public:
  // Both outlive it.
  QueueWaker(coordinator::Peers* peers, const coordinator::Coordinators* coordinators)
      : peers_(peers), coordinators_(coordinators) {}

  // Does nothing while the previous run is under way.
  void Run();

 private:
  void Send(const WakePlan& plan);

  coordinator::Peers* const peers_;
  const coordinator::Coordinators* const coordinators_;
  bool is_planning_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::queues
