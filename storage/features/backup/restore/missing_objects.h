// SPDX-License-Identifier: Apache-2.0
// Finds the objects that a backup refers to and that the bucket has lost. It compares manifests
// with listings, and reads no records. One strand.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/offset_ranges.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

using MissingOffsets = std::map<PartitionId, OffsetRanges>;

// In one topic, or in all. It includes damage that was known at the backup. `backup` outlives the
// task.
host::Task<Result<MissingOffsets>> FindMissingOffsets(host::Host host, const Backup& backup,
                                                      std::optional<TopicId> topic = {});

// The restored leaders then verify those objects, and health reports them before anybody reads.
void MarkDamaged(const MissingOffsets& missing, Backup& backup);

std::vector<std::string> WarningsOf(const MissingOffsets& missing, const Backup& backup);

}  // namespace weir::tier
