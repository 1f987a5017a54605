// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.RemoteLogs, which only nodes may call. One strand.
#pragma once

#include "controller/service/admin_calls.h"

namespace weir::service {

// `calls` outlives the methods.
host::Methods RemoteLogMethods(const AdminCalls* calls);

}  // namespace weir::service
