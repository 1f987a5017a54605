// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/routing_service.h"

#include <functional>
#include <memory>
#include <utility>

#include "common/base/gathered.h"
#include "common/codec/payload.h"
#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "proto/node/routing.pb.h"
#include "storage/features/routes/methods.h"
#include "storage/partition/proto_ids.h"

namespace weir::route {
namespace {

namespace v1 = node::v1;

Answer<std::vector<broker::AppendCommand>> AppendsIn(const Bytes& message,
                                                     const metadata::Image& image) {
  const auto malformed = [] {
    return Refuse(ErrorCode::kInvalidRequest, "the request is no valid AppendRoutedRequest");
  };
  v1::AppendRoutedRequest request;
  auto rest = codec::SplitPayload(message, v1::AppendRoutedRequest::kRecordsFieldNumber, &request);
  if (!rest || request.batches().empty()) return malformed();
  // A log forgets a deleted route, and could not tell its duplicates.
  const metadata::Route* route = image.routes.Find(request.route());
  if (route == nullptr || route->created_in != LogIndex(request.route_created_in())) {
    return Refuse(ErrorCode::kLeaderNotAvailable, "its leader does not know the route");
  }
  std::vector<broker::AppendCommand> commands;
  for (const v1::AppendRoutedRequest::Batch& batch : request.batches()) {
    const auto target = partition::IdOf(batch);
    const auto size = static_cast<size_t>(batch.size_bytes());
    if (!target || size > rest->size()) return malformed();
    commands.push_back({.partition = *target,
                        .timeout = kAppendTimeout,
                        .batch = rest->Slice(0, size),
                        .origin = log::Origin::kRoute});
    rest = rest->Slice(size);
  }
  return commands;
}

void PutResult(const partition::AppendAnswer& answer, v1::AppendRoutedResponse::Result* result) {
  if (answer) {
    if (answer->duplicate) result->set_source_end(answer->source_end.value());
    return;
  }
  result->set_error_code(static_cast<int32_t>(answer.error().code));
  result->set_error_message(answer.error().message);
  for (const auto& [index, why] : answer.error().record_errors) result->add_invalid_records(index);
}

void AppendRouted(const RoutingService& service, const host::Caller& caller, const Bytes& message,
                  host::Reply reply) {
  auto commands = AppendsIn(message, service.desk->image());
  if (!commands) return reply(edge::ToStatus(commands.error()), {});
  auto respond =
      [reply = std::move(reply)](const std::vector<partition::AppendAnswer>& answers) mutable {
        v1::AppendRoutedResponse response;
        for (const partition::AppendAnswer& answer : answers)
          PutResult(answer, response.add_results());
        reply(host::CallStatus::Ok(), edge::Encode(response));
      };
  auto all =
      std::make_shared<Gathered<partition::AppendAnswer>>(commands->size(), std::move(respond));
  for (size_t i = 0; i < commands->size(); ++i) {
    service.records->Append(
        caller, std::move((*commands)[i]),
        [all, i](partition::AppendAnswer answer) { all->Put(i, std::move(answer)); });
  }
}

void SwapCheckpoint(const RoutingService& service, const host::Caller& /*caller*/,
                    const v1::SwapCheckpointRequest& request,
                    edge::Respond<v1::VersionedCheckpoint> respond) {
  namespace routing = coordinator::routing;
  const auto source = partition::IdOf(request);
  if (!source || request.proposed().version() < 0) {
    const Refusal invalid{.code = ErrorCode::kInvalidRequest,
                          .message = "a topic id has 16 bytes, and a version is 0 or more"};
    return respond(edge::ToStatus(invalid), {});
  }
  routing::SwapCheckpoint command{
      .route = request.route(),
      .route_created_in = LogIndex(request.route_created_in()),
      .source = *source,
      .proposed = {.version = request.proposed().version(),
                   .metadata_index = LogIndex(request.proposed().metadata_index()),
                   .progress = request.proposed().progress()}};
  auto swapped = [respond = std::move(respond)](Answer<routing::Checkpoint> stored) mutable {
    if (!stored) return respond(edge::ToStatus(stored.error()), {});
    v1::VersionedCheckpoint response;
    response.set_version(stored->version);
    response.set_metadata_index(stored->metadata_index.value());
    response.set_progress(std::move(stored->progress));
    respond(host::CallStatus::Ok(), std::move(response));
  };
  const auto stored_in = CheckpointPartition(service.desk->image(), request.route(), source->index);
  service.desk->AskAt(stored_in.value_or(PartitionId()), "", std::move(command),
                      std::move(swapped));
}

void GetRouteProgress(const RoutingService& service, const host::Caller& /*caller*/,
                      const v1::GetRouteProgressRequest& request,
                      edge::Respond<v1::GetRouteProgressResponse> respond) {
  using Progress = std::vector<v1::RouteProgress>;
  auto all = std::make_shared<Gathered<Progress>>(
      service.shards.size(),
      [respond = std::move(respond)](const std::vector<Progress>& of_shards) mutable {
        v1::GetRouteProgressResponse response;
        for (const Progress& some : of_shards) {
          response.mutable_partitions()->Add(some.begin(), some.end());
        }
        respond(host::CallStatus::Ok(), std::move(response));
      });
  for (size_t i = 0; i < service.shards.size(); ++i) {
    Callback<void(Progress)> put = [all, i](Progress some) { all->Put(i, std::move(some)); };
    host::CallOn(service.shards[i]->strand(), *service.strand, *service.shards[i],
                 [route = LogIndex(request.route_created_in()),
                  back = host::Homebound(*service.strand, std::move(put))](
                     const ShardRoutes& there) mutable { back(there.ProgressOf(route)); });
  }
}

}  // namespace

host::Methods RoutingMethods(const RoutingService& service) {
  return {{v1::Routing::kAppendRouted, host::UnaryMethod(std::bind_front(AppendRouted, service))},
          {v1::Routing::kSwapCheckpoint,
           edge::Unary<v1::SwapCheckpointRequest, v1::VersionedCheckpoint>(
               std::bind_front(SwapCheckpoint, service))},
          {v1::Routing::kGetRouteProgress,
           edge::Unary<v1::GetRouteProgressRequest, v1::GetRouteProgressResponse>(
               std::bind_front(GetRouteProgress, service))}};
}

}  // namespace weir::route
