// SPDX-License-Identifier: Apache-2.0
// What the logins of one thread are checked against, for every edge and mechanism. One strand.
#pragma once

#include "common/access/authentication/identity_providers.h"
#include "common/access/authentication/login_cache.h"
#include "common/access/authentication/login_queue.h"
#include "common/access/authentication/login_throttle.h"
#include "common/access/authentication/password_verifier.h"
#include "common/access/authentication/token_verifier.h"
#include "common/host/host.h"
#include "common/security/sasl/accounts.h"
#include "common/security/sasl/principal_rules.h"
#include "common/security/settings.h"

namespace weir::access {

struct Verifiers {
  // Until then a valid user would look unknown, and clients do not retry a failed login.
  Answer<void> CheckLoaded() const {
    if (is_loaded) return {};
    return Refuse(ErrorCode::kBrokerNotAvailable, "the cluster's metadata is not loaded yet");
  }

  host::Host host;
  const security::CertificateRules certificate_rules;
  const security::KerberosRules kerberos_rules;
  const security::AuthenticationSettings settings;
  // May be null.
  IdentityProviders* const providers;

  bool is_loaded = false;
  security::Accounts accounts{};
  LoginQueue queue{host.work};
  LoginThrottle throttle{host};
  PasswordVerifier passwords{accounts, queue, throttle, host.random};
  TokenVerifier tokens{host, settings.oauth, providers, queue};
  // By the mechanism's name and the delegation token's id.
  LoginCache<security::ScramCredential> token_credentials{};
};

}  // namespace weir::access
