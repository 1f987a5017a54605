// SPDX-License-Identifier: Apache-2.0
// Which topics a share group reads, and which of their partitions are newer than that. All records
// of such a partition were produced to the queue, so share.auto.offset.reset does not apply to it.
// Pure.
#pragma once

#include "common/metadata/image.h"
#include "storage/coordinator/share/state.h"

namespace weir::coordinator::share {

// The group has progress there, or a writer that may be about to store some.
bool IsInUse(const PartitionState& state);

// Whether the group has begun a topic of this name, or has waited for one, and has not deleted its
// offsets since.
bool ReadsTopic(const GroupState& stored, const metadata::Topic& topic);

// Whether the partition was created after the group began to read a topic of that name, and has not
// been loaded yet. Each older one got a checkpoint when the group began.
bool IsAddedPartition(const GroupState& stored, const metadata::Image& image,
                      const PartitionId& partition);

}  // namespace weir::coordinator::share
