// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/token_verifier.h"

#include <chrono>
#include <utility>

#include "common/security/jwt/jwt.h"
#include "common/security/sasl/principal.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::access {
namespace {

constexpr size_t kAwaitingFetchMax = 256;
constexpr Duration kFetchWaitMax = std::chrono::seconds(6);
// Polled, because the fetching thread outlives this strand and must not post to it.
constexpr Duration kFetchPollInterval = std::chrono::milliseconds(50);

std::unexpected<Refusal> KeysUnavailable(const std::string& cause) {
  return Refuse(ErrorCode::kBrokerNotAvailable, "the token's key is not known, and " + cause);
}

}  // namespace

TokenVerifier::TokenVerifier(host::Host host, const security::OAuthSettings& settings,
                             IdentityProviders* providers, LoginQueue& queue)
    : host_(host),
      settings_(std::make_shared<security::OAuthSettings>(settings)),
      providers_(providers),
      queue_(queue) {}

void TokenVerifier::Verify(const std::string& address, std::string token, Verified done) {
  if (providers_ == nullptr || settings_->jwks_url.empty()) {
    return done(security::RejectLogin("tokens are not accepted without --oauth_jwks_url"));
  }
  std::string fingerprint = security::Hash(security::ScramMechanism::kSha256, token);
  KeySet keys = providers_->signing_keys().keys;
  const Cached* cached = cache_.Find(fingerprint);
  if (keys && cached != nullptr && cached->keys.lock() == keys &&
      !security::HasJwtExpired(*cached->identity, host_.clock.WallNow())) {
    return done(VerifiedLogin{cached->identity, /*is_cached=*/true});
  }
  Attempt attempt{address, std::make_shared<std::string>(std::move(token)), std::move(fingerprint),
                  std::move(done)};
  if (!keys) return RefreshKeys(std::move(attempt));
  Validate(std::move(attempt), std::move(keys));
}

void TokenVerifier::Validate(Attempt attempt, KeySet keys) {
  const std::string address = attempt.address;
  auto validate = [token = attempt.token, keys, settings = settings_, now = host_.clock.WallNow()] {
    return security::ValidateJwt(*token, *keys, *settings, now);
  };
  queue_.Run<security::Identity>(address, std::move(validate),
                                 [this, attempt = std::move(attempt), keys = std::move(keys)](
                                     Answer<security::Identity> identity) mutable {
                                   Conclude(std::move(attempt), keys, std::move(identity));
                                 });
}

void TokenVerifier::Conclude(Attempt attempt, const KeySet& keys,
                             Answer<security::Identity> identity) {
  if (identity) {
    auto shared = std::make_shared<const security::Identity>(std::move(*identity));
    cache_.Insert(attempt.fingerprint, {shared, keys});
    return attempt.done(VerifiedLogin{std::move(shared)});
  }
  if (identity.error().code != ErrorCode::kResourceNotFound) {
    return attempt.done(std::unexpected(identity.error()));
  }
  if (!attempt.has_refreshed_keys) return RefreshKeys(std::move(attempt));
  attempt.done(security::RejectLogin(identity.error().message));
}

void TokenVerifier::RefreshKeys(Attempt attempt) {
  if (awaiting_fetch_ == kAwaitingFetchMax) {
    return attempt.done(KeysUnavailable("too many logins are waiting for the issuer"));
  }
  ++awaiting_fetch_;
  attempt.has_refreshed_keys = true;
  AwaitFetch(std::move(attempt), providers_->RefreshSigningKeys(),
             host_.clock.Now() + kFetchWaitMax);
}

void TokenVerifier::AwaitFetch(Attempt attempt, uint64_t fetch, Instant deadline) {
  SigningKeys current = providers_->signing_keys();
  const Instant now = host_.clock.Now();
  if (current.fetches < fetch && now < deadline) {
    auto poll = [this, attempt = std::move(attempt), fetch, deadline]() mutable {
      AwaitFetch(std::move(attempt), fetch, deadline);
    };
    host_.strand.RunAt(now + kFetchPollInterval, lifetime_.Bind(std::move(poll)));
    return;
  }
  --awaiting_fetch_;
  if (current.fetches < fetch) return attempt.done(KeysUnavailable("the issuer does not respond"));
  if (!current.keys || !current.error.empty()) {
    return attempt.done(KeysUnavailable("the issuer's keys cannot be fetched: " + current.error));
  }
  Validate(std::move(attempt), std::move(current.keys));
}

}  // namespace weir::access
