// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/failure_log.h"

#include <glog/logging.h>

#include <chrono>
#include <map>
#include <mutex>

#include "common/host/posix/system_clock.h"

namespace weir::host {
namespace {

constexpr Duration kRepeatAfter = std::chrono::seconds(10);
constexpr size_t kCausesMax = 32;

}  // namespace

void LogConnectionFailure(const std::string& connection, const std::string& cause) {
  static std::mutex mutex;
  static std::map<std::string, Instant> logged_at;
  const Instant now = SystemClock().Now();
  {
    const std::lock_guard lock(mutex);
    std::erase_if(logged_at, [now](const auto& each) { return now - each.second > kRepeatAfter; });
    if (logged_at.size() >= kCausesMax || !logged_at.try_emplace(cause, now).second) return;
  }
  LOG(WARNING) << "the connection " << connection << " is closed: " << cause;
}

}  // namespace weir::host
