// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/failure_log.h"

#include <glog/logging.h>

#include <mutex>

#include "common/host/posix/system_clock.h"
#include "common/host/recent_causes.h"

namespace weir::host {

void LogConnectionFailure(const std::string& connection, const std::string& cause) {
  static std::mutex mutex;
  static RecentCauses causes;
  {
    const std::lock_guard lock(mutex);
    if (!causes.Add(cause, SystemClock().Now())) return;
  }
  LOG(WARNING) << "the connection " << connection << " is closed: " << cause;
}

}  // namespace weir::host
