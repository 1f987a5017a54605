// SPDX-License-Identifier: Apache-2.0
// Admin calls that reach a storage node go on to the active controller, in the client's name, so
// that a client needs one address.
#pragma once

#include "common/host/network.h"
#include "storage/broker/controller_calls.h"

namespace weir::grpc_edge {

// Every method of weir.admin.v1. Without an active controller a call waits for one, a few seconds.
// `controllers` outlives them.
host::Methods AdminForwardMethods(broker::ControllerCalls* controllers);

}  // namespace weir::grpc_edge
