// SPDX-License-Identifier: Apache-2.0
// Finds the control groups that may limit this process.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace weir::telemetry {

// The directories of the process's own group and of all groups above it, in version 2 and in the
// version 1 hierarchy of `controller`. In a container only the top one exists, and it is the
// container's own. `root` is the directory that holds /proc and /sys.
std::vector<std::filesystem::path> ControlGroups(const std::string& root,
                                                 const std::string& controller);

}  // namespace weir::telemetry
