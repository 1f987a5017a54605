// SPDX-License-Identifier: Apache-2.0
// Checks a clear password (PLAIN, HTTP Basic) against a user's SCRAM keys. A success is cached as
// the key that it matched, so it holds exactly as long as the user has that key. One strand.
#pragma once

#include <optional>
#include <string>

#include "common/access/authentication/login_cache.h"
#include "common/access/authentication/login_queue.h"
#include "common/access/authentication/login_throttle.h"
#include "common/access/authentication/verified_login.h"
#include "common/host/random.h"
#include "common/security/sasl/accounts.h"
#include "common/security/sasl/messages.h"

namespace weir::access {

// 192 random bits, printable and without commas.
std::string NewNonce(host::Random& random);

class PasswordVerifier {
 public:
  // All four outlive it.
  PasswordVerifier(const security::Accounts& accounts, LoginQueue& queue, LoginThrottle& throttle,
                   host::Random& random)
      : accounts_(accounts), queue_(queue), throttle_(throttle), random_(random) {}

  void Verify(const std::string& address, security::PasswordLogin login, Verified done);

 private:
  struct Match {
    security::ScramMechanism mechanism = security::ScramMechanism::kSha256;
    // Empty if the password is wrong.
    std::string stored_key;
    bool is_cached = false;
  };

  void Check(const std::string& address, security::PasswordLogin login, Verified done);
  static Match Derive(const std::string& password, const security::User& candidates);
  std::string FingerprintOf(const security::PasswordLogin& login);
  std::optional<Match> Recall(const std::string& user, const std::string& fingerprint);
  Answer<VerifiedLogin> Conclude(const std::string& user, const std::string& fingerprint,
                                 const Match& match);

  const security::Accounts& accounts_;
  LoginQueue& queue_;
  LoginThrottle& throttle_;
  host::Random& random_;
  // Keys the fingerprints, so that the cache holds no password.
  std::string fingerprint_key_;
  LoginCache<Match> cache_;
};

}  // namespace weir::access
