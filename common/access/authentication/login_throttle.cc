// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/login_throttle.h"

#include <algorithm>
#include <utility>

#include "common/base/excerpt.h"

namespace weir::access {
namespace {

// No user has a longer name.
constexpr size_t kThrottledNameBytesMax = 255;
constexpr int kDoublingsMax = 8;

std::string ThrottleKeyOf(const std::string& address, const std::string& user) {
  return address + ' ' + Excerpt(user, kThrottledNameBytesMax);
}

}  // namespace

void LoginThrottle::Await(const std::string& address, const std::string& user,
                          Callback<void(Answer<void>)> turn) {
  std::string key = ThrottleKeyOf(address, user);
  const int excess = FailuresOf(key) - kFreeFailures;
  if (excess < 0) return turn({});
  int& delayed = delayed_[key];
  if (delayed == kDelayedMax) {
    return turn(Refuse(ErrorCode::kBrokerNotAvailable,
                       "too many logins of this user from this address have failed"));
  }
  ++delayed;
  const Duration delay = std::min(kDelayMax, kDelayMin * (1 << std::min(excess, kDoublingsMax)));
  host_.strand.RunAt(host_.clock.Now() + delay,
                     lifetime_.Bind([this, key = std::move(key), turn = std::move(turn)]() mutable {
                       if (--delayed_.at(key) == 0) delayed_.erase(key);
                       turn({});
                     }));
}

int LoginThrottle::FailuresOf(const std::string& key) {
  const Failures* failures = failures_.Find(key);
  return failures != nullptr && host_.clock.Now() < failures->last + kForgetAfter ? failures->count
                                                                                  : 0;
}

void LoginThrottle::Forget(const std::string& address, const std::string& user) {
  const std::string key = ThrottleKeyOf(address, user);
  if (FailuresOf(key) > 0) failures_.Insert(key, {});
}

void LoginThrottle::CountFailure(const std::string& address, const std::string& user) {
  const std::string key = ThrottleKeyOf(address, user);
  const int count = std::min(FailuresOf(key) + 1, kFreeFailures + kDoublingsMax);
  failures_.Insert(key, {count, host_.clock.Now()});
}

}  // namespace weir::access
