// SPDX-License-Identifier: Apache-2.0
// An empty file that marks a log whose corrupt tail was truncated. It is created first, so that
// another crash cannot hide the loss.
#pragma once

#include <string>
#include <string_view>

#include "storage/log/files.h"

namespace weir::log {

inline constexpr std::string_view kCorruptTailName = "weir-corrupt-tail";

host::Task<Result<void>> MarkCorruptTail(host::Disk* disk, std::string folder);
host::Task<Result<void>> UnmarkCorruptTail(host::Disk* disk, std::string folder);

}  // namespace weir::log
