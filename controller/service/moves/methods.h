// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.ReplicaMoves, which only nodes may call. One strand.
#pragma once

#include "controller/service/admin_calls.h"

namespace weir::service {

// `calls` outlives the methods.
host::Methods ReplicaMoveMethods(const AdminCalls* calls);

}  // namespace weir::service
