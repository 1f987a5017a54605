// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.MirrorChanges, which only nodes may call. One strand.
#pragma once

#include "controller/service/admin_calls.h"

namespace weir::service {

// `calls` and `random` outlive the methods.
host::Methods MirrorChangeMethods(const AdminCalls* calls, host::Random* random);

}  // namespace weir::service
