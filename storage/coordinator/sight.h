// SPDX-License-Identifier: Apache-2.0
// Where a transaction coordinator's log stood when it said something. By that a leader tells which
// of two messages is the later one, in whatever order they come.
#pragma once

#include <optional>
#include <utility>

#include "common/base/ids.h"
#include "common/machine/machine_log.h"
#include "common/records/marker.h"

namespace weir::coordinator {

struct Sight {
  // The partition of __transaction_state.
  PartitionId home;
  machine::Position position;

  bool IsBefore(const Sight& other) const {
    return home == other.home && std::pair(position.epoch, position.index) <
                                     std::pair(other.position.epoch, other.position.index);
  }
};

struct MarkerWrite {
  PartitionId partition;
  records::Marker marker;
  // As the coordinator knows it, and where that stood. An operator says neither.
  std::optional<LeaderEpoch> leader_epoch;
  std::optional<Sight> sight;
};

}  // namespace weir::coordinator
