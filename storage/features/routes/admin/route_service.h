// SPDX-License-Identifier: Apache-2.0
// Serves weir.admin.v1.Routes at a node's client port. An access::Guard authorizes what a request
// names by itself. What depends on a route's source or owner is authorized here. One strand.
#pragma once

#include "storage/shard/shard_core.h"

namespace weir::route_admin {

// `core` outlives the methods.
host::Methods RouteMethods(const storage::ShardCore& core);

}  // namespace weir::route_admin
