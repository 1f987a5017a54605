// SPDX-License-Identifier: Apache-2.0
// Keeps peers from flooding the log, and a frequent failure from hiding a rare one: each cause is
// logged once in ten seconds, and a limited number of causes. Not thread-safe.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "common/base/time.h"

namespace weir::host {

class RecentCauses {
 public:
  // Whether to log it.
  [[nodiscard]] bool Add(const std::string& cause, Instant now) {
    std::erase_if(logged_at_, [now](const auto& each) { return now - each.second > kRepeatAfter; });
    return logged_at_.size() < kCausesMax && logged_at_.try_emplace(cause, now).second;
  }

 private:
  static constexpr Duration kRepeatAfter = std::chrono::seconds(10);
  static constexpr size_t kCausesMax = 32;

  std::map<std::string, Instant> logged_at_;
};

}  // namespace weir::host
