// SPDX-License-Identifier: Apache-2.0
// Logs a browser in at the OpenID Connect provider of --oauth_issuer. A login in progress is stored
// only in a signed cookie, so strangers who start many cannot displace anybody's. One strand.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/access/authentication/identity_providers.h"
#include "common/access/authentication/login_queue.h"
#include "common/access/authentication/token_verifier.h"
#include "common/access/session/console_login_config.h"
#include "common/access/session/oidc_messages.h"
#include "common/host/host.h"
#include "common/security/identity.h"

namespace weir::access {

enum class OidcFailure : uint8_t {
  // The callback does not belong to a login that this browser has recently started at this node.
  kExpired,
  // The provider has not let the user in.
  kDenied,
  // A request to the provider has failed.
  kProvider,
  kInvalidToken,
};

struct OidcResult {
  // Null after a failure.
  std::shared_ptr<const security::Identity> identity = {};
  OidcFailure failure = OidcFailure::kExpired;
  // For the operator.
  std::string cause = {};
  // What Start was given, if the callback belongs to it.
  std::string view = {};
};

class OidcClient {
 public:
  static constexpr Duration kLoginTimeMax = std::chrono::minutes(10);
  // Requests to the provider at a time.
  static constexpr size_t kCallsMax = 32;
  static constexpr size_t kCallsPerAddressMax = 8;

  struct Redirect {
    std::string url;
    // The browser must bring it to the callback.
    std::string cookie;
  };
  // What the browser brings back.
  struct Return {
    std::string address;
    std::string redirect_uri;
    std::vector<std::string> cookies;
    std::string state;
    std::string code;
    std::string error;
  };

  // `config` has a client id and identity providers.
  OidcClient(host::Host host, const security::OAuthSettings& oauth,
             const ConsoleLoginConfig& config);

  // Both may call `done` within the call.
  void Start(const std::string& address, std::string redirect_uri, std::string view,
             Callback<void(Result<Redirect>)> done);
  void Finish(const Return& returned, Callback<void(OidcResult)> done);

 private:
  using Fetched = Callback<void(Result<std::string>)>;

  void Discover(const std::string& address, Callback<void(Result<OidcProvider>)> done);
  void Redeem(const OidcProvider& provider, const Return& returned,
              Callback<void(OidcResult)> done);
  void Verify(const std::string& address, const std::string& token, OidcAttempt attempt,
              Callback<void(OidcResult)> done);
  void Call(const std::string& address, IssuerRequest request, Fetched done);
  void Poll(std::unique_ptr<IssuerCall> call, Fetched done);

  std::string Sign(std::string_view purpose, std::string_view text) const;
  OidcAttempt AttemptOf(const std::string& state, std::string redirect_uri) const;
  std::string CookieOf(const std::string& state, std::string_view view) const;
  // Nothing unless CookieOf has recently returned `cookie` for `state`.
  std::optional<std::string> ViewIn(std::string_view cookie, const std::string& state) const;

  const host::Host host_;
  const std::string issuer_;
  const std::string client_id_;
  const std::string client_secret_;
  // Signs the cookies, and derives each login's nonce and PKCE verifier from its state.
  const std::string key_;
  IdentityProviders& providers_;
  LoginQueue queue_;
  TokenVerifier tokens_;
  std::optional<OidcProvider> provider_;
  Instant rediscover_at_;
  // The client address of each request in progress.
  std::multiset<std::string> calls_;
  Lifetime lifetime_;
};

}  // namespace weir::access
