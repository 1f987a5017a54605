// SPDX-License-Identifier: Apache-2.0
// The messages of OpenID Connect's authorization code flow with PKCE (OpenID Connect Core 1.0,
// section 3.1; Discovery 1.0; RFC 7636). An error never quotes a secret. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/access/authentication/identity_providers.h"
#include "common/base/error.h"

namespace weir::access {

// What the discovery document says.
struct OidcProvider {
  std::string authorization_endpoint;
  std::string token_endpoint;
  std::string scope;
  // client_secret_post, for a provider that does not support client_secret_basic.
  bool takes_secret_in_form = false;
};

// The values of one login that both of its requests need.
struct OidcAttempt {
  std::string client_id;
  std::string redirect_uri;
  std::string state;
  std::string nonce;
  std::string code_verifier;
};

IssuerRequest DiscoveryRequest(std::string_view issuer);
Result<OidcProvider> ParseDiscovery(std::string_view document, std::string_view issuer);

// Where the browser is sent.
std::string AuthorizationUrl(const OidcProvider& provider, const OidcAttempt& attempt);

IssuerRequest TokenRequest(const OidcProvider& provider, const OidcAttempt& attempt,
                           std::string_view code, std::string_view client_secret);
// The ID token, not yet verified.
Result<std::string> ParseTokenResponse(std::string_view document);

// Whether an ID token, whose signature and audience are verified, was issued for this attempt.
Result<void> CheckIdToken(std::string_view token, const OidcAttempt& attempt);

}  // namespace weir::access
