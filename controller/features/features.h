// SPDX-License-Identifier: Apache-2.0
// The one list of the controller's features.
#pragma once

#include "controller/service/feature.h"

namespace weir::service {

// In the order of their findings.
Features AllFeatures();

}  // namespace weir::service
