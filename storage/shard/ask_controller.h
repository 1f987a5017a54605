// SPDX-License-Identifier: Apache-2.0
// A feature's calls to the active controller, which the node makes in its own name. On the shard's
// strand.
#pragma once

#include <utility>

#include "common/edge/methods.h"
#include "common/edge/refusal_status.h"
#include "common/host/task.h"
#include "proto/node/route_changes.pb.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {

template <class Response>
Answer<Response> ControllerResponseOf(const host::CallStatus& status, const Pieces& bytes) {
  if (edge::ReasonOf(status).reason == "NOT_ACTIVE_CONTROLLER") {
    return Refuse(ErrorCode::kNotController, status.message);
  }
  if (!status.ok()) return std::unexpected(edge::ToRefusal(status));
  return coordinator::Peers::Decoded<Response>(Join(bytes));
}

template <class Request, class Response>
host::Task<Answer<Response>> AskController(const ShardCore* core,
                                           rpc::Method<Request, Response> method, Request request) {
  co_return co_await host::Await<Answer<Response>>([&](auto done) {
    core->node->AsNode()(
        method, Join(edge::Encode(request)),
        [done = std::move(done)](const host::CallStatus& status, const Pieces& bytes) mutable {
          done(ControllerResponseOf<Response>(status, bytes));
        });
  });
}

// Returns when the shard's image has reached the response's metadata index.
template <class Request, class Response>
host::Task<Answer<Response>> AskControllerAndCatchUp(const ShardCore* core,
                                                     rpc::Method<Request, Response> method,
                                                     Request request) {
  const Answer<Response> response = co_await AskController(core, method, std::move(request));
  const LogIndex index(response ? response->metadata_index() : 0);
  if (index <= core->image().index) co_return response;
  const auto applied = co_await host::Await<Answer<void>>(
      [&](auto done) { core->catalog->Await(index, std::move(done)); });
  if (!applied) co_return std::unexpected(applied.error());
  co_return response;
}

// Waits until the shard's image has all that the controllers had committed before the call.
inline host::Task<Answer<void>> CatchUpWithController(const ShardCore* core) {
  const auto response =
      co_await AskControllerAndCatchUp(core, node::v1::RouteChanges::kGetMetadataIndex, {});
  if (!response) co_return std::unexpected(response.error());
  co_return Answer<void>();
}

}  // namespace weir::storage
