// SPDX-License-Identifier: Apache-2.0
// Flags that name files and directories. A missing directory is usually created, so a path that was
// probably not meant as written is corrected or refused first. A path that exists is always used as
// written: it may hold data. Looks at the file system and at $HOME, and changes nothing.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::flags {

// Unquoted, and with a leading ~ expanded. An empty path stays empty.
Result<std::string> PathIn(const std::string& written);

struct DataDirectories {
  std::vector<std::string> paths;
  // One for each path that exists under a name that looks like a mistake.
  std::vector<std::string> warnings;
};

// The directories in a storage node's --data.
Result<DataDirectories> DataDirectoriesIn(const std::string& written);
// The same for a controller, which has one.
Result<DataDirectories> SingleDataDirectoryIn(const std::string& written);

}  // namespace weir::flags
