// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.RouteChanges, which only nodes may call. One strand.
#pragma once

#include "controller/service/feature.h"

namespace weir::service {

host::Methods RouteChangeMethods(const ControllerCore& core);

}  // namespace weir::service
