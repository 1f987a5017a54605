// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/memory_limit.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace weir::telemetry {
namespace {

// Version 1 of control groups says "no limit" with a number above this.
constexpr int64_t kUnlimited = int64_t{1} << 60;

// In a container the folders of the groups above its own are not there, and its own is the top.
int64_t LeastAlong(const std::string& mount, std::filesystem::path group, const char* file) {
  int64_t least = kUnlimited;
  for (;; group = group.parent_path()) {
    int64_t bytes = 0;
    if (std::ifstream(mount + (group / file).string()) >> bytes) least = std::min(least, bytes);
    if (!group.has_relative_path()) return least;
  }
}

}  // namespace

std::optional<int64_t> MemoryLimit(const std::string& root) {
  const std::string mount = root + "/sys/fs/cgroup";
  int64_t least = kUnlimited;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::string group = line.substr(std::min(line.find('/'), line.size()));
    if (line.starts_with("0::")) least = std::min(least, LeastAlong(mount, group, "memory.max"));
    if (line.contains(":memory:")) {
      least = std::min(least, LeastAlong(mount + "/memory", group, "memory.limit_in_bytes"));
    }
  }
  return least < kUnlimited ? std::optional(least) : std::nullopt;
}

}  // namespace weir::telemetry
