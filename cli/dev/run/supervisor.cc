// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/run/supervisor.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iostream>

#include "cli/command/cluster.h"
#include "cli/dev/processes/dev_programs.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

bool AwaitExit(int pid, std::chrono::seconds grace) {
  sigset_t exits;
  sigemptyset(&exits);
  sigaddset(&exits, SIGCHLD);
  const timespec timeout{.tv_sec = grace.count(), .tv_nsec = 0};
  while (waitpid(pid, nullptr, WNOHANG) == 0) {
    if (sigtimedwait(&exits, nullptr, &timeout) < 0 && errno != EINTR) return false;
  }
  return true;
}

}  // namespace

Supervisor::Supervisor() {
  sigemptyset(&signals_);
  for (const int each : {SIGTERM, SIGINT, SIGCHLD}) sigaddset(&signals_, each);
  // Under nohup a hangup stays ignored.
  if (signal(SIGHUP, SIG_IGN) != SIG_IGN) sigaddset(&signals_, SIGHUP);
  signal(SIGCHLD, SIG_DFL);
  // A test may close the pipe once it has read that the cluster is ready.
  signal(SIGPIPE, SIG_IGN);
  sigprocmask(SIG_BLOCK, &signals_, nullptr);
}

int Supervisor::Fork(const std::string& name, const std::function<int()>& run) {
  std::cout.flush();
  const int parent = getpid();
  const int pid = fork();
  if (pid < 0) std::_Exit(Complain("cannot start " + name + ": " + std::strerror(errno)));
  if (pid > 0) return children_.emplace_back(pid, name).pid;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) std::_Exit(kFailed);
  // Ctrl-C must reach only the parent, which stops the node before its controller.
  setsid();
  sigprocmask(SIG_UNBLOCK, &signals_, nullptr);
  dup2(STDERR_FILENO, STDOUT_FILENO);
  const int code = run();
  std::cout.flush();
  std::_Exit(code);
}

void Supervisor::Start(DevProcess& service, const std::vector<std::string>& command) {
  service.pid = Fork(service.name, [&] {
    std::vector<char*> words;
    for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(nullptr);
    if (chdir(service.folder.c_str()) == 0)
      execve(words[0], words.data(), ServiceEnvironment().data());
    return Complain("cannot start " + command.front() + ": " + std::strerror(errno));
  });
  const auto status =
      input::ReadFile("/proc/" + std::to_string(service.pid) + "/stat", input::kState);
  service.start_ticks = StartTicksOf(status.value_or(""));
}

std::optional<int> Supervisor::RunStep(const std::function<int()>& step) {
  return Await(Fork("the setup", step));
}

std::optional<int> Supervisor::Await(int step_pid) {
  while (true) {
    int status = 0;
    // As the first process of a container, it also inherits other children.
    const int pid = waitpid(-1, &status, WNOHANG);
    if (pid <= 0) {
      const int received = sigwaitinfo(&signals_, nullptr);
      if (received > 0 && received != SIGCHLD) return kOk;
    }
    const auto child = std::ranges::find(children_, pid, &Child::pid);
    if (child == children_.end()) continue;
    const std::string name = child->name;
    children_.erase(child);
    if (!WIFEXITED(status)) return Complain(name + " has ended: " + strsignal(WTERMSIG(status)));
    const int code = WEXITSTATUS(status);
    if (pid == step_pid) return code == kOk ? std::nullopt : std::optional(code);
    return Complain(name + " has exited with code " + std::to_string(code) + "; its log is above",
                    code == kOk ? kOk : kFailed);
  }
}

void Supervisor::Stop(std::chrono::seconds grace, size_t kept) {
  for (; children_.size() > kept; children_.pop_back()) {
    const Child& child = children_.back();
    if (grace.count() > 0 && kill(child.pid, SIGTERM) == 0 && AwaitExit(child.pid, grace)) continue;
    kill(child.pid, SIGKILL);
    waitpid(child.pid, nullptr, 0);
  }
}

}  // namespace weir::cli
