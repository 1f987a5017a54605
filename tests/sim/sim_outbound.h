// SPDX-License-Identifier: Apache-2.0
// What simulated processes reach outside their cluster: HTTP servers that a test plays, and sockets
// whose TLS encrypts and verifies nothing.
//
//   world.http().Serve("https://idp/token", [](const host::OutboundRequest&, auto respond) {
//     respond(host::OutboundResponse{200, "..."});
//   });
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "common/host/outbound.h"
#include "tests/sim/timeline.h"

namespace weir::sim {

class HttpServers {
 public:
  using Respond = Callback<void(Result<host::OutboundResponse>)>;
  // It runs as an event of the world, and may respond at once, later or never.
  using Server = std::function<void(const host::OutboundRequest&, Respond)>;

  // It gets the requests whose URL begins with `prefix`, unless a longer prefix fits too.
  void Serve(const std::string& prefix, Server server) { servers_[prefix] = std::move(server); }
  void Stop(const std::string& prefix) { servers_.erase(prefix); }

  // Without a server for it, the request fails with kUnavailable.
  void Receive(const host::OutboundRequest& request, Respond respond) const;

 private:
  std::map<std::string, Server> servers_;
};

class SimOutbound final : public host::Outbound {
 public:
  // All outlive it. Requests take a moment each way, and no cut of the network affects them.
  SimOutbound(Timeline& timeline, Life* life, host::Sockets& sockets, const HttpServers& servers)
      : timeline_(timeline), life_(life), sockets_(sockets), servers_(servers) {}

  Result<std::unique_ptr<host::TlsConnector>> NewTlsConnector(
      const host::TlsClientConfig& config) override;
  void Send(host::OutboundRequest request, HttpServers::Respond done) override;

 private:
  Duration DrawLatency();

  Timeline& timeline_;
  Life* const life_;
  host::Sockets& sockets_;
  const HttpServers& servers_;
};

}  // namespace weir::sim
