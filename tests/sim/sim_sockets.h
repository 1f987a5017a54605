// SPDX-License-Identifier: Apache-2.0
// Sockets over the simulated network's streams, so that they share its delays, cuts and losses.
// Bytes arrive in runs that have nothing to do with how they were sent.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/host/clock.h"
#include "common/host/network.h"
#include "common/host/sockets.h"
#include "common/host/strand.h"
#include "common/host/tls.h"
#include "tests/sim/chance.h"

namespace weir::sim {

class SocketEnd;

// Its TLS encrypts nothing; it only shows the certificate of the process that connects.
class SimSockets final : public host::Sockets, public host::Tls {
 public:
  // All belongs to one life of one process.
  SimSockets(host::Network& network, host::Strand& strand, const host::Clock& clock, uint64_t seed)
      : network_(network),
        strand_(strand),
        clock_(clock),
        chance_(std::make_shared<Chance>(seed)) {}

  Result<host::Endpoint> Listen(
      const host::Endpoint& at,
      std::function<void(std::unique_ptr<host::Arrival>)> arrived) override;
  std::shared_ptr<host::Socket> Take(std::unique_ptr<host::Arrival> arrival,
                                     std::shared_ptr<host::SocketEvents> events) override;
  std::shared_ptr<host::Socket> Connect(const host::Endpoint& to,
                                        std::shared_ptr<host::SocketEvents> events) override;
  std::shared_ptr<host::Socket> Accept(std::unique_ptr<host::Arrival> arrival,
                                       security::ClientAuth client_auth,
                                       std::shared_ptr<host::SocketEvents> events) override;
  // Whoever has a certificate speaks TLS.
  std::shared_ptr<void> Detect(std::unique_ptr<host::Arrival> arrival, Detected done) override;
  std::vector<host::CertificateStatus> Certificates() const override { return {}; }

  // The process has ended. Whoever hears a connection holds it, and is held by it until then.
  void DropHearers();

 private:
  std::shared_ptr<host::Socket> SocketOf(std::shared_ptr<SocketEnd> end);

  host::Network& network_;
  host::Strand& strand_;
  const host::Clock& clock_;
  // Shared with the connections, which may outlive this.
  const std::shared_ptr<Chance> chance_;
  std::vector<std::weak_ptr<SocketEnd>> ends_;
};

}  // namespace weir::sim
