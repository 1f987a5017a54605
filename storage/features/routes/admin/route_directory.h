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
  explicit RouteDirectory(const storage::ShardCore& core);

  const storage::InternalClient& client() const { return client_; }
  const metadata::Image& image() const { return client_.image(); }
  coordinator::Peers* peers() const { return core_->peers; }
  access::AccessControl& access() const { return *core_->access; }
  host::Work& work() const { return *work_; }
  storage::RecordSchemas* schemas() const { return core_->record_schemas; }

  // Waits until this node knows the changes that were made through other nodes. If that fails, a
  // call that only reads continues with what the node knows.
  host::Task<Answer<void>> CatchUp() const;

  // `name` is "routes/{route}". A route that the caller may not see is not found. `action` is the
  // method, for the audit log.
  Answer<metadata::Route> Find(const host::Caller& caller, std::string_view action,
                               const std::string& name) const;

  // Records/SearchRecords, for a caller who may read the topic.
  host::Task<Answer<admin::v1::SearchRecordsResponse>> Search(
      host::Caller caller, admin::v1::SearchRecordsRequest request) const;
  // Returns the metadata index of the change.
  host::Task<Answer<LogIndex>> Change(node::v1::ChangeRouteRequest request) const;

 private:
  const storage::ShardCore* core_;
  storage::InternalClient client_;
  std::shared_ptr<storage::SerialWork> work_;
};

inline bool IsOwner(const host::Caller& caller, const metadata::Route& route) {
  return access::IdentityOf(caller).principal == route.owner.principal;
}

}  // namespace weir::route_admin
