// SPDX-License-Identifier: Apache-2.0
// The gRPC methods that a shard serves without any feature. `shards` are all of the node, which
// have met and outlive the methods.
#pragma once

#include <vector>

#include "common/host/network.h"
#include "storage/shard/shard.h"

namespace weir::storage {

host::Methods CoreClientMethods(const Shard& shard, const std::vector<Shard*>& shards);
// For the internal port. The node also calls these on itself, through coordinator::Peers.
host::Methods CorePeerMethods(const Shard& shard, const std::vector<Shard*>& shards);
// For the internal port, and only over the network.
host::Methods CoreRemoteMethods(const Shard& shard, const std::vector<Shard*>& shards);

}  // namespace weir::storage
