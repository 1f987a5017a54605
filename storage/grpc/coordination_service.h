// SPDX-License-Identifier: Apache-2.0
// What a shard serves of its coordinators over gRPC: weir.node.v1.Coordination and ShareState, and
// the services of proto/admin/coordinators.proto.
#pragma once

#include "common/access/authorization/access_control.h"
#include "storage/broker/records.h"
#include "storage/coordinator/desk.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/coordinator/peers.h"

namespace weir::grpc_edge {

// All of them outlive the methods.
struct Coordination {
  coordinator::Desk* desk = nullptr;
  coordinator::Peers* peers = nullptr;
  broker::Records* records = nullptr;
};

// At the internal port, for what this node leads.
host::Methods CoordinationMethods(Coordination with);
// Parts of those.
host::Methods GroupMethods(Coordination with);
host::Methods TransactionMethods(Coordination with);
host::Methods ShareStateMethods(Coordination with);

// At the clients' port: the admin API, passed on to whoever coordinates.
host::Methods CoordinatorForwardMethods(coordinator::Peers* peers,
                                        coordinator::InternalTopics* topics,
                                        access::AccessControl* access);

}  // namespace weir::grpc_edge
