// SPDX-License-Identifier: Apache-2.0
// Serves weir.node.v1.Routing at one shard's internal port, for the whole node.
#pragma once

#include <vector>

#include "common/host/network.h"
#include "storage/broker/records.h"
#include "storage/coordinator/desk.h"
#include "storage/features/routes/shard_routes.h"

namespace weir::route {

// All of them outlive the methods. `records` and `desk` are those of `strand`.
struct RoutingService {
  host::Strand* strand = nullptr;
  broker::Records* records = nullptr;
  coordinator::Desk* desk = nullptr;
  std::vector<ShardRoutes*> shards;
};

host::Methods RoutingMethods(const RoutingService& service);

}  // namespace weir::route
