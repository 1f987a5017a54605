// SPDX-License-Identifier: Apache-2.0
#include "controller/features/routes/methods.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/metadata/route_records.h"
#include "controller/features/routes/core/decisions.h"
#include "proto/node/route_changes.pb.h"

namespace weir::service {
namespace {

using node::v1::ChangeRouteRequest;
using node::v1::RouteMetadataIndex;

Answer<decide::ChangeRoute::Change> ChangeIn(const ChangeRouteRequest& request) {
  if (request.has_create() && metadata::IsWellFormed(request.create())) {
    return decide::CreateRoute{metadata::FromRecord(request.create())};
  }
  if (request.has_pause() || request.has_resume()) {
    const auto& route = request.has_pause() ? request.pause() : request.resume();
    return decide::SetRoutePaused{route.name(), LogIndex(route.created_in()), request.has_pause()};
  }
  if (request.has_set_owner() && metadata::IsWellFormed(request.set_owner())) {
    const metadata::Route route = metadata::FromRecord(request.set_owner());
    return decide::SetRouteOwner{route.name, route.created_in, route.owner};
  }
  if (request.has_remove()) {
    return decide::DeleteRoute{request.remove().name(), LogIndex(request.remove().created_in())};
  }
  const auto is_well_formed = [](const auto& skip) { return metadata::IsWellFormed(skip); };
  if (request.has_skip() && std::ranges::all_of(request.skips(), is_well_formed)) {
    decide::SkipRouteRecords command{.name = request.skip().name(),
                                     .created_in = LogIndex(request.skip().created_in())};
    for (const auto& skip : request.skips()) command.skips.push_back(metadata::FromRecord(skip));
    return command;
  }
  return Refuse(ErrorCode::kInvalidRequest, "the request has no change that this version knows");
}

RouteMetadataIndex IndexResponse(int64_t index) {
  RouteMetadataIndex response;
  response.set_metadata_index(index);
  return response;
}

// AdminCalls::Change would take the fingerprint of the node's request instead of the client's.
void SubmitRouteChange(const AdminCalls* calls, const ChangeRouteRequest& request,
                       edge::Respond<RouteMetadataIndex> respond) {
  const auto id = RequestIdIn(request.request_id());
  auto change = ChangeIn(request);
  if (!id || !change) return respond(edge::ToStatus(id ? change.error() : id.error()), {});
  decide::Command command = decide::ChangeRoute{*std::move(change), *id, request.validate_only()};
  SetFingerprint(command, request.request_fingerprint());
  calls->Submit(command, [calls, respond = std::move(respond)](MetadataDriver::Told told) mutable {
    if (!told.answer) return respond(calls->WhyNot(told.answer.error()), {});
    respond(host::CallStatus::Ok(), IndexResponse(told.index));
  });
}

Answer<RouteMetadataIndex> GetMetadataIndex(const metadata::Image& image,
                                            const node::v1::GetMetadataIndexRequest&) {
  return IndexResponse(image.index.value());
}

}  // namespace

host::Methods RouteChangeMethods(const ControllerCore& core) {
  host::Methods methods;
  methods[node::v1::RouteChanges::kChangeRoute] =
      core.calls->Ask<ChangeRouteRequest, RouteMetadataIndex>(
          std::bind_front(SubmitRouteChange, core.calls));
  methods[node::v1::RouteChanges::kGetMetadataIndex] = core.calls->Read(GetMetadataIndex);
  return methods;
}

}  // namespace weir::service
