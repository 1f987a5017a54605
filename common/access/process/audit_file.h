// SPDX-License-Identifier: Apache-2.0
// Appends audit lines to a file, off the strand. The file is opened for each write, so it can be
// rotated by renaming it. One strand.
#pragma once

#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/posix/io_threads.h"

namespace weir::access {

// Blocks until the lines are synced. With no lines it only checks that the file can be written.
// `path` may be "stderr".
Result<void> AppendLines(const std::string& path, const std::vector<std::string>& lines);

class AuditFile {
 public:
  AuditFile(host::Strand& strand, std::string path);

  void Append(std::vector<std::string> lines, Callback<void(Result<void>)> done);
  // Blocks until the earlier appends and these lines are written.
  void Close(const std::vector<std::string>& lines);

 private:
  const std::string path_;
  host::IoThreads thread_;
};

}  // namespace weir::access
