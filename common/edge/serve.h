// SPDX-License-Identifier: Apache-2.0
// Serves a gRPC method with a coroutine, whose types the compiler checks against the descriptor.
#pragma once

#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/task.h"
#include "proto/rpc/method.h"

namespace weir::edge {
namespace internal {

template <class Run, class State, class Request>
auto Start(const Run& run, const State& state, const host::Caller& caller, Request request) {
  if constexpr (std::is_invocable_v<const Run&, const State&, const host::Caller&, Request>) {
    return std::invoke(run, state, caller, std::move(request));
  } else {
    return std::invoke(run, state, std::move(request));
  }
}

template <class Response, class Result>
void Finish(host::Task<Answer<Result>> task, host::Reply reply) {
  static_assert(std::is_same_v<Result, Response> || std::is_same_v<Result, Pieces>,
                "the coroutine must return the method's response");
  host::Spawn<Answer<Result>>(std::move(task),
                              [reply = std::move(reply)](Answer<Result> result) mutable {
                                if (!result) return reply(ToStatus(result.error()), {});
                                if constexpr (std::is_same_v<Result, Pieces>) {
                                  reply(host::CallStatus::Ok(), *std::move(result));
                                } else {
                                  reply(host::CallStatus::Ok(), Encode(*result));
                                }
                              });
}

}  // namespace internal

// Returns an entry of host::Methods that calls `run(state, caller, request)`, or `run(state,
// request)`. `run` may be a member function, and `state` a pointer to its object. It returns a
// Task<Answer<Response>>, or a Task<Answer<Pieces>> with a response that is encoded already.
template <class Request, class Response, class State, class Run>
host::Methods::value_type Serve(rpc::Method<Request, Response> method, State state, Run run) {
  host::UnaryMethod serve = [state = std::move(state), run](const host::Caller& caller,
                                                            const Bytes& bytes, host::Reply reply) {
    Request request;
    if (!Decode(bytes, &request)) {
      const std::string message = "the request is no valid " + request.GetTypeName();
      return reply(ToStatus({ErrorCode::kInvalidRequest, message}), {});
    }
    internal::Finish<Response>(internal::Start(run, state, caller, std::move(request)),
                               std::move(reply));
  };
  return {method.name, std::move(serve)};
}

}  // namespace weir::edge
