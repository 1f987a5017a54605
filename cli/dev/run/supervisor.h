// SPDX-License-Identifier: Apache-2.0
// Child processes that never outlive this one. They write to its standard error. It takes over the
// termination signals, and needs a process without other threads.
#pragma once

#include <chrono>
#include <csignal>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/dev/processes/dev_state.h"

namespace weir::cli {

class Supervisor {
 public:
  Supervisor();

  // Sets the pid and the start time of `service`, whose own command line is not used.
  void Start(DevProcess& service, const std::vector<std::string>& command);

  // Runs `step` in a child, so that a signal can interrupt it. Returns nothing if it returns 0, and
  // otherwise the code to exit with.
  std::optional<int> RunStep(const std::function<int()>& step);

  // Waits for a termination signal or the exit of a service, and returns the code to exit with.
  int Wait() { return Await(0).value_or(0); }

  // Ends the children, the youngest first, until `kept` are left. Each is killed after `grace`.
  void Stop(std::chrono::seconds grace, size_t kept = 0);

 private:
  struct Child {
    int pid = 0;
    std::string name;
  };

  int Fork(const std::string& name, const std::function<int()>& run);
  std::optional<int> Await(int step_pid);

  sigset_t signals_{};
  std::vector<Child> children_;
};

}  // namespace weir::cli
