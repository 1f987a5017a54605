// SPDX-License-Identifier: Apache-2.0
// When the metadata is told how far a topic's copy has come. A new leader begins with that time,
// and decides by it whether the source may have removed tombstones unseen. Pure.
#pragma once

#include <chrono>
#include <optional>

#include "storage/features/mirroring/sync/core/local_topic.h"

namespace weir::mirror {

// Each report is an entry of the metadata log.
inline constexpr Duration kCaughtUpCheckInterval = std::chrono::minutes(1);

// For a caller that asks once in each interval.
bool IsCaughtUpDue(const metadata::Image& image, const LocalTopic& topic, WallTime now);

// The earliest time of its partitions, if all are known and it is later than the stored one.
std::optional<WallTime> CaughtUpTimeOf(const LocalTopic& topic, const Copies& copies);

}  // namespace weir::mirror
