// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Tiering. It keeps no state: each call collects from all nodes. One strand.
#pragma once

#include "common/access/authorization/access_control.h"
#include "common/host/network.h"
#include "storage/coordinator/peers.h"

namespace weir::tier {

// The guard in front of the methods checks the permissions for what a request names. `peers` and
// `access` outlive them.
host::Methods TieringMethods(coordinator::Peers* peers, access::AccessControl* access);

}  // namespace weir::tier
