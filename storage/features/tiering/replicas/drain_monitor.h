// SPDX-License-Identifier: Apache-2.0
// While tiering is being turned off, the leader asks each replica how far it has downloaded. It
// lets the remote log become inactive when all have everything, because any of them can be elected.
// One strand.
#pragma once

#include <map>

#include "storage/features/tiering/replicas/chore.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

class DrainMonitor {
 public:
  // `services` outlives it.
  explicit DrainMonitor(ReplicaServices& services);

  void MarksChanged() { chore_.Wake(); }

 private:
  bool IsDraining(const PartitionId& id) const;
  host::Task<Chore::Pause> Step();
  host::Task<void> Poll(PartitionId id);
  void Publish(const PartitionId& id, DownloadStatus status);

  ReplicaServices& services_;
  // Since when each poll has found an obstacle.
  std::map<PartitionId, Instant> stalled_since_;
  Chore chore_;
};

}  // namespace weir::tier
