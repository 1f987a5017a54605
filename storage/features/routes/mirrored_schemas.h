// SPDX-License-Identifier: Apache-2.0
// A mirror copies records at once, and their schemas in rounds. Routes and applications pass those
// records on, so any topic can have them. One strand.
#pragma once

#include <optional>
#include <string>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"

namespace weir::route {

// A clause for an operator. Nothing if the mirrors have copied all schemas older than `age`.
host::Task<std::optional<std::string>> WhySchemasMayFollow(coordinator::Peers* peers, Duration age);

}  // namespace weir::route
