// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/password_verifier.h"

#include <memory>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::access {

using security::ScramMechanism;

std::string NewNonce(host::Random& random) { return EncodeBase64Url(random.NextBytes(24)); }

void PasswordVerifier::Verify(const std::string& address, security::PasswordLogin login,
                              Verified done) {
  const std::string user = login.user;
  Verified recorded = [this, address, user,
                       done = std::move(done)](Answer<VerifiedLogin> verified) mutable {
    throttle_.Record(address, user, verified);
    done(std::move(verified));
  };
  throttle_.Await(address, user,
                  [this, address, login = std::move(login),
                   recorded = std::move(recorded)](Answer<void> turn) mutable {
                    if (!turn) return recorded(std::unexpected(turn.error()));
                    Check(address, std::move(login), std::move(recorded));
                  });
}

void PasswordVerifier::Check(const std::string& address, security::PasswordLogin login,
                             Verified done) {
  const std::string fingerprint = FingerprintOf(login);
  const std::string user = std::move(login.user);
  if (const auto match = Recall(user, fingerprint)) {
    return done(Conclude(user, fingerprint, *match));
  }
  // With decoys for what is missing, every failure costs the same work.
  security::User candidates;
  for (const ScramMechanism mechanism : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
    candidates.credentials[mechanism] = accounts_.CredentialOf(user, mechanism);
  }
  queue_.Run<Match>(
      address,
      [password = std::move(login.password), candidates] { return Derive(password, candidates); },
      [this, user, fingerprint, done = std::move(done)](Answer<Match> match) mutable {
        if (!match) return done(std::unexpected(match.error()));
        done(Conclude(user, fingerprint, *match));
      },
      // A client that begins with many calls at once costs one derivation.
      [this, user, fingerprint] { return Recall(user, fingerprint); });
}

PasswordVerifier::Match PasswordVerifier::Derive(const std::string& password,
                                                 const security::User& candidates) {
  Match mismatch;
  for (const auto& [mechanism, credential] : candidates.credentials) {
    const security::ScramKeys keys = security::KeysOf(
        mechanism,
        security::SaltPassword(mechanism, password, credential.salt, credential.iterations));
    if (security::HasStoredKey(credential, keys.stored_key)) return {mechanism, keys.stored_key};
    // The operator is told of a wrong password, not of a mechanism that the user lacks.
    if (!credential.keys.stored_key.empty()) mismatch.mechanism = mechanism;
  }
  return mismatch;
}

std::string PasswordVerifier::FingerprintOf(const security::PasswordLogin& login) {
  if (fingerprint_key_.empty()) fingerprint_key_ = NewNonce(random_);
  return security::Hmac(ScramMechanism::kSha256, fingerprint_key_, login.password) + login.user;
}

std::optional<PasswordVerifier::Match> PasswordVerifier::Recall(const std::string& user,
                                                                const std::string& fingerprint) {
  const Match* match = cache_.Find(fingerprint);
  if (match == nullptr || !accounts_.HasKey(user, match->mechanism, match->stored_key)) {
    return std::nullopt;
  }
  return *match;
}

// Against the current metadata: the user may have changed while the job waited.
Answer<VerifiedLogin> PasswordVerifier::Conclude(const std::string& user,
                                                 const std::string& fingerprint,
                                                 const Match& match) {
  auto identity = accounts_.UserWithKey(user, match.mechanism, match.stored_key);
  if (!identity) return std::unexpected(identity.error());
  if (!match.is_cached) cache_.Insert(fingerprint, {match.mechanism, match.stored_key, true});
  return VerifiedLogin{std::make_shared<security::Identity>(std::move(*identity)), match.is_cached};
}

}  // namespace weir::access
