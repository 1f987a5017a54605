// SPDX-License-Identifier: Apache-2.0
// The cluster's routes as one node finds and changes them for a client. One strand. Its coroutines
// borrow it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/metadata/route.h"
#include "common/security/identity.h"
#include "proto/node/route_changes.pb.h"
#include "storage/features/routes/admin/route_service.h"
#include "storage/internal_client/internal_client.h"

namespace weir::route_admin {

inline constexpr std::string_view kRouteCollection = "routes/";

// "big-orders" of "routes/big-orders".
Answer<std::string> RouteIn(const std::string& name);

class RouteDirectory {
 public:
  explicit RouteDirectory(Dependencies dependencies);

  const storage::InternalClient& client() const { return client_; }
  const metadata::Image& image() const { return client_.image(); }
  coordinator::Peers* peers() const { return with_.peers; }
  access::AccessControl& access() const { return *with_.access; }
  host::Work& work() const { return *work_; }

  // Waits until this node knows the changes that were made through other nodes. If that fails, a
  // call that only reads continues with what the node knows.
  host::Task<Answer<void>> CatchUp() const;

  // `name` is "routes/{route}". A route that the caller may not see is not found. `action` is the
  // method, for the audit log.
  Answer<metadata::Route> Find(const host::Caller& caller, std::string_view action,
                               const std::string& name) const;

  // Returns the metadata index of the change.
  host::Task<Answer<LogIndex>> Change(node::v1::ChangeRouteRequest request) const;

 private:
  host::Task<Answer<LogIndex>> CallController(std::string method, Bytes request) const;

  Dependencies with_;
  storage::InternalClient client_;
  std::shared_ptr<storage::SerialWork> work_;
};

inline bool IsOwner(const host::Caller& caller, const metadata::Route& route) {
  return access::IdentityOf(caller).principal == route.owner.principal;
}

}  // namespace weir::route_admin
