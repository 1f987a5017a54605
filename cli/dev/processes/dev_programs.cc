// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_programs.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <sstream>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> PlacesOf(const std::string& name, const fs::path& folder) {
  const std::string installed = "weir-" + name;
  if (!folder.empty()) return {folder / installed, folder / name, folder / name / name};
  std::error_code ignored;
  const fs::path here = fs::read_symlink("/proc/self/exe", ignored).parent_path();
  std::vector<fs::path> places = {here / installed, here / name, here.parent_path() / name / name};
  const char* path = std::getenv("PATH");
  std::istringstream rest(path == nullptr ? "" : path);
  for (std::string each; std::getline(rest, each, ':');)
    places.push_back(fs::path(each) / installed);
  return places;
}

std::string OutputOf(std::string program, std::string flag) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return "";
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (int fd : {STDOUT_FILENO, STDERR_FILENO})
    posix_spawn_file_actions_adddup2(&files, ends[1], fd);
  const std::array<char*, 3> words = {program.data(), flag.data(), nullptr};
  pid_t pid = 0;
  const int error =
      posix_spawn(&pid, words[0], &files, nullptr, words.data(), ServiceEnvironment().data());
  posix_spawn_file_actions_destroy(&files);
  close(ends[1]);
  std::string output;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = read(ends[0], buffer.data(), buffer.size())) > 0;) {
    output.append(buffer.data(), static_cast<size_t>(size));
  }
  close(ends[0]);
  if (error == 0) waitpid(pid, nullptr, 0);
  return output;
}

}  // namespace

Result<std::string> FindService(const std::string& name, const std::string& folder) {
  const std::vector<fs::path> places = PlacesOf(name, folder);
  for (const fs::path& place : places) {
    std::error_code ignored;
    if (fs::is_regular_file(place, ignored) && access(place.c_str(), X_OK) == 0) {
      return fs::absolute(place).lexically_normal().string();
    }
  }
  return Fail(Error::Kind::kNotFound, "there is no program '" + name + "' at " +
                                          places[0].string() + " or " + places[2].string() +
                                          "; install weir-" + name +
                                          ", or give its directory with --bin");
}

std::vector<std::string> FlagsOf(const std::string& program) {
  std::istringstream names(OutputOf(program, "--print_flags=names"));
  return {std::istream_iterator<std::string>(names), {}};
}

std::vector<char*> ServiceEnvironment() {
  std::vector<char*> kept;
  for (char** each = environ; *each != nullptr; ++each) {
    if (!std::string_view(*each).starts_with("WEIR_")) kept.push_back(*each);
  }
  kept.push_back(nullptr);
  return kept;
}

}  // namespace weir::cli
