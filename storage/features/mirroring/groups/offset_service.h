// SPDX-License-Identifier: Apache-2.0
// Serves MirrorOffsets, which brings a mirror's offsets to this node's group coordinators.
#pragma once

#include "common/host/network.h"
#include "storage/coordinator/desk.h"

namespace weir::mirror {

// `coordinators` outlives them.
host::Methods MirrorOffsetMethods(coordinator::Desk* coordinators);

}  // namespace weir::mirror
