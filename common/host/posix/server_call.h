// SPDX-License-Identifier: Apache-2.0
// One call that a server answers, of gRPC's core: it lives until gRPC has handed every operation of
// its back. On the strand.
#pragma once

#include <memory>

#include "common/host/posix/server.h"

struct grpc_call;

namespace weir::host {

// As the server sees all its calls alike.
class ServerCall {
 public:
  virtual ~ServerCall() = default;
  // The process goes: ends the call without telling anybody.
  virtual void Drop() = 0;
};

// Each takes `call` over, and its result expires when the call is over. `method` outlives it.
std::weak_ptr<ServerCall> StartUnary(const UnaryMethod& method, std::shared_ptr<ServerCalls> calls,
                                     grpc_call* call, Caller caller);
std::weak_ptr<ServerCall> StartStream(const StreamMethod& method,
                                      std::shared_ptr<ServerCalls> calls, grpc_call* call,
                                      const Caller& caller);
std::weak_ptr<ServerCall> RefuseCall(std::shared_ptr<ServerCalls> calls, grpc_call* call,
                                     CallStatus status);

// Holds `call` unread until the result is called. With OK, `start` takes it over, unless it was
// dropped meanwhile; any other status ends it.
Reply HoldCall(std::shared_ptr<ServerCalls> calls, grpc_call* call, Callback<void()> start);

}  // namespace weir::host
