// SPDX-License-Identifier: Apache-2.0
// Finds the timestamps of records by their offsets, for lag in time. The reads bypass the traffic
// counters, so that watching a group does not show up as consumption. One strand.
#pragma once

#include <compare>
#include <map>
#include <vector>

#include "proto/node/statistics.pb.h"
#include "storage/coordinator/peers.h"

namespace weir::storage {

class TimestampLookup {
 public:
  struct Position {
    PartitionId partition;
    Offset offset;
    auto operator<=>(const Position&) const = default;
  };
  static constexpr WallTime kUnknown{-1};
  // Only transaction markers follow the offset.
  static constexpr WallTime kNoRecord{-2};

  // One call to a leader asks for at most so many.
  static constexpr int32_t kPositionsMax = 100;

  // `peers` outlives it.
  explicit TimestampLookup(coordinator::Peers* peers) : peers_(peers) {}

  // Asks the partitions' leaders. Leaves out the positions whose timestamp is unknown.
  host::Task<std::map<Position, WallTime>> Find(std::vector<Position> positions);

 private:
  coordinator::Peers* const peers_;
  // A stalled group is at the same offsets on every poll.
  std::map<Position, WallTime> cache_;
};

}  // namespace weir::storage
