// SPDX-License-Identifier: Apache-2.0
// Finds the partitions that have had work to do for five seconds, and have done none of it. A
// partition that is slow, or has a long queue, still advances and is not reported. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::storage {

class StallDetector {
 public:
  static constexpr Duration kStallMin = std::chrono::seconds(5);
  // It bounds the time that one review takes from the shard's requests.
  static constexpr size_t kWatchedMax = 2000;

  // Where a leader stands that has work to do.
  struct Position {
    LeaderEpoch epoch;
    // Nothing while it has not begun to serve.
    std::optional<Offset> high_watermark;
    bool operator==(const Position&) const = default;
  };
  // Returns nothing for a partition that has no work to do here.
  using Locate = std::function<std::optional<Position>(const PartitionId&)>;

  // Looks at the partitions that had work before, and at `others`. Returns those that are stalled.
  std::map<PartitionId, Position> Review(const std::vector<PartitionId>& others,
                                         const Locate& locate, Instant now);

 private:
  struct Watched {
    Position position;
    Instant since;
  };

  std::map<PartitionId, Watched> watched_;
  // Partitions open one after another, so each that begins to serve is progress for the rest.
  Instant last_opened_at_;
};

}  // namespace weir::storage
