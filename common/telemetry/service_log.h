// SPDX-License-Identifier: Apache-2.0
// A service's log beyond glog's own: JSON lines, a level that changes while it runs, and the last
// lines in memory. From any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/telemetry/sheet.h"

namespace weir::telemetry {

struct ServiceLogConfig {
  // Where log files go; empty: the standard error.
  std::string folder;
  // "text" or "json".
  std::string format;
  std::string level;
};

// In place of StartLog, on the same terms.
Result<void> StartServiceLog(const char* program, const ServiceLogConfig& config);

// "debug", "info", "warning" or "error".
Result<void> SetLogLevel(std::string_view level);
std::string_view LogLevel();

// As JSON, the oldest first.
std::vector<std::string> LastLogLines();

void PutLogCounts(Sheet& sheet);

// Without its end of line. A message that ends in " request_id=ID" has that as a member.
std::string JsonLine(WallTime at, std::string_view level, const std::string& source,
                     std::string_view message);

}  // namespace weir::telemetry
