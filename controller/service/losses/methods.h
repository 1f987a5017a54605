// SPDX-License-Identifier: Apache-2.0
// Serves Partitions.AcceptLoss. It asks the running nodes what their replicas have, removes the
// suspected losses from the metadata, and has the leaders give up what is lost. One strand.
#pragma once

#include "common/host/host.h"
#include "common/host/network.h"
#include "controller/service/admin_calls.h"

namespace weir::service {

// `calls` outlives the methods.
host::Methods LossMethods(const AdminCalls* calls, host::Host host);

}  // namespace weir::service
