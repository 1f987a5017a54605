// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/control_groups.h"

#include <algorithm>
#include <fstream>

namespace weir::telemetry {

std::vector<std::filesystem::path> ControlGroups(const std::string& root,
                                                 const std::string& controller) {
  std::vector<std::filesystem::path> directories;
  std::ifstream groups(root + "/proc/self/cgroup");
  // A line is "0::/a/b" in version 2, and "3:cpu,cpuacct:/a/b" in version 1.
  for (std::string line; std::getline(groups, line);) {
    const size_t slash = std::min(line.find('/'), line.size());
    std::string controllers = line.substr(0, slash);
    std::ranges::replace(controllers, ':', ',');
    std::filesystem::path mount = root + "/sys/fs/cgroup";
    if (controllers.contains("," + controller + ",")) {
      mount /= controller;
    } else if (!line.starts_with("0::")) {
      continue;
    }
    for (std::filesystem::path group = line.substr(slash);; group = group.parent_path()) {
      directories.push_back(mount / group.relative_path());
      if (!group.has_relative_path()) break;
    }
  }
  return directories;
}

}  // namespace weir::telemetry
