// SPDX-License-Identifier: Apache-2.0
// A controller's series: of itself, and, from the active one alone, of the cluster.
#pragma once

#include "common/host/task.h"
#include "common/telemetry/sheet.h"
#include "controller/controller.h"

namespace weir::controller {

// On the controller's strand, at any time of its life.
host::Task<telemetry::Reading> Scrape(const Controller& controller);

}  // namespace weir::controller
