// SPDX-License-Identifier: Apache-2.0
// Turns what a peer presents into an identity, for every edge. It records each login in the audit
// log; a peer is told no more than that it failed. One strand.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/host/host.h"
#include "common/metadata/image.h"
#include "common/security/identity.h"
#include "common/security/settings.h"

namespace weir::access {

class AuditLog;
// What blocks and is shared by the threads of a process: the issuer's keys, and Kerberos.
class IdentityProviders;
class SaslExchange;

// kInvalid, with the flag to change: an unknown mechanism, a rule that does not parse, OAUTHBEARER
// without an issuer or an audience.
Result<void> Validate(const security::AuthenticationSettings& settings);

class Authenticator {
 public:
  using Authenticated = Callback<void(Answer<std::shared_ptr<const security::Identity>>)>;

  // `settings` are valid. `providers` may be null; it and `audit` outlive this.
  Authenticator(host::Host host, security::AuthenticationSettings settings,
                IdentityProviders* providers, AuditLog& audit);
  ~Authenticator();

  void Publish(const metadata::Image& image);

  // For gRPC and HTTP: by Caller::authorization ("Basic" or "Bearer"), else by the certificate,
  // else anonymous. SASL_AUTHENTICATION_FAILED for bad credentials; BROKER_NOT_AVAILABLE if they
  // cannot be checked now. `done` may come within the call.
  void Authenticate(const host::Caller& caller, Authenticated done);

  // These two are for Kafka's listeners, which record each connection's login themselves.
  Answer<std::shared_ptr<const security::Identity>> IdentifyBy(
      const host::PeerCertificate& certificate);
  // Null if the mechanism is not enabled.
  std::unique_ptr<SaslExchange> BeginSasl(std::string_view mechanism, const host::Caller& caller);

  // False once its user or delegation token is deleted, or its token of either kind has expired.
  bool IsCurrent(const security::Identity& identity) const;

  const security::AuthenticationSettings& settings() const;

 private:
  struct Parts;
  const std::unique_ptr<Parts> parts_;
};

}  // namespace weir::access
