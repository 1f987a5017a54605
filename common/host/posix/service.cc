// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/service.h"
#include "common/host/posix/direct_io/io_buffer.h"

#include <glog/logging.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <ranges>
#include <thread>
#include <utility>

namespace weir::host {

int Complain(const std::string& program, const Error& error) {
  std::cerr << program << ": " << error.message << std::endl;
  return error.kind == Error::Kind::kInvalid ? 2 : 1;
}

std::string MachineName() {
  char name[256] = {};
  gethostname(name, sizeof(name) - 1);
  return name;
}

size_t MachineProcessors() {
  cpu_set_t allowed;
  // The call fails on a machine with more processors than the set holds.
  if (sched_getaffinity(0, sizeof(allowed), &allowed) == 0) return CPU_COUNT(&allowed);
  return std::max(1u, std::thread::hardware_concurrency());
}

namespace {

constexpr Duration kReadyAskedEvery = std::chrono::milliseconds(500);

// Every folder is one of its own.
Result<void> CheckApart(const std::vector<std::string>& folders) {
  std::vector<std::filesystem::path> whole;
  for (const std::string& folder : folders) {
    if (folder.empty()) {
      return weir::Fail(Error::Kind::kInvalid, folders.size() > 1
                                                   ? "--data names a folder without a name"
                                                   : "--data is missing: name the data folder");
    }
    std::error_code unknown;
    auto path = std::filesystem::weakly_canonical(folder, unknown);
    if (unknown) path = std::filesystem::path(folder).lexically_normal();
    // Without what a slash at the end leaves.
    whole.push_back(path.has_filename() ? path : path.parent_path());
  }
  for (size_t outer = 0; outer < whole.size(); ++outer) {
    for (size_t inner = 0; inner < whole.size(); ++inner) {
      if (inner == outer) continue;
      auto [end, rest] = std::mismatch(whole[outer].begin(), whole[outer].end(),
                                       whole[inner].begin(), whole[inner].end());
      if (end != whole[outer].end()) continue;
      bool is_same = rest == whole[inner].end();
      return weir::Fail(Error::Kind::kInvalid,
                        "--data: " + folders[inner] +
                            (is_same ? " is the same folder as " : " lies within ") +
                            folders[outer] + ": give each a folder of its own");
    }
  }
  return {};
}

// The soft limit is for programs that cannot deal with more than a thousand; the hard one is the
// machine's word.
size_t RaiseFilesMax() {
  rlimit limit{};
  PCHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0);
  const rlim_t soft = std::exchange(limit.rlim_cur, limit.rlim_max);
  if (soft < limit.rlim_max && setrlimit(RLIMIT_NOFILE, &limit) != 0) {
    LOG(WARNING) << "this process stays at " << soft << " open files, though " << limit.rlim_max
                 << " are allowed: " << std::strerror(errno);
    return soft;
  }
  return limit.rlim_cur;
}

}  // namespace

Service::Service(Config config, std::vector<Result<FolderLock>> locks, const std::string& root)
    : config_(std::move(config)), files_max_(RaiseFilesMax()), locks_(std::move(locks)) {
  CHECK_GE(config_.threads, 1u);
  LOG_IF(WARNING, std::getenv("TEST_WEIR_CLOCK_BEHIND_S") != nullptr)
      << "TEST_WEIR_CLOCK_BEHIND_S sets this process's clock back; unset it outside tests";
  if (config_.freed_memory_bytes > 0) {
    trimmer_.emplace(config_.freed_memory_bytes / config_.threads);
  }
  if (config_.io_buffer_bytes > 0) LimitIoBufferPool(config_.io_buffer_bytes);
  const Ports ports = config_.threads > 1 ? Ports::kShared : Ports::kOwn;
  const auto root_direct_io = NewDirectIo(root);
  for (size_t i = 0; i < config_.threads; ++i) {
    worlds_.push_back(std::make_unique<PosixHost>(PosixHost::Config{.root = root,
                                                                    .client_id = config_.client_id,
                                                                    .ports = ports,
                                                                    .security = config_.security,
                                                                    .direct_io = root_direct_io,
                                                                    .gate = GateOf(root)}));
  }
  for (size_t i = 0; i < config_.data.size(); ++i) {
    const std::string& path = config_.data[i];
    Folder folder{path, nullptr, {}};
    if (!locks_[i]) {
      folder.disk = std::unexpected(locks_[i].error());
    } else {
      const auto direct_io = NewDirectIo(path);
      for (size_t thread = 0; thread < config_.threads; ++thread) {
        folder.of_threads.push_back(path == root ? &worlds_[thread]->host().disk
                                                 : MakeDisk(thread, path, direct_io));
      }
      folder.disk = folder.of_threads.front();
    }
    folders_.push_back(std::move(folder));
  }
}

