// SPDX-License-Identifier: Apache-2.0
// The metrics of routes.
#pragma once

#include <vector>

#include "common/host/task.h"
#include "common/telemetry/sheet.h"
#include "storage/route/shard_routes.h"

namespace weir::route {

// Visits each shard on its own strand. Runs on `here`.
host::Task<std::vector<RouteReading>> ReadRoutes(host::Strand* here,
                                                 std::vector<ShardRoutes*> shards);

// On any thread.
void PutRoutes(telemetry::Sheet& sheet, const std::vector<RouteReading>& readings);

}  // namespace weir::route
