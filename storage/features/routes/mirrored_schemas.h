// SPDX-License-Identifier: Apache-2.0
// A mirror copies records at once, and their schemas in rounds. Routes and applications pass those
// records on, so any topic can have them. One strand.
#pragma once

#include <optional>
#include <string>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"

namespace weir::route {

struct UnknownId {
  PartitionId partition;
  Offset offset;
  // Since when, and for how long, the record is known to be here.
  WallTime seen_at;
  Duration age;
  bool has_invalid_target = false;
};

// A clause for an operator. Nothing if no mirror's source can have the schema.
host::Task<std::optional<std::string>> WhySchemasMayFollow(coordinator::Peers* peers, UnknownId id);

}  // namespace weir::route
