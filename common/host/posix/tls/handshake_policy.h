// SPDX-License-Identifier: Apache-2.0
// What one handshake presents, and what it demands of its peer. Any thread.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/host/posix/tls/tls_config.h"
#include "common/host/tls.h"

namespace weir::host {

// The names in ALPN.
inline constexpr std::string_view kGrpcProtocol = "h2";
inline constexpr std::string_view kDirectProtocol = "weir/1";

// The server name by which a process asks a client port for the internal certificate.
inline constexpr char kProcessServerName[] = "process.weir.invalid";

// The server of a connection expects a client.
struct ExpectedClient {
  security::ClientAuth auth = security::ClientAuth::kRequested;
  // If set, it replaces the configuration for a client that asks for kProcessServerName. That
  // client must present a certificate.
  std::shared_ptr<const TlsConfig> config_for_processes;
};

// A client expects a server whose certificate names the host.
struct ExpectedHost {
  std::string host;
  // Any process of the trusted authority may stand in for the host.
  bool accepts_process = false;
  // If set, its certificate is trusted whoever signed it: a process connects to its own listener.
  std::shared_ptr<const TlsConfig> own_listener;
};

// A process expects another one of its cluster, at whatever address.
struct ExpectedProcess {
  // Empty: either.
  std::optional<security::ProcessRole> role;
};

struct HandshakePolicy {
  std::shared_ptr<const TlsConfig> config;
  std::variant<ExpectedClient, ExpectedHost, ExpectedProcess> peer;
  // For ALPN, the preferred one first.
  std::vector<std::string_view> protocols;
  bool presents_certificate = true;
  Duration timeout = std::chrono::seconds(10);

  bool is_server() const { return std::holds_alternative<ExpectedClient>(peer); }
};

// Verifies the chain in `check`, and then the policy. A failure also sets the error of `check`,
// from which OpenSSL chooses its alert.
Result<PeerCertificate> VerifyPeer(X509_STORE_CTX* check, const HandshakePolicy& policy);

// Which role serves "/package.Service/Method" to other processes. Empty: both do.
std::optional<security::ProcessRole> RoleThatServes(std::string_view method);

}  // namespace weir::host
