// SPDX-License-Identifier: Apache-2.0
#include "cli/quorum/folder_program.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "cli/command/cluster.h"

namespace weir::cli {
namespace {

// Beside this program, or where the build puts it.
Result<std::string> FindProgram() {
  std::error_code ignored;
  std::filesystem::path here =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  std::filesystem::path beside = here / "weir-inspect";
  std::filesystem::path built = here.parent_path() / "controller" / "inspect" / "inspect";
  for (const auto& place : {beside, built}) {
    if (access(place.c_str(), X_OK) == 0) return place.string();
  }
  return Fail(Error::Kind::kNotFound,
              "there is no program " + beside.string() + "; it comes with the controller");
}

}  // namespace

int BecomeFolderProgram(std::vector<std::string> words) {
  auto program = FindProgram();
  if (!program) return Complain(program.error().message, kFailed);
  words.insert(words.begin(), *program);
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execv(program->c_str(), arguments.data());
  return Complain("cannot run " + *program + ": " + std::strerror(errno), kFailed);
}

}  // namespace weir::cli
