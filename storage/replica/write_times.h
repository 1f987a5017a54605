// SPDX-License-Identifier: Apache-2.0
// When a leader's log had got how far, as exactly as it takes to judge who lags: a follower that is
// always a little behind is seen to have had everything a moment ago.
#pragma once

#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/collections/compact_queue.h"

namespace weir::replica {

class WriteTimes {
 public:
  // At `now` the log was written on from `before`. What is older than `lag_max` decides nothing.
  void Wrote(Offset before, Instant now, Duration lag_max);
  // The last time known at which nothing at or above `end` was written.
  std::optional<Instant> LastEndedAt(Offset end) const;

 private:
  // Until `time`, nothing at or above `end` was written.
  struct Mark {
    Instant time;
    Offset end;
  };
  // Ascending.
  CompactQueue<Mark> marks_;
};

}  // namespace weir::replica
