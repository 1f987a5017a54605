// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/admin/route_directory.h"

#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"
#include "storage/shard/ask_controller.h"
#include "storage/shard/call_own.h"

namespace weir::route_admin {
namespace {

// Of TestRoute, on one shard.
constexpr int kConcurrentTestsMax = 4;

}  // namespace

Answer<std::string> RouteIn(const std::string& name) {
  if (name.starts_with(kRouteCollection)) return name.substr(kRouteCollection.size());
  return Refuse(ErrorCode::kInvalidRequest, "name must look like routes/big-orders");
}

RouteDirectory::RouteDirectory(const storage::ShardCore& core)
    : core_(&core),
      client_(core.client.With(storage::ConcurrencyLimit(kConcurrentTestsMax))),
      work_(std::make_shared<storage::SerialWork>(client_.host().work)) {}

host::Task<Answer<void>> RouteDirectory::CatchUp() const {
  return storage::CatchUpWithController(core_);
}

Answer<metadata::Route> RouteDirectory::Find(const host::Caller& caller, std::string_view action,
                                             const std::string& name) const {
  const auto short_name = RouteIn(name);
  if (!short_name) return std::unexpected(short_name.error());
  if (image().index == LogIndex(0)) {
    return Refuse(ErrorCode::kBrokerNotAvailable, "this node has no cluster metadata yet");
  }
  const metadata::Route* route = image().routes.Find(*short_name);
  if (route != nullptr &&
      (IsOwner(caller, *route) || access().Authorize(caller, action, security::Operation::kDescribe,
                                                     security::Resource::Topic(route->source)))) {
    return *route;
  }
  return Refuse(ErrorCode::kResourceNotFound,
                "route " + Excerpt(*short_name, metadata::kTopicNameMax) + " does not exist");
}

host::Task<Answer<admin::v1::SearchRecordsResponse>> RouteDirectory::Search(
    host::Caller caller, admin::v1::SearchRecordsRequest request) const {
  const auto slot = client_.reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  co_return co_await storage::CallOwn(core_, caller, admin::v1::Records::kSearchRecords,
                                      std::move(request));
}

host::Task<Answer<LogIndex>> RouteDirectory::Change(node::v1::ChangeRouteRequest request) const {
  // The node itself retries while controllers fail over.
  if (request.request_id().empty()) {
    request.set_request_id(RequestId(client_.host().random.NextUuid()).ToBytes());
  }
  const auto response = co_await storage::AskController(core_, node::v1::RouteChanges::kChangeRoute,
                                                        std::move(request));
  if (!response) co_return std::unexpected(response.error());
  co_return LogIndex(response->metadata_index());
}

}  // namespace weir::route_admin