std::shared_ptr<DirectIoSupport> Service::NewDirectIo(const std::string& path) const {
  return config_.direct_io == DirectIo::kOn ? std::make_shared<DirectIoSupport>(path) : nullptr;
}

// The load of one directory delays every other one on its device.
std::shared_ptr<DiskGate> Service::GateOf(const std::string& path) {
  struct stat status{};
  const uint64_t device = stat(path.c_str(), &status) == 0 ? status.st_dev : 0;
  std::shared_ptr<DiskGate>& gate = gates_[device];
  if (!gate) gate = std::make_shared<DiskGate>(config_.background_delay);
  return gate;
}

Disk* Service::MakeDisk(size_t thread, const std::string& path,
                        std::shared_ptr<DirectIoSupport> direct_io) {
  disks_.push_back(std::make_unique<PosixDisk>(worlds_[thread]->loop(), path, std::move(direct_io),
                                               GateOf(path)));
  return disks_.back().get();
}

// What one thread left unsaid may be held by what another has under way: no loop goes before all
// of that has.
Service::~Service() {
  disks_.clear();
  for (const auto& world : worlds_) world->End();
  auto drops = [](const auto& world) { return world->loop().DropTasks(); };
  while (std::ranges::count_if(worlds_, drops) > 0) continue;
}

std::vector<Host> Service::hosts() {
  std::vector<Host> hosts;
  for (const auto& world : worlds_) hosts.push_back(world->host());
  return hosts;
}

Result<std::unique_ptr<Service>> Service::Open(Config config) {
  if (config.data.empty()) config.data.emplace_back();
  if (auto apart = CheckApart(config.data); !apart) return std::unexpected(apart.error());
  std::vector<Result<FolderLock>> locks;
  std::string root;
  for (const std::string& folder : config.data) {
    locks.push_back(LockFolder(folder));
    const Result<FolderLock>& lock = locks.back();
    if (!lock && lock.error().kind == Error::Kind::kInUse) return std::unexpected(lock.error());
    if (lock && root.empty()) root = folder;
  }
  if (root.empty()) return std::unexpected(locks.front().error());
  return std::unique_ptr<Service>(new Service(std::move(config), std::move(locks), root));
}

void Service::Fail(const Error& error) {
  status_ = Complain(config_.program, error);
  loop().Stop();
}

void Service::TellWhetherReady(std::function<bool()> takes_part) {
  SetReady(takes_part());
  loop().RunAt(SystemClock().Now() + kReadyAskedEvery,
               [this, takes_part = std::move(takes_part)]() mutable {
                 TellWhetherReady(std::move(takes_part));
               });
}

void Service::SetReady(bool ready) {
  if (std::exchange(ready_, ready) == ready) return;
  LOG(INFO) << (ready ? "takes part in the cluster" : "takes no part in the cluster any more");
  for (const auto& world : worlds_) {
    world->loop().Post([&network = world->network(), ready] { network.SetReady(ready); });
  }
}

int Service::Run(std::function<void(Callback<void()> stopped)> stop) {
  signals_.Hear(loop(), [this, stop](int) {
    if (stopping_) return loop().Stop();
    stopping_ = true;
    LOG(INFO) << "stopping in order; once more to stop at once";
    stop([this] { loop().Stop(); });
  });
  std::vector<std::thread> threads;
  for (const auto& world : worlds_ | std::views::drop(1)) {
    threads.emplace_back([&loop = world->loop()] { loop.Run(); });
  }
  loop().Run();
  for (const auto& world : worlds_ | std::views::drop(1)) world->loop().Stop();
  for (std::thread& thread : threads) thread.join();
  signals_.End();
  return status_;
}

}  // namespace weir::host
