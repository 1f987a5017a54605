// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.GroupBackup, for the groups that this node coordinates. One strand.
#pragma once

#include "common/host/network.h"

namespace weir::coordinator {
class Coordinators;
}  // namespace weir::coordinator

namespace weir::tier {

// `coordinators` outlives the methods.
host::Methods GroupBackupMethods(coordinator::Coordinators* coordinators);

}  // namespace weir::tier
