// SPDX-License-Identifier: Apache-2.0
// Uploads the objects that replace a damaged one. Their batches come from a replica, from the
// object's intact blocks, or from unlisted objects. One strand.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "storage/features/tiering/replicas/object_repair.h"

namespace weir::tier {

// A replica that has an object's records from `start` on.
struct Holder {
  NodeId node;
  LeaderEpoch epoch;
  Offset start;
};

// The new objects cover all of the old one's offsets, even if they have no batches.
// Damaged neighbours are added to `report`.
host::Task<Result<std::vector<ManifestEntry>>> UploadReplacement(
    ReplicaServices& services, const RepairJob& job, ManifestEntry entry,
    std::optional<Holder> holder, int64_t bytes_max, RepairReport& report);

// Of the bucket's next batch, or of its last one. kNoLeaderEpoch if that cannot be read.
host::Task<LeaderEpoch> EpochAfter(ReplicaServices& services, PartitionId partition,
                                   ManifestEntry entry);

}  // namespace weir::tier
