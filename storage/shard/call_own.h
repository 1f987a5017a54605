// SPDX-License-Identifier: Apache-2.0
// ShardCore::call_own for coroutines. On the shard's strand.
#pragma once

#include <type_traits>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "common/host/task.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {

template <class Request, class Response>
host::Task<Answer<Response>> CallOwn(const ShardCore* core, host::Caller caller,
                                     rpc::Method<Request, Response> method,
                                     std::type_identity_t<Request> request) {
  co_return co_await host::Await<Answer<Response>>([&](auto done) {
    host::Reply read = [done = std::move(done)](const host::CallStatus& status,
                                                const Pieces& bytes) mutable {
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      done(coordinator::Peers::Decoded<Response>(Join(bytes)));
    };
    core->call_own(caller, method, Join(edge::Encode(request)),
                   host::Homebound(core->host.strand, std::move(read)));
  });
}

}  // namespace weir::storage
