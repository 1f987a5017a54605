// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace weir::cli {

Result<void> CreateDevFolder(const std::string& folder) {
  const std::filesystem::path path(folder);
  std::error_code error;
  create_directories(path, error);
  if (error) return Fail(Error::Kind::kIo, "cannot create " + folder + ": " + error.message());
  if (path.filename() == kDevFolder || is_empty(path, error))
    std::ofstream(path / ".gitignore") << "*\n";
  return {};
}

// Another user's dev.json could name any address, and any program to restart.
std::string NearestDevFolder() {
  std::error_code ignored;
  if (std::filesystem::exists(kDevFolder, ignored)) return kDevFolder;
  for (auto at = std::filesystem::current_path(ignored); at.has_relative_path();) {
    at = at.parent_path();
    struct stat file{};
    if (stat((at / kDevFolder / "dev.json").c_str(), &file) == 0 && file.st_uid == geteuid())
      return at / kDevFolder;
  }
  return kDevFolder;
}

}  // namespace weir::cli
