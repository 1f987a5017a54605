// SPDX-License-Identifier: Apache-2.0
// The series of the routes that run on a node. On any thread.
#pragma once

#include <vector>

#include "common/telemetry/sheet.h"
#include "storage/features/routes/route_reading.h"

namespace weir::route {

void PutRoutes(telemetry::Sheet& sheet, const std::vector<std::vector<RouteReading>>& shards,
               const metrics::LagSurvey& lags);

}  // namespace weir::route
