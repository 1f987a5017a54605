// SPDX-License-Identifier: Apache-2.0
// The object with which a restore ends a partition's log: the markers that its transactions lack,
// without which a copy of the log would wait for them for ever. Pure.
#pragma once

#include <optional>

#include "storage/features/tiering/core/data_object.h"

namespace weir::tier {

struct Closing {
  // The end of the log, and the leader epoch of its last batch.
  Offset end;
  LeaderEpoch epoch;
  // The log was cut off, so committed transactions may lack their markers too.
  bool is_short = false;
  // Its producers are still running, and must not find their old sequence numbers.
  bool resets_producers = false;
  WallTime now;
};

// `last` is the log's last object. Nothing if there is nothing to add.
std::optional<BuiltObject> BuildClosingObject(const DataObject& last, const Closing& closing);

}  // namespace weir::tier
