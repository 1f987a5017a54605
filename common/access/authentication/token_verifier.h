// SPDX-License-Identifier: Apache-2.0
// Checks a JSON Web Token against the issuer's keys. A token whose key is unknown waits for one
// more fetch of them. A success is cached until the token expires or the keys change. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "common/access/authentication/identity_providers.h"
#include "common/access/authentication/login_cache.h"
#include "common/access/authentication/login_queue.h"
#include "common/access/authentication/verified_login.h"
#include "common/host/host.h"
#include "common/security/settings.h"

namespace weir::access {

class TokenVerifier {
 public:
  // `providers` may be null; it and `queue` outlive this.
  TokenVerifier(host::Host host, const security::OAuthSettings& settings,
                IdentityProviders* providers, LoginQueue& queue);

  void Verify(const std::string& address, std::string token, Verified done);

 private:
  struct Attempt {
    std::string address;
    std::shared_ptr<const std::string> token;
    std::string fingerprint;
    Verified done;
    bool has_refreshed_keys = false;
  };
  struct Cached {
    std::shared_ptr<const security::Identity> identity;
    std::weak_ptr<const security::JsonWebKeySet> keys;
  };
  using KeySet = std::shared_ptr<const security::JsonWebKeySet>;

  void Validate(Attempt attempt, KeySet keys);
  void Conclude(Attempt attempt, const KeySet& keys, Answer<security::Identity> identity);
  void RefreshKeys(Attempt attempt);
  void AwaitFetch(Attempt attempt, uint64_t fetch, Instant deadline);

  host::Host host_;
  // Shared with jobs, which may outlive this.
  const std::shared_ptr<const security::OAuthSettings> settings_;
  IdentityProviders* const providers_;
  LoginQueue& queue_;
  LoginCache<Cached> cache_;
  size_t awaiting_fetch_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::access
