// SPDX-License-Identifier: Apache-2.0
// Which partitions the tasks of a streams group read: for its lag, its offset commits and the
// endpoints of interactive queries. Pure.
#pragma once

#include <cstdint>
#include <set>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "storage/coordinator/core/topic_partition.h"
#include "storage/coordinator/streams/commands.h"

namespace weir::coordinator::streams {

// The existing input partitions of those among `tasks` that are active.
std::set<PartitionId> ActivePartitionsOf(const GroupState& group, const Tasks& tasks,
                                         const metadata::Image& image);

// Whether the member has been reading `partition` without a break since the member epoch `epoch`.
bool HasReadSince(const GroupState& group, const Assignment& assignment,
                  const TopicPartition& partition, int32_t epoch);

// The threads of a process have the same endpoint, and share one entry.
Endpoints EndpointsOf(const GroupState& group, const metadata::Image& image);
// A checksum, so that every coordinator gives the same endpoints the same epoch. Zero for none.
int32_t EpochOf(const Endpoints& endpoints);

}  // namespace weir::coordinator::streams
