// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/sim_outbound.h"

#include <chrono>

namespace weir::sim {
namespace {

class PlaintextConnector final : public host::TlsConnector {
 public:
  explicit PlaintextConnector(host::Sockets& sockets) : sockets_(sockets) {}

  std::shared_ptr<host::Socket> Connect(const host::Endpoint& to,
                                        std::shared_ptr<host::SocketEvents> events) override {
    return sockets_.Connect(to, std::move(events));
  }

 private:
  host::Sockets& sockets_;
};

void RespondOnce(const std::shared_ptr<HttpServers::Respond>& pending,
                 Result<host::OutboundResponse> response) {
  if (pending && *pending) std::exchange(*pending, nullptr)(std::move(response));
}

}  // namespace

void HttpServers::Receive(const host::OutboundRequest& request, Respond respond) const {
  Server chosen;
  // Of two prefixes of one URL, the longer comes later.
  for (const auto& [prefix, server] : servers_) {
    if (request.url.starts_with(prefix)) chosen = server;
  }
  if (chosen) return chosen(request, std::move(respond));
  respond(Fail(Error::Kind::kUnavailable, "the server cannot be reached"));
}

Result<std::unique_ptr<host::TlsConnector>> SimOutbound::NewTlsConnector(
    const host::TlsClientConfig& /*config*/) {
  return std::make_unique<PlaintextConnector>(sockets_);
}

void SimOutbound::Send(host::OutboundRequest request, HttpServers::Respond done) {
  // Only the timeout owns the callback, so that it is dropped when the process ends.
  const auto pending = std::make_shared<HttpServers::Respond>(std::move(done));
  auto respond = [this, weak = std::weak_ptr(pending),
                  bytes_max = request.response_bytes_max](Result<host::OutboundResponse> response) {
    if (response && response->body.size() > bytes_max) {
      response = Fail(Error::Kind::kUnavailable,
                      "it is larger than " + std::to_string(bytes_max) + " bytes");
    }
    timeline_.After(DrawLatency(), life_, "http response",
                    [weak, response] { RespondOnce(weak.lock(), response); });
  };
  timeline_.After(request.timeout, life_, "http timeout", [pending] {
    RespondOnce(pending, Fail(Error::Kind::kUnavailable, "the server responds too slowly"));
  });
  if (!life_->alive) return;
  timeline_.After(
      DrawLatency(), nullptr, "http request",
      [this, request = std::move(request), respond] { servers_.Receive(request, respond); });
}

Duration SimOutbound::DrawLatency() {
  return timeline_.chance().Between(Duration(std::chrono::microseconds(100)),
                                    Duration(std::chrono::milliseconds(1)));
}

}  // namespace weir::sim
