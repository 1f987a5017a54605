// SPDX-License-Identifier: Apache-2.0
// Tells a partition's leader of each damaged object that this shard has found, until the root shows
// that it knows. An object leaves the status when the leader finds its offsets intact. One strand.
#pragma once

#include <set>
#include <utility>

#include "storage/features/tiering/replicas/chore.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

class DamageReporter {
 public:
  // `services` outlives it.
  explicit DamageReporter(ReplicaServices& services);
  ~DamageReporter() { services_.env.status.damage_found = nullptr; }

  void Report(const DamagedObject& object);

 private:
  host::Task<Chore::Pause> Step();
  void Answered(const DamagedObject& object, const Pieces& bytes);

  ReplicaServices& services_;
  // By partition and first offset.
  std::set<std::pair<PartitionId, Offset>> in_flight_;
  Chore chore_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
