// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/memory_limit.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "common/telemetry/control_groups.h"

namespace weir::telemetry {
namespace {

// Version 1 of control groups says "no limit" with a number above this.
constexpr int64_t kUnlimited = int64_t{1} << 60;

}  // namespace

std::optional<int64_t> MemoryLimit(const std::string& root) {
  int64_t least = kUnlimited;
  for (const std::filesystem::path& group : ControlGroups(root, "memory")) {
    // Above memory.high the kernel stalls the process instead of killing it.
    for (const char* file : {"memory.max", "memory.high", "memory.limit_in_bytes"}) {
      int64_t bytes = 0;
      if (std::ifstream(group / file) >> bytes) least = std::min(least, bytes);
    }
  }
  return least < kUnlimited ? std::optional(least) : std::nullopt;
}

}  // namespace weir::telemetry
