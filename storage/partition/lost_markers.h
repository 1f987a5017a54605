// SPDX-License-Identifier: Apache-2.0
// Finds the markers that a new leader of a tiered partition lacks after an unclean election. The
// bucket has those transactions as decided, and so must a copy of the log. One strand.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/records/marker.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

class LostMarkers {
 public:
  // `changed` is called when Take is worth calling again, never within a call.
  LostMarkers(LocalReplica& replica, std::function<void()> changed);

  // What the replica must append first if it begins to lead now. Its log is open, and reaches the
  // remote end. Nothing: it must wait for the bucket.
  std::optional<std::vector<records::Marker>> Take();

 private:
  bool IsOpenInBucket(ProducerId id) const;
  bool MayLackAny() const;

  LocalReplica& replica_;
  const std::function<void()> changed_;
  bool is_waiting_ = false;
  // Those beyond `loaded_end_`.
  std::optional<std::vector<records::Marker>> loaded_;
  Offset loaded_end_;
  host::DeadlineTimer retry_timer_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
