// SPDX-License-Identifier: Apache-2.0
// The CPU time that this process's container or systemd unit allows it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace weir::telemetry {

// The lowest quota of its control groups, in cores and rounded up; nothing if none sets a quota.
// `root` is the directory that holds /proc and /sys.
std::optional<size_t> CpuLimit(const std::string& root = "");

}  // namespace weir::telemetry
