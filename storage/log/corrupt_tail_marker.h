// SPDX-License-Identifier: Apache-2.0
// An empty file that marks a log whose corrupt tail was truncated. It is created first, so that
// another crash cannot hide the loss.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/log/files.h"
#include "storage/log/truncated_tail.h"

namespace weir::log {

inline constexpr std::string_view kCorruptTailName = "weir-corrupt-tail";

// Classifies what `file` has in [from, to), and marks the log's `folder` if that is corrupt.
host::Task<Result<TruncatedTail>> MarkTailIfCorrupt(host::Disk* disk, std::string folder,
                                                    FilePointer file, uint64_t from, uint64_t to);
host::Task<Result<void>> UnmarkCorruptTail(host::Disk* disk, std::string folder);

}  // namespace weir::log
