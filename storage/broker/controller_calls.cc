// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/controller_calls.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "common/access/grpc/envelope.h"
#include "common/edge/refusal_status.h"
#include "common/edge/request_id.h"
#include "proto/node/forwarding.pb.h"

namespace weir::broker {
namespace {

using host::CallStatus;
using host::Endpoint;
using host::StatusCode;

// Less than clients wait for one node: or they would hear of their own impatience, and not of this.
constexpr Duration kPatience = std::chrono::seconds(4);
// A plan for a very large cluster takes longer.
constexpr Duration kPlanning = std::chrono::seconds(60);
constexpr Duration kPause = std::chrono::milliseconds(25);

}  // namespace

// One call on its way.
struct ControllerCalls::Forwarded : std::enable_shared_from_this<Forwarded> {
  Forwarded(const ControllerCalls& calls, std::string name, Bytes body, host::Reply answer)
      : host(calls.host_),
        active(calls.active_),
        method(std::move(name)),
        request(std::move(body)),
        reply(std::move(answer)),
        deadline(host.clock.Now() + kPatience) {}

  void Try() {
    Endpoint to = named.empty() ? active() : named;
    named.clear();
    if (to.empty()) return TryLater({});
    if (envelope.empty()) return SendPlain(to);
    host.network.Call(to, node::v1::Forwarding::kForward, envelope, Timeout(),
                      [self = shared_from_this()](CallStatus status, const Bytes& response) {
                        self->EnvelopeAnswered(std::move(status), response);
                      });
  }

  Duration Timeout() const {
    return method.ends_with("/Rebalance") ? kPlanning
                                          : std::max(deadline - host.clock.Now(), kPause);
  }

  void SendPlain(const Endpoint& to) {
    host.network.Call(to, method, {request}, Timeout(),
                      [self = shared_from_this()](CallStatus status, Bytes response) {
                        self->Answered(std::move(status), std::move(response));
                      });
  }

  void EnvelopeAnswered(CallStatus status, const Bytes& bytes) {
    if (!status.ok()) return Answered(std::move(status), {});
    auto response = access::DecodeForwardResponse(bytes);
    if (response) return Answered(std::move(status), *std::move(response));
    reply(edge::ToStatus({ErrorCode::kUnknownServerError, "the controller's response is invalid"}),
          {});
  }

  void Answered(CallStatus status, Bytes response) {
    edge::Reason reason = edge::ReasonOf(status);
    if (reason.reason == "NOT_ACTIVE_CONTROLLER") {
      named = reason.hints["endpoint"];
      return TryLater(std::move(status));
    }
    // Without a reason of ours the network spoke, not the controller.
    if (status.code == StatusCode::kUnavailable && reason.reason.empty()) {
      return TryLater(std::move(status));
    }
    if (status.ok()) return reply(CallStatus::Ok(), {std::move(response)});
    reply(std::move(status), {});
  }

  void TryLater(CallStatus why) {
    if (host.clock.Now() >= deadline) {
      if (why.ok()) {
        why = edge::StatusOf(StatusCode::kUnavailable, "NOT_CONTROLLER",
                             "this node has found no active controller; is a majority of the "
                             "controllers running?");
      }
      return reply(std::move(why), {});
    }
    host.strand.RunAt(host.clock.Now() + kPause, [self = shared_from_this()] { self->Try(); });
  }

  const host::Host host;
  const std::function<Endpoint()> active;
  const std::string method;
  const Bytes request;
  // Empty for a call that the node makes as itself.
  Pieces envelope;
  host::Reply reply;
  const Instant deadline;
  Endpoint named;
};

void ControllerCalls::Call(std::string method, Bytes request, host::Reply reply) {
  reply = edge::Logged(method, request, host_.clock, std::move(reply));
  std::make_shared<Forwarded>(*this, std::move(method), std::move(request), std::move(reply))
      ->Try();
}

void ControllerCalls::Forward(const host::Caller& client, std::string method, Bytes request,
                              host::Reply reply) {
  reply = edge::Logged(method, request, host_.clock, std::move(reply));
  const auto call = std::make_shared<Forwarded>(*this, method, request, std::move(reply));
  call->envelope = access::EncodeEnvelope({client, std::move(method), std::move(request)});
  call->Try();
}

}  // namespace weir::broker
