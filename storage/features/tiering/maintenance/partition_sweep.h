// SPDX-License-Identifier: Apache-2.0
// Finds the garbage of one partition, by comparing listings with its manifests. It holds one page
// of each, and the names of the manifests' pages. One strand.
#pragma once

#include <functional>

#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/maintenance/core/garbage.h"
#include "storage/features/tiering/maintenance/deletion_queue.h"

namespace weir::tier {

// Objects that the scrub is to verify.
struct ScrubRange {
  PartitionId partition;
  Offset start = {};
  Offset end = Offset::Max();
  // Otherwise, only the manifest.
  bool reads_data = true;
  auto operator<=>(const ScrubRange&) const = default;
};

// Hears of referenced objects that seem to be missing or to have the wrong size.
using ReportSuspect = std::function<void(const ScrubRange&)>;

// Adds the garbage to `queue`, but nothing if a manifest cannot be read. Returns
// SweptPartition::has_unsettled. The references outlive the task.
host::Task<Result<bool>> SweepPartition(host::ObjectStore& store, DeletionQueue& queue,
                                        const ReportSuspect& report, SweepTargets targets,
                                        SweepScope scope);

// Adds every object of a deleted topic to `queue`.
host::Task<Result<void>> SweepDeletedTopic(host::ObjectStore& store, DeletionQueue& queue,
                                           ClusterId origin, TopicId topic);

}  // namespace weir::tier
