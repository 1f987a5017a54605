// SPDX-License-Identifier: Apache-2.0
// Asks the leaders of partitions for the offsets from which a group's lag follows. On the strand of
// the peers.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"
#include "storage/metrics/lag.h"

namespace weir::coordinator {

// Omits the partitions whose leader does not respond. With a `timestamp_ms` as in
// FindOffsetsRequest, its offset replaces the high watermark. `peers` outlives the task.
host::Task<std::map<PartitionId, metrics::LogRange>> FindLogRanges(
    Peers* peers, std::set<PartitionId> partitions, int64_t timestamp_ms = -1,
    Duration timeout = Peers::kPatience);

}  // namespace weir::coordinator
