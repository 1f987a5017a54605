// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.RemoteLogs, which only nodes may call. One strand.
#pragma once

#include "controller/service/feature.h"

namespace weir::service {

host::Methods RemoteLogMethods(const ControllerCore& core);

}  // namespace weir::service
