// SPDX-License-Identifier: Apache-2.0
// The small text files of a data directory. The first line, "crc32c=" and eight hex digits, covers
// the file's name and all that follows, so a file that is cut short or misdirected fails it too.
//
// A file without that line, as earlier versions wrote it, is returned as it is. So a parser must
// refuse a text whose first line is not its own: that may be a corrupt checksum line.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"

namespace weir::identity {

// What the file at `path` contains when it holds `text`.
std::string WithChecksum(std::string_view path, std::string_view text);

// Returns the text. kNotFound if there is no file, and kCorrupt if the checksum does not match.
host::Task<Result<std::string>> ReadChecksummedFile(host::Disk* disk, std::string path);
// After a crash the file has the old text or the new one.
host::Task<Result<void>> ReplaceChecksummedFile(host::Disk* disk, std::string path,
                                                std::string text);
// Rewrites a file that exists and has no checksum line.
host::Task<Result<void>> AddMissingChecksum(host::Disk* disk, std::string path);

}  // namespace weir::identity
