// SPDX-License-Identifier: Apache-2.0
// Finds the timestamps of records by their offsets, for lag in time. The reads bypass the traffic
// counters, so that watching a group does not show up as consumption. One strand.
#pragma once

#include <compare>
#include <map>
#include <vector>

#include "proto/node/statistics.pb.h"
#include "storage/features/statistics/sources.h"

namespace weir::statistics {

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

  // `sources` outlives it.
  explicit TimestampLookup(const Sources& sources) : sources_(sources) {}

  // Asks the partitions' leaders. Leaves out the positions whose timestamp is unknown.
  host::Task<std::map<Position, WallTime>> Find(std::vector<Position> positions);

  // The leader's side.
  host::Task<Answer<node::v1::FindTimestampsResponse>> FindTimestamps(
      host::Caller caller, node::v1::FindTimestampsRequest request);

 private:
  const Sources& sources_;
  // A stalled group is at the same offsets on every poll.
  std::map<Position, WallTime> cache_;
};

}  // namespace weir::statistics
