// SPDX-License-Identifier: Apache-2.0
// Serves weir.admin.v1.Routes at a node's client port. An access::Guard authorizes what a request
// names by itself. What depends on a route's source or owner is authorized here. One strand.
#pragma once

#include <functional>
#include <string>

#include "common/access/authorization/access_control.h"
#include "storage/broker/catalog.h"
#include "storage/coordinator/peers.h"
#include "storage/internal_client/internal_client.h"

namespace weir::route_admin {

// All outlive the methods.
struct Dependencies {
  coordinator::Peers* peers = nullptr;
  broker::Catalog* catalog = nullptr;
  access::AccessControl* access = nullptr;
  const storage::InternalClient* client = nullptr;
  // Calls the active controller as this node.
  std::function<void(std::string method, Bytes request, host::Reply reply)> call_controller;
};

host::Methods RouteMethods(Dependencies dependencies);

}  // namespace weir::route_admin
