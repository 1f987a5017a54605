// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/cpu_limit.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>

#include "common/telemetry/control_groups.h"

namespace weir::telemetry {
namespace {

// A group without a quota has "max" in version 2, and -1 in version 1.
std::optional<size_t> CoresOf(const std::filesystem::path& group) {
  int64_t quota = 0;
  int64_t period = 0;
  if (!(std::ifstream(group / "cpu.max") >> quota >> period)) {
    std::ifstream(group / "cpu.cfs_quota_us") >> quota;
    std::ifstream(group / "cpu.cfs_period_us") >> period;
  }
  if (quota <= 0 || period <= 0) return std::nullopt;
  return ((quota - 1) / period) + 1;
}

}  // namespace

std::optional<size_t> CpuLimit(const std::string& root) {
  std::optional<size_t> lowest;
  for (const std::filesystem::path& group : ControlGroups(root, "cpu")) {
    if (const auto cores = CoresOf(group)) lowest = std::min(*cores, lowest.value_or(*cores));
  }
  return lowest;
}

}  // namespace weir::telemetry
