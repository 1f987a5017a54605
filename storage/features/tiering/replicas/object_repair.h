// SPDX-License-Identifier: Apache-2.0
// One pass of a partition's leader over offsets that are reported damaged: it verifies their
// objects, and replaces each damaged one with the records of a replica. One strand.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "storage/features/tiering/core/offset_ranges.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

struct RepairJob {
  PartitionId partition;
  OffsetRanges suspected;
  // What an operator gives up, unless a replica has it.
  OffsetRanges given_up;
  // Owns the rewrite that is in progress, so that it ends together with `services`.
  std::unique_ptr<Rewrite>& rewrite;
};

struct RepairReport {
  // The objects that are still damaged, by key.
  std::map<std::string, DamagedObject> damaged;
  // Their offsets that no replica has.
  OffsetRanges lost;
  OffsetRanges discarded;
  // Their replicas could not be asked.
  std::set<NodeId> unavailable;
};

// Fails only if it could not decide whether some object is damaged.
host::Task<Result<RepairReport>> RepairObjects(ReplicaServices& services, RepairJob job);

}  // namespace weir::tier
