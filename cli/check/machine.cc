// SPDX-License-Identifier: Apache-2.0
#include "cli/check/machine.h"

#include <netdb.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/timex.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "common/host/posix/system_clock.h"
#include "common/telemetry/memory_limit.h"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

// False: errno says why.
bool Measure(int fd, Machine::Folder& folder) {
  struct stat file{};
  struct statfs disk{};
  if (fstat(fd, &file) != 0 || fstatfs(fd, &disk) != 0) return false;
  folder.device = file.st_dev;
  folder.file_system = disk.f_type;
  folder.free_bytes = static_cast<int64_t>(disk.f_bavail) * disk.f_frsize;
  folder.total_bytes = static_cast<int64_t>(disk.f_blocks) * disk.f_frsize;
  const std::string page(4096, 'w');
  host::SystemClock clock;
  std::array<Duration, 15> times{};
  for (Duration& time : times) {
    const Instant began = clock.Now();
    if (write(fd, page.data(), page.size()) < 0 || fdatasync(fd) != 0) return false;
    time = clock.Now() - began;
  }
  std::ranges::sort(times);
  folder.sync = times[times.size() / 2];
  return true;
}

Machine::Folder ExamineFolder(const std::string& path) {
  std::error_code ignored;
  fs::path there = fs::absolute(path, ignored);
  while (there.has_relative_path() && !fs::exists(fs::symlink_status(there, ignored)))
    there = there.parent_path();
  Machine::Folder folder{.path = path};
  std::string name = there / ".weir-check-XXXXXX";
  const int fd = mkstemp(name.data());
  if (fd < 0 || unlink(name.c_str()) != 0 || !Measure(fd, folder))
    folder.failure = std::strerror(errno);
  if (fd >= 0) close(fd);
  return folder;
}

// The socket is added to `held`, so that a port which is named twice is found.
std::string WhyNotAt(const std::string& endpoint, std::vector<int>& held) {
  const size_t colon = endpoint.rfind(':');
  std::string host = endpoint.substr(0, colon);
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  const addrinfo hints{.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.empty() ? nullptr : host.c_str(),
                                endpoint.substr(colon + 1).c_str(), &hints, &found);
  if (error != 0) return gai_strerror(error);
  const int fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int yes = 1;
  const bool listens = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
                       bind(fd, found->ai_addr, found->ai_addrlen) == 0 && listen(fd, 0) == 0;
  std::string failure = listens ? "" : std::strerror(errno);
  freeaddrinfo(found);
  if (fd >= 0) held.push_back(fd);
  return failure;
}

}  // namespace

Machine ExamineMachine(const std::vector<std::string>& folders,
                       const std::vector<std::string>& endpoints) {
  Machine machine{.now = host::SystemClock().WallNow()};
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) machine.open_files = limit.rlim_max;
  if (getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) {
    machine.file_bytes_max = static_cast<int64_t>(limit.rlim_cur);
    std::signal(SIGXFSZ, SIG_IGN);
  }
  machine.memory_bytes = std::min(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE),
                                  telemetry::MemoryLimit().value_or(INT64_MAX));
  // Without a mode it only reads.
  timex clock{};
  if (const int state = adjtimex(&clock); state >= 0)
    machine.is_clock_synchronized = state != TIME_ERROR;
  for (const std::string& path : folders) machine.folders.push_back(ExamineFolder(path));
  std::vector<int> held;
  for (const std::string& endpoint : endpoints)
    machine.ports.push_back({endpoint, WhyNotAt(endpoint, held)});
  for (int fd : held) close(fd);
  return machine;
}

}  // namespace weir::cli
