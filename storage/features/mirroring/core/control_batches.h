// SPDX-License-Identifier: Apache-2.0
// The batches that a mirror writes itself, with their offsets and epochs. Pure.
#pragma once

#include <span>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/marker.h"

namespace weir::mirror {

// One for each producer, at the offsets from `first` on.
Bytes AbortMarkers(std::span<const records::ProducerLife> producers, Offset first,
                   LeaderEpoch epoch, WallTime now);

// What a copy ends with before it becomes writable: the abort markers, then a producer reset.
Bytes SealingBatches(std::span<const records::ProducerLife> open, Offset first, LeaderEpoch epoch,
                     WallTime now);

// A batch without records, as compaction leaves them. It moves a log's end to `end`.
Bytes EmptyBatchBefore(Offset end, LeaderEpoch epoch);

}  // namespace weir::mirror
