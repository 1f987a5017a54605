// SPDX-License-Identifier: Apache-2.0
// How the connections of one process are secured: its certificates, and what its gRPC ports accept.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/security/identity.h"
#include "common/security/settings.h"

namespace weir::host {

// The certificates of a process, reloaded when their files change. Shared by its threads.
class TlsCredentials;

// A name or an address under which clients reach a service, and the flag that says so.
struct AdvertisedHost {
  std::string host;
  std::string flag;
};

// For a service. Null if the settings name no certificate. kInvalid, with what to change, if a key
// does not match its certificate, a certificate has expired or is not signed by the authority, the
// internal one does not name this process, or the one for clients lacks one of `hosts`.
Result<std::shared_ptr<TlsCredentials>> LoadServiceCredentials(
    const security::TlsSettings& settings, security::ProcessRole role, int32_t id,
    const std::vector<AdvertisedHost>& hosts);

// For a client. The certificate and the key are optional; without an authority, the system's are
// trusted.
Result<std::shared_ptr<TlsCredentials>> LoadClientCredentials(const security::TlsFiles& files);

struct TransportSecurity {
  // Null: plaintext only. With a client's credentials, every call uses TLS.
  std::shared_ptr<TlsCredentials> credentials;
  // Whether the gRPC port for clients refuses plaintext. It accepts TLS whenever there are
  // credentials.
  bool client_port_requires_tls = false;
  // The header "authorization" of every call that this process makes; empty: none.
  std::string authorization;
};

}  // namespace weir::host
