// SPDX-License-Identifier: Apache-2.0
// The memory that this process's container or unit allows it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace weir::telemetry {

// The least of its control groups, in bytes; nothing where none sets a limit. `root`: under which
// /proc and /sys lie.
std::optional<int64_t> MemoryLimit(const std::string& root = "");

}  // namespace weir::telemetry
