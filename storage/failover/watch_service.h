// SPDX-License-Identifier: Apache-2.0
// Serves weir.node.v1.Replication/Watch, the other end of a PeerWatch. It has no state, so every
// shard serves it on its own strand.
#pragma once

#include "common/base/ids.h"
#include "common/host/network.h"

namespace weir::failover {

host::Methods WatchMethods(NodeId self);

}  // namespace weir::failover
