// SPDX-License-Identifier: Apache-2.0
// The leader epochs of mirrored partitions, which stay above those of their source. Pure.
#pragma once

#include "controller/decide/draft.h"

namespace weir::decide {

// It leaves room for 13 recoveries of the quorum below the limit of 32 bits.
inline constexpr LeaderEpoch kSourceEpochMax{2'000'000'000};

Answer<void> CheckSourceEpoch(LeaderEpoch epoch);

// What a partition's own epoch becomes to be safely above `source`, which has passed that check.
LeaderEpoch EpochAbove(const metadata::Image& image, LeaderEpoch source);

// Whether the partition can take batches of that epoch.
bool HasEpochMargin(const metadata::Image& image, const PartitionId& id, LeaderEpoch source);

// The partition keeps its leader. One that awaits the longest log after a recovery is left as it
// is, because its epoch is what says so. It has no leader to fence, and its election raises it.
void RaiseLeaderEpoch(Draft& draft, const PartitionId& id, LeaderEpoch epoch);

// Fences what the leader has begun in its present epoch.
void BumpLeaderEpoch(Draft& draft, const PartitionId& id);

// Raises the epoch only if the margin is used up.
void KeepEpochMargin(Draft& draft, const PartitionId& id, LeaderEpoch source);

}  // namespace weir::decide
