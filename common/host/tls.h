// SPDX-License-Identifier: Apache-2.0
// TLS 1.2 and 1.3 over the host's sockets. A socket from here carries plaintext for its user:
// nothing is readable before the handshake is complete, what is sent earlier waits for it, and a
// handshake that fails or takes too long ends the connection with the cause in OnEnd: kReadOnly if
// the peer refused our certificate, else kInvalid. A connection also ends when the peer's
// certificate expires, unless the peer is a process of the cluster, and when it is revoked.
//
// One strand: that of the Host.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/time.h"
#include "common/host/sockets.h"
#include "common/security/identity.h"
#include "common/security/settings.h"

namespace weir::host {

// A certificate that was verified.
struct PeerCertificate {
  // In the form of RFC 2253.
  std::string subject;
  WallTime not_after;
  // Only if the internal authority signed it, and it names a process of this cluster.
  std::optional<security::ProcessIdentity> process;
  // What a revocation list would have for it and for each of its authorities.
  std::vector<std::string> revocation_keys = {};
};

// A certificate that this process presents or trusts.
struct CertificateStatus {
  // "internal", "internal-authority", "client" or "client-authority".
  std::string use;
  std::string path;
  WallTime not_before;
  WallTime not_after;
  // Why the files on disk are not the ones in use; empty if they are.
  std::string reload_error;
};

class Tls {
 public:
  // The arrival is null if its peer has left.
  using Detected = Callback<void(std::unique_ptr<Arrival> arrival, bool is_tls)>;

  virtual ~Tls() = default;

  // For a port that accepts TLS and plaintext: waits for the first byte, and leaves it unread.
  // Dropping the result before `done` has come closes the connection.
  [[nodiscard]] virtual std::shared_ptr<void> Detect(std::unique_ptr<Arrival> arrival,
                                                     Detected done) = 0;

  // As Sockets::Take, with the certificate for clients.
  virtual std::shared_ptr<Socket> Accept(std::unique_ptr<Arrival> arrival,
                                         security::ClientAuth client_auth,
                                         std::shared_ptr<SocketEvents> events) = 0;

  // As Sockets::Connect, to a listener for clients. The server's certificate must name the host.
  virtual std::shared_ptr<Socket> Connect(const Endpoint& to,
                                          std::shared_ptr<SocketEvents> events) = 0;

  virtual std::vector<CertificateStatus> Certificates() const = 0;
};

}  // namespace weir::host
