// SPDX-License-Identifier: Apache-2.0
#include "cli/setup/bootstrap.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>

#include "common/base/concat.h"
#include "common/base/return_if_error.h"
#include "common/input/bounded_read.h"

namespace weir::setup {
namespace {

// With `output_file`, standard output goes there.
Result<void> RunWeir(std::vector<std::string> words, const std::string& output_file = "") {
  words.insert(words.begin(), "weir");
  std::vector<char*> arguments(words.size() + 1, nullptr);
  for (size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  if (!output_file.empty()) {
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, output_file.c_str(),
                                     O_WRONLY | O_CREAT | O_TRUNC, 0600);
  }
  pid_t child = 0;
  const int error = posix_spawnp(&child, "weir", &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0) {
    return Fail(Error::Kind::kIo, "weir is not on the PATH, or --state_file cannot be written");
  }
  int status = 0;
  if (waitpid(child, &status, 0) == child && status == 0) return {};
  return Fail(Error::Kind::kUnavailable, Concat("weir ", words[1], " ", words[2], " failed"));
}

// The state file holds the output of `weir cluster init`.
bool HasBootstrapped(const std::string& state_file) {
  const std::string text = input::ReadFile(state_file, input::kState).value_or("");
  const auto output = nlohmann::json::parse(text, nullptr, false);
  return output.contains("founded") && output["founded"] != 0;
}

}  // namespace

Result<void> Bootstrap(const BootstrapRequest& request) {
  if (!HasBootstrapped(request.state_file)) {
    std::vector<std::string> init = {"cluster", "init", "--format", "json"};
    init.insert(init.end(), request.options.begin(), request.options.end());
    RETURN_IF_ERROR(RunWeir(init, request.state_file));
  }
  if (!HasBootstrapped(request.state_file)) {
    std::cout << "The cluster exists already, so its users and ACLs stay as they are.\n";
    return {};
  }
  RETURN_IF_ERROR(RunWeir({"user", "create", "admin", "--if-not-exists", "--new-password-file",
                           request.password_file}));
  return RunWeir({"acl", "allow", "prometheus", "describe", "cluster"});
}

}  // namespace weir::setup
