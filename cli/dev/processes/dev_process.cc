// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_process.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <optional>
#include <sstream>
#include <thread>

#include "cli/dev/processes/dev_programs.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

std::string StatOf(int pid) {
  return input::ReadFile("/proc/" + std::to_string(pid) + "/stat", input::kState).value_or("");
}

// A process that has ended and that its parent has not yet asked about still has its pid.
bool IsZombie(const std::string& stat) {
  size_t end = stat.rfind(") ");
  return end != std::string::npos && stat.size() > end + 2 && stat[end + 2] == 'Z';
}

// Whatever they are called now. Nothing: the first cannot be looked at.
std::optional<bool> AreOne(const std::string& first, const std::string& second) {
  struct stat one{};
  struct stat other{};
  if (stat(first.c_str(), &one) != 0) return std::nullopt;
  return stat(second.c_str(), &other) == 0 && one.st_dev == other.st_dev &&
         one.st_ino == other.st_ino;
}

// Its working directory is the folder, renamed or not; one that an older `weir` started has at
// least its output there. Who runs as another user cannot be looked at, and is believed.
bool WorksInFolder(const DevProcess& process) {
  const std::string proc = "/proc/" + std::to_string(process.pid);
  const auto works_here = AreOne(proc + "/cwd", process.folder);
  return !works_here || *works_here || AreOne(proc + "/fd/1", process.log_path()).value_or(false);
}

sockaddr_in LoopbackAt(int port) {
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_port = htons(static_cast<uint16_t>(port));
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return at;
}

}  // namespace

Result<void> StartProcess(DevProcess& process) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addchdir_np(&files, process.folder.c_str());
  posix_spawn_file_actions_addopen(&files, 1, process.log.c_str(), O_WRONLY | O_CREAT | O_APPEND,
                                   0644);
  posix_spawn_file_actions_adddup2(&files, 1, 2);
  // The process outlives this command, and must not keep its caller's pipes or locks open.
  posix_spawn_file_actions_addclosefrom_np(&files, 3);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none;
  sigemptyset(&none);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
  std::vector<char*> words;
  for (const std::string& word : process.command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  pid_t pid = 0;
  int error =
      posix_spawn(&pid, words[0], &files, &attributes, words.data(), ServiceEnvironment().data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&attributes);
  if (error != 0) {
    return Fail(Error::Kind::kIo,
                "cannot start " + process.command.front() + ": " + std::strerror(error));
  }
  process.pid = pid;
  process.start_ticks = StartTicksOf(StatOf(pid));
  return {};
}

bool IsRunning(const DevProcess& process) {
  if (process.pid <= 0 || process.start_ticks == 0) return false;
  // Those that we started ourselves become zombies of ours.
  waitpid(process.pid, nullptr, WNOHANG);
  std::string stat = StatOf(process.pid);
  return StartTicksOf(stat) == process.start_ticks && !IsZombie(stat) && WorksInFolder(process);
}

bool SignalProcess(const DevProcess& process, int signal) {
  return IsRunning(process) && kill(process.pid, signal) == 0;
}

std::vector<std::string> EndProcesses(const std::vector<DevProcess>& processes, int seconds) {
  for (const DevProcess& process : processes) SignalProcess(process, SIGTERM);
  auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  auto any_running = [&] {
    for (const DevProcess& process : processes) {
      if (IsRunning(process)) return true;
    }
    return false;
  };
  while (any_running() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  std::vector<std::string> killed;
  for (const DevProcess& process : processes) {
    if (SignalProcess(process, SIGKILL)) killed.push_back(process.name);
  }
  return killed;
}

std::vector<int> OrphansOf(const std::string& folder) {
  namespace fs = std::filesystem;
  std::vector<int> pids;
  std::error_code ignored;
  const std::string deleted = fs::weakly_canonical(folder, ignored).string() + " (deleted)";
  for (const auto& entry : fs::directory_iterator("/proc", ignored)) {
    const int pid = std::atoi(entry.path().filename().c_str());
    if (pid <= 0 || fs::read_symlink(entry.path() / "cwd", ignored) != deleted) continue;
    std::istringstream command(
        input::ReadFile(entry.path() / "cmdline", input::kState).value_or(""));
    for (std::string word; std::getline(command, word, '\0');) {
      if (word.starts_with("--data=node-") || word.starts_with("--data=controller-"))
        pids.push_back(pid);
    }
  }
  return pids;
}

size_t KillOrphansOf(const std::string& folder) {
  std::vector<DevProcess> orphans;
  for (const int pid : OrphansOf(folder)) {
    orphans.push_back({.pid = pid,
                       .start_ticks = StartTicksOf(StatOf(pid)),
                       .folder = "/proc/" + std::to_string(pid) + "/cwd"});
    SignalProcess(orphans.back(), SIGKILL);
  }
  EndProcesses(orphans, /*seconds=*/10);
  return orphans.size();
}

Result<std::vector<int>> FreePorts(int count, const std::set<int>& reserved) {
  // Below the range that outgoing connections take theirs from.
  constexpr int kFirst = 20000;
  constexpr int kLast = 31999;
  std::vector<int> sockets;
  std::vector<int> ports;
  int port = kFirst + static_cast<int>(getpid() * 31 % (kLast - kFirst));
  // All are held until all are found, so that no port comes twice.
  for (int tries = 0; tries < 2000 && ports.size() < static_cast<size_t>(count); ++tries) {
    port = port == kLast ? kFirst : port + 1;
    if (reserved.contains(port)) continue;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) break;
    const sockaddr_in at = LoopbackAt(port);
    sockets.push_back(fd);
    if (bind(fd, reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0) ports.push_back(port);
  }
  for (int fd : sockets) close(fd);
  if (ports.size() < static_cast<size_t>(count)) {
    return Fail(Error::Kind::kIo, "not enough free ports on 127.0.0.1 from " +
                                      std::to_string(kFirst) + " to " + std::to_string(kLast));
  }
  return ports;
}

bool IsTaken(const std::string& endpoint) {
  const sockaddr_in at = LoopbackAt(std::atoi(endpoint.substr(endpoint.rfind(':') + 1).c_str()));
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  // As the processes themselves do: connections that have just ended take no port away.
  const int yes = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const bool is_taken = bind(fd, reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0;
  close(fd);
  return is_taken;
}

std::string Tail(const std::string& path, int lines) {
  constexpr size_t kTailBytes = 1 << 20;
  std::istringstream in(input::ReadLastLines(path, kTailBytes).value_or(""));
  std::deque<std::string> last;
  for (std::string line; std::getline(in, line);) {
    last.push_back(line);
    if (last.size() > static_cast<size_t>(lines)) last.pop_front();
  }
  std::string text;
  for (const std::string& line : last) text += "  " + line + "\n";
  return text;
}

}  // namespace weir::cli
