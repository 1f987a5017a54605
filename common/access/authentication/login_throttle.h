// SPDX-License-Identifier: Apache-2.0
// Slows down the guessing of one user's password from one address. It delays logins and never locks
// a user out, because a misconfigured client may share its address with a working one. One strand.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "common/access/authentication/login_cache.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/host/host.h"

namespace weir::access {

class LoginThrottle {
 public:
  static constexpr int kFreeFailures = 5;
  static constexpr Duration kDelayMin = std::chrono::milliseconds(250);
  static constexpr Duration kDelayMax = std::chrono::seconds(4);
  static constexpr Duration kForgetAfter = std::chrono::minutes(15);
  // Of one user and address.
  static constexpr int kDelayedMax = 4;

  explicit LoginThrottle(host::Host host) : host_(host) {}

  // `turn` comes when the password may be checked, which is within the call unless logins have
  // failed. The delay comes before the check, so that its length tells nothing. The error is
  // BROKER_NOT_AVAILABLE.
  void Await(const std::string& address, const std::string& user,
             Callback<void(Answer<void>)> turn);

  template <class T>
  void Record(const std::string& address, const std::string& user, const Answer<T>& login) {
    if (login) return Forget(address, user);
    if (login.error().code == ErrorCode::kSaslAuthenticationFailed) CountFailure(address, user);
  }

 private:
  struct Failures {
    int count = 0;
    Instant last;
  };

  int FailuresOf(const std::string& key);
  void Forget(const std::string& address, const std::string& user);
  void CountFailure(const std::string& address, const std::string& user);

  host::Host host_;
  LoginCache<Failures> failures_;
  // Invariant: no count is 0.
  std::map<std::string, int> delayed_;
  Lifetime lifetime_;
};

}  // namespace weir::access
