// SPDX-License-Identifier: Apache-2.0
// Tells a shard's coordinators what happens to the replicas of the internal topics.
#pragma once

#include "storage/coordinator/coordinators.h"
#include "storage/shard/replica_observer.h"

namespace weir::storage {

class CoordinatorObserver final : public ReplicaObserver {
 public:
  // `coordinators` outlives it.
  explicit CoordinatorObserver(coordinator::Coordinators& coordinators)
      : coordinators_(coordinators) {}

  void Opened(const PartitionId& id) override { coordinators_.Opened(id); }
  void HighWatermarkRaised(const PartitionId& id, Offset) override {
    coordinators_.HighWatermarkRaised(id);
  }
  void HighWatermarkFell(const PartitionId& id) override { coordinators_.HighWatermarkFell(id); }
  void LeadershipChanged(const PartitionId& id) override { coordinators_.LeadershipChanged(id); }
  void Closing(const PartitionId& id) override { coordinators_.Closing(id); }

 private:
  coordinator::Coordinators& coordinators_;
};

}  // namespace weir::storage
