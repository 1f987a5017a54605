// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/oidc_client.h"

#include <charconv>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/principal.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::access {
namespace {

constexpr Duration kDiscoveryLifetime = std::chrono::minutes(10);
// Polled, because the calling thread may outlive this strand and must not post to it.
constexpr Duration kCallPollInterval = std::chrono::milliseconds(20);

// An ID token is checked like a Kafka client's token, but its audience is the client.
security::OAuthSettings ForIdTokens(security::OAuthSettings oauth, const std::string& client_id) {
  oauth.audiences = {client_id};
  return oauth;
}

OidcResult Failed(OidcFailure failure, std::string cause) {
  return {.failure = failure, .cause = std::move(cause)};
}

}  // namespace

OidcClient::OidcClient(host::Host host, const security::OAuthSettings& oauth,
                       const ConsoleLoginConfig& config)
    : host_(host),
      issuer_(oauth.issuer),
      client_id_(config.oidc_client_id),
      client_secret_(config.oidc_client_secret),
      key_(host.random.NextBytes(32)),
      providers_(*config.identity_providers),
      queue_(host.work),
      tokens_(host, ForIdTokens(oauth, client_id_), &providers_, queue_) {}

void OidcClient::Start(const std::string& address, std::string redirect_uri, std::string view,
                       Callback<void(Result<Redirect>)> done) {
  Discover(address, [this, redirect_uri = std::move(redirect_uri), view = std::move(view),
                     done = std::move(done)](const Result<OidcProvider>& provider) mutable {
    if (!provider) return done(std::unexpected(provider.error()));
    const std::string state = EncodeBase64Url(host_.random.NextBytes(24));
    done(Redirect{AuthorizationUrl(*provider, AttemptOf(state, redirect_uri)),
                  CookieOf(state, view)});
  });
}

void OidcClient::Finish(const Return& returned, Callback<void(OidcResult)> done) {
  std::optional<std::string> view;
  for (const std::string& cookie : returned.cookies) {
    if (!view) view = ViewIn(cookie, returned.state);
  }
  if (!view) {
    return done(Failed(OidcFailure::kExpired,
                       "this browser has not recently started this login at this node"));
  }
  auto finish = [view = *std::move(view), done = std::move(done)](OidcResult result) mutable {
    result.view = std::move(view);
    done(std::move(result));
  };
  if (returned.code.empty()) {
    return finish(Failed(OidcFailure::kDenied, "the provider has returned the error " +
                                                   security::QuotedForLog(returned.error)));
  }
  Discover(returned.address, [this, returned, finish = std::move(finish)](
                                 const Result<OidcProvider>& provider) mutable {
    if (!provider) return finish(Failed(OidcFailure::kProvider, provider.error().message));
    Redeem(*provider, returned, std::move(finish));
  });
}

void OidcClient::Discover(const std::string& address, Callback<void(Result<OidcProvider>)> done) {
  if (provider_ && host_.clock.Now() < rediscover_at_) return done(*provider_);
  Call(address, DiscoveryRequest(issuer_),
       [this, done = std::move(done)](const Result<std::string>& document) mutable {
         const auto provider =
             document ? ParseDiscovery(*document, issuer_) : std::unexpected(document.error());
         if (!provider) {
           return done(std::unexpected(provider.error().While("the issuer's discovery document")));
         }
         provider_ = *provider;
         rediscover_at_ = host_.clock.Now() + kDiscoveryLifetime;
         done(provider);
       });
}

void OidcClient::Redeem(const OidcProvider& provider, const Return& returned,
                        Callback<void(OidcResult)> done) {
  const OidcAttempt attempt = AttemptOf(returned.state, returned.redirect_uri);
  Call(returned.address, TokenRequest(provider, attempt, returned.code, client_secret_),
       [this, attempt, address = returned.address,
        done = std::move(done)](const Result<std::string>& response) mutable {
         const auto token = response ? ParseTokenResponse(*response) : response;
         if (token) return Verify(address, *token, attempt, std::move(done));
         done(Failed(OidcFailure::kProvider,
                     "the issuer's token endpoint: " + token.error().message));
       });
}

void OidcClient::Verify(const std::string& address, const std::string& token, OidcAttempt attempt,
                        Callback<void(OidcResult)> done) {
  auto verified = [token, attempt = std::move(attempt),
                   done = std::move(done)](const Answer<VerifiedLogin>& login) mutable {
    if (!login) {
      const bool is_transient = login.error().code == ErrorCode::kBrokerNotAvailable;
      return done(Failed(is_transient ? OidcFailure::kProvider : OidcFailure::kInvalidToken,
                         login.error().message));
    }
    const auto checked = CheckIdToken(token, attempt);
    if (!checked) return done(Failed(OidcFailure::kInvalidToken, checked.error().message));
    done({.identity = login->identity});
  };
  tokens_.Verify(address, token, std::move(verified));
}

void OidcClient::Call(const std::string& address, IssuerRequest request, Fetched done) {
  if (calls_.size() == kCallsMax || calls_.count(address) == kCallsPerAddressMax) {
    return done(Fail(Error::Kind::kUnavailable, "too many logins are waiting for the issuer"));
  }
  Poll(providers_.CallIssuer(std::move(request)),
       [this, entry = calls_.insert(address),
        done = std::move(done)](Result<std::string> response) mutable {
         calls_.erase(entry);
         done(std::move(response));
       });
}

void OidcClient::Poll(std::unique_ptr<IssuerCall> call, Fetched done) {
  if (auto response = call->Poll()) return done(*std::move(response));
  auto again = [this, call = std::move(call), done = std::move(done)]() mutable {
    Poll(std::move(call), std::move(done));
  };
  host_.strand.RunAt(host_.clock.Now() + kCallPollInterval, lifetime_.Bind(std::move(again)));
}

std::string OidcClient::Sign(std::string_view purpose, std::string_view text) const {
  return EncodeBase64Url(security::Hmac(security::ScramMechanism::kSha256, key_,
                                        std::string(purpose) + ":" + std::string(text)));
}

OidcAttempt OidcClient::AttemptOf(const std::string& state, std::string redirect_uri) const {
  return {.client_id = client_id_,
          .redirect_uri = std::move(redirect_uri),
          .state = state,
          .nonce = Sign("nonce", state),
          .code_verifier = Sign("verifier", state)};
}

// STATE.EXPIRY.VIEW.SIGNATURE
std::string OidcClient::CookieOf(const std::string& state, std::string_view view) const {
  const int64_t expiry_ms = host_.clock.WallNow().ms + kLoginTimeMax / std::chrono::milliseconds(1);
  const std::string text = state + "." + std::to_string(expiry_ms) + "." + EncodeBase64Url(view);
  return text + "." + Sign("cookie", text);
}

std::optional<std::string> OidcClient::ViewIn(std::string_view cookie,
                                              const std::string& state) const {
  const size_t last_dot = cookie.rfind('.');
  if (last_dot == std::string_view::npos) return std::nullopt;
  const std::string_view text = cookie.substr(0, last_dot);
  // Both sides are signed once more, so that the time of the comparison reveals nothing.
  if (Sign("compare", cookie.substr(last_dot + 1)) != Sign("compare", Sign("cookie", text))) {
    return std::nullopt;
  }
  if (text.substr(0, text.find('.')) != state) return std::nullopt;
  int64_t expiry_ms = 0;
  std::from_chars(text.begin() + state.size() + 1, text.end(), expiry_ms);
  if (host_.clock.WallNow().ms >= expiry_ms) return std::nullopt;
  return DecodeBase64Url(text.substr(text.rfind('.') + 1));
}

}  // namespace weir::access
