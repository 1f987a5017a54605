// SPDX-License-Identifier: Apache-2.0
// A recovered quorum cannot know how far the lost one had counted, so it goes on from far beyond:
// each recovery begins an era, and an index tells of which one it is (decision 15). Pure.
#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/metadata/image.h"

namespace weir::era {

// How many recoveries there were before.
using Era = Strong<struct EraTag, int64_t>;

// What an era has of log indexes and of producer ids; of terms and of a partition's epochs.
inline constexpr int64_t kIndexes = 1'000'000'000'000;
inline constexpr int64_t kEpochs = 10'000'000;
// A leader epoch has 32 bits.
inline constexpr Era kLast{INT32_MAX / kEpochs - 1};

// Node epochs and the marks of data folders are indexes too.
inline Era Of(LogIndex index) { return Era(index.value() / kIndexes); }
inline Era Of(LeaderEpoch epoch) { return Era(epoch.value() / kEpochs); }
inline LogIndex FirstIndex(Era era) { return LogIndex(era.value() * kIndexes); }
inline int32_t FirstEpoch(Era era) { return static_cast<int32_t>(era.value() * kEpochs); }

// The recovery could not tell who was in sync: the longest log is to lead. An era's first leader
// epoch is given to no other partition.
inline bool AwaitsLongestLog(const metadata::Image& image, const metadata::Partition& partition) {
  const Era era = Of(image.index);
  return era > Era(0) && partition.leader == kNoNode &&
         partition.leader_epoch == LeaderEpoch(FirstEpoch(era));
}

}  // namespace weir::era
