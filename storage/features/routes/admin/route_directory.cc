// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/admin/route_directory.h"

#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"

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
  const auto index = co_await CallController(node::v1::RouteChanges::kGetMetadataIndex, {});
  if (!index) co_return std::unexpected(index.error());
  if (*index <= image().index) co_return Answer<void>();
  co_return co_await host::Await<Answer<void>>(
      [&](auto done) { core_->catalog->Await(*index, std::move(done)); });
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
  using Response = admin::v1::SearchRecordsResponse;
  const auto slot = client_.reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  co_return co_await host::Await<Answer<Response>>([&](auto done) {
    host::Reply read = [done = std::move(done)](const host::CallStatus& status,
                                                const Pieces& bytes) mutable {
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      done(coordinator::Peers::Decoded<Response>(Join(bytes)));
    };
    core_->call_own(caller, admin::v1::Records::kSearchRecords, Join(edge::Encode(request)),
                    host::Homebound(core_->host.strand, std::move(read)));
  });
}

host::Task<Answer<LogIndex>> RouteDirectory::Change(node::v1::ChangeRouteRequest request) const {
  // The node itself retries while controllers fail over.
  if (request.request_id().empty()) {
    request.set_request_id(RequestId(client_.host().random.NextUuid()).ToBytes());
  }
  co_return co_await CallController(node::v1::RouteChanges::kChangeRoute,
                                    Join(edge::Encode(request)));
}

host::Task<Answer<LogIndex>> RouteDirectory::CallController(std::string method,
                                                            Bytes request) const {
  co_return co_await host::Await<Answer<LogIndex>>([&](auto done) {
    auto read = [done = std::move(done)](const host::CallStatus& status,
                                         const Pieces& bytes) mutable {
      if (status.code == host::StatusCode::kUnimplemented) {
        return done(Refuse(ErrorCode::kUnsupportedVersion,
                           "the active controller runs a version without routes; upgrade all "
                           "processes, then run weir cluster upgrade"));
      }
      if (edge::ReasonOf(status).reason == "NOT_ACTIVE_CONTROLLER") {
        return done(Refuse(ErrorCode::kNotController, status.message));
      }
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      node::v1::RouteMetadataIndex response;
      if (edge::Decode(Join(bytes), &response)) return done(LogIndex(response.metadata_index()));
      done(Refuse(ErrorCode::kUnknownServerError, "the controller's response cannot be decoded"));
    };
    core_->node->AsNode()(std::move(method), std::move(request), std::move(read));
  });
}

}  // namespace weir::route_admin
