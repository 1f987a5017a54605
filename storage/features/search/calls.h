// SPDX-License-Identifier: Apache-2.0
// What both sides of the records API share: the internal methods' names, and coroutines as methods.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/task.h"
#include "proto/admin/records.pb.h"

namespace weir::record_service {

// How long a leader waits for its followers or for memory. Its caller waits a little longer.
inline constexpr Duration kLeaderTimeout = std::chrono::seconds(10);

inline admin::v1::PartitionError ErrorOf(int32_t partition, const Refusal& refusal) {
  admin::v1::PartitionError error;
  error.set_partition(partition);
  error.set_reason(std::string(NameOf(refusal.code)));
  error.set_message(refusal.message);
  return error;
}

// A method that runs `run(state, caller, request)`. Its Response is a message, or Pieces that are
// one already.
template <class State, class Request, class Response>
host::UnaryMethod MethodOf(State state,
                           host::Task<Answer<Response>> (*run)(State, host::Caller, Request)) {
  return [state, run](const host::Caller& caller, const Bytes& bytes, host::Reply reply) {
    Request request;
    if (!edge::Decode(bytes, &request)) {
      const std::string message = "the request is no valid " + request.GetTypeName();
      return reply(edge::ToStatus({ErrorCode::kInvalidRequest, message}), {});
    }
    host::Spawn<Answer<Response>>(run(state, caller, std::move(request)),
                                  [reply = std::move(reply)](Answer<Response> response) mutable {
                                    if (!response)
                                      return reply(edge::ToStatus(response.error()), {});
                                    if constexpr (std::is_same_v<Response, Pieces>) {
                                      reply(host::CallStatus::Ok(), std::move(*response));
                                    } else {
                                      reply(host::CallStatus::Ok(), edge::Encode(*response));
                                    }
                                  });
  };
}

}  // namespace weir::record_service
