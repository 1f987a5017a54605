// SPDX-License-Identifier: Apache-2.0
// The local log, as far as the rules of replication care.
#pragma once

#include "common/base/ids.h"

namespace weir::replica {

// Invariant: start <= durable <= written <= end.
struct Positions {
  Offset start;
  Offset end;
  Offset written;
  Offset durable;
  // Of the last batch; kNoLeaderEpoch where there is none.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  bool operator==(const Positions&) const = default;
};

}  // namespace weir::replica
