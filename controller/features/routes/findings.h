// SPDX-License-Identifier: Apache-2.0
// The findings about routes, from the storage nodes' reports. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "route_stuck".
void FindStuckRoutes(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
