// SPDX-License-Identifier: Apache-2.0
// Reads and lowers the offsets of this cluster's groups, at their coordinators. On the shard's
// strand.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "storage/features/mirroring/groups/core/local_offset.h"
#include "storage/features/mirroring/groups/core/offset_requests.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

inline constexpr Duration kGroupPatience = std::chrono::seconds(10);

// With their offsets in `topics`. It fails unless all coordinators respond.
host::Task<Answer<LocalGroups>> ReadLocalGroups(const storage::ShardCore* core,
                                                std::set<TopicId> topics,
                                                Duration patience = kGroupPatience);

// The groups with a member that is assigned one of them, and so has a position of its own.
host::Task<Answer<std::vector<std::string>>> GroupsReading(const storage::ShardCore* core,
                                                           std::set<PartitionId> partitions);

// In topics of `mirror` that are held or sealing. POLICY_VIOLATION: the group has members.
host::Task<Answer<void>> LowerOffsets(const storage::ShardCore* core, std::string mirror,
                                      GroupCopy group);

}  // namespace weir::mirror
