// SPDX-License-Identifier: Apache-2.0
// Adds one segment to the front of a local log, with records from the bucket or from another
// replica. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

struct PrefixJob {
  PartitionId partition;
  // Where the segments that are still to come begin, in order. It outlives the task, which fills it
  // from the manifest when it has none below the local start.
  std::vector<Offset>& segment_starts;
  // Of an object that turns out to be missing or corrupt.
  std::function<void(const DamagedObject&)> report;
};

// The partition must download, and its log is open. kFull: the disk lacks the space.
host::Task<Result<void>> DownloadPrefix(ReplicaServices& services, PrefixJob job);

}  // namespace weir::tier
