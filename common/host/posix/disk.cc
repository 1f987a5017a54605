// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/disk.h"

#include <dirent.h>
#include <fcntl.h>
#include <glog/logging.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>

#include "common/host/posix/gate/writeback.h"
#include "common/host/posix/removal/doomed_file.h"
#include "common/host/posix/stalls/stall_watchdog.h"
#include "common/host/posix/sync_names.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/system_error.h"

namespace weir::host {

namespace {

constexpr uint64_t kEndless = uint64_t{1} << 60;
constexpr DiskOperation kNameChange{DiskOperation::Kind::kWrite};

bool StaysBelow(const std::string& path) {
  if (path.starts_with('/')) return false;
  for (const auto& name : std::filesystem::path(path)) {
    if (name == "..") return false;
  }
  return true;
}

Result<void> MakeFolders(const std::string& path) {
  const WatchedOperation watched("create directory", path);
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error) return SystemFailure(error.value(), "make folder " + path);
  return {};
}

Result<std::vector<std::string>> NamesIn(const std::string& path) {
  const WatchedOperation watched("list", path);
  DIR* folder = opendir(path.c_str());
  if (folder == nullptr) return SystemFailure(errno, "list " + path);
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* entry = readdir(folder)) {
    std::string name = entry->d_name;
    if (name != "." && name != "..") names.push_back(std::move(name));
    errno = 0;
  }
  int failure = errno;
  closedir(folder);
  if (failure != 0) return SystemFailure(failure, "list " + path);
  std::sort(names.begin(), names.end());
  return names;
}

Result<void> RenamePath(const std::string& from, const std::string& to) {
  const WatchedOperation watched("rename", from);
  if (rename(from.c_str(), to.c_str()) == 0) return {};
  return SystemFailure(errno, "rename " + from + " to " + to);
}

Result<void> RemovePath(const std::string& path) {
  const WatchedOperation watched("remove", path);
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error && error.value() != ENOENT) return SystemFailure(error.value(), "remove " + path);
  return {};
}

// The id of statvfs would not do: machines that were cloned from one image have the same.
uint64_t FileSystemAt(const std::string& path) {
  static const std::string kBootId = [] {
    std::string id;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
    return id;
  }();
  struct stat status{};
  if (kBootId.empty() || stat(path.c_str(), &status) != 0) return 0;
  return std::hash<std::string>()(kBootId + std::to_string(status.st_dev));
}

Result<Space> SpaceAt(const std::string& path) {
  struct statvfs status{};
  if (statvfs(path.c_str(), &status) != 0) return SystemFailure(errno, "measure " + path);
  // One that does not say how large it is says in time when it is full.
  if (status.f_blocks == 0) return Space{kEndless, kEndless};
  // Not what is kept for root alone.
  return Space{status.f_blocks * status.f_frsize, status.f_bavail * status.f_frsize,
               FileSystemAt(path)};
}

Result<void> CheckNoWriteback(DiskGate& gate) {
  if (!gate.MayBeWritingBack() || !KernelIsWritingBack()) return {};
  return Fail(Error::Kind::kInUse, "the kernel is writing pages back");
}

// The first write also allocates the block, which can make it slower than the second.
Result<Duration> TimeSyncedWrite(OpenedFile& file, Duration fast, DiskGate& gate) {
  const Pieces block = {Bytes::FromString(std::string(DiskOperation::kProbeBytes, '\0'))};
  if (auto idle = CheckNoWriteback(gate); !idle) return std::unexpected(idle.error());
  const DiskGate::Turn turn(gate, {DiskOperation::Kind::kProbe, DiskOperation::kProbeBytes});
  if (turn.bytes() == 0) return Fail(Error::Kind::kUnavailable, "the disk is not idle");
  Duration fastest = Duration::max();
  // Both writes count as one operation, which must not take long enough to look like a hang.
  constexpr Duration kRepeatedBelow = std::chrono::milliseconds(750);
  for (int writes = 0; writes == 0 || (writes == 1 && fastest >= fast && fastest < kRepeatedBelow);
       ++writes) {
    if (auto idle = CheckNoWriteback(gate); !idle) return std::unexpected(idle.error());
    const Instant began = SystemClock().Now();
    if (auto wrote = file.WriteSynced(0, block); !wrote) return std::unexpected(wrote.error());
    fastest = std::min(fastest, SystemClock().Now() - began);
  }
  return fastest;
}

Result<Duration> ProbeAt(const std::string& path, Duration fast, DiskGate& gate) {
  const auto file = OpenedFile::Open(path, OpenMode::kCreateInPlace);
  if (!file) return std::unexpected(file.error());
  if (auto removed = RemovePath(path); !removed) return std::unexpected(removed.error());
  return gate.ShareProbe([&] { return TimeSyncedWrite(**file, fast, gate); });
}

}  // namespace

PosixDisk::PosixDisk(Strand& strand, std::string root, std::shared_ptr<DirectIoSupport> direct_io,
                     std::shared_ptr<DiskGate> gate)
    : root_(std::move(root)),
      direct_io_(std::move(direct_io)),
      threads_(std::make_shared<FileThreads>(strand, std::move(gate))) {
  CHECK(!root_.empty());
}

PosixDisk::~PosixDisk() {
  is_ending_ = true;
  threads_->freeing.End();
  threads_->batcher.Flush();
  threads_->synced.End();
  threads_->slow.End();
  threads_->probing.End();
  threads_->background.End();
  threads_->naming.End();
  threads_->direct.End();
  threads_->writing.End();
}

std::string PosixDisk::Whole(const std::string& path) const {
  CHECK(StaysBelow(path)) << "outside the disk's root: " << path;
  return path.empty() ? root_ : root_ + "/" + path;
}

void PosixDisk::Open(std::string path, OpenMode mode,
                     Callback<void(Result<std::shared_ptr<File>>)> done) {
  threads_->naming.Submit(
      [path = Whole(path), mode, direct_io = direct_io_, gate = threads_->gate.get()] {
        std::optional<DiskGate::Turn> turn;
        if (Creates(mode)) turn.emplace(*gate, kNameChange);
        return OpenedFile::Open(path, mode, direct_io);
      },
      [this, done = std::move(done)](Result<std::shared_ptr<OpenedFile>> opened) mutable {
        if (!opened) return done(std::unexpected(std::move(opened.error())));
        done(std::make_shared<PosixFile>(threads_, std::move(*opened)));
      });
}

void PosixDisk::MakeFolder(std::string path, Callback<void(Result<void>)> done) {
  threads_->naming.Submit(
      threads_->Gated(kNameChange, [path = Whole(path)] { return MakeFolders(path); }),
      std::move(done));
}

void PosixDisk::List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) {
  threads_->naming.Submit([path = Whole(path)] { return NamesIn(path); }, std::move(done));
}

void PosixDisk::Rename(std::string from, std::string to, Callback<void(Result<void>)> done) {
  threads_->naming.Submit(
      threads_->Gated(kNameChange,
                      [from = Whole(from), to = Whole(to)] { return RenamePath(from, to); }),
      std::move(done));
}

void PosixDisk::Remove(std::string path, Callback<void(Result<void>)> done) {
  CHECK(!path.empty()) << "the disk's root stays";
  threads_->slow.Submit(threads_->Gated({DiskOperation::Kind::kFree},
                                        [path = Whole(path)] {
                                          auto doomed = DoomedFile::Hold(path);
                                          return std::pair(RemovePath(path), std::move(doomed));
                                        }),
                        [this, done = std::move(done)](auto removed) mutable {
                          if (removed.second) {
                            threads_->freeing.Enqueue([this, file = std::move(removed.second)] {
                              file->Shrink(is_ending_);
                            });
                          }
                          done(std::move(removed.first));
                        });
}

void PosixDisk::SyncFolder(std::string path, Callback<void(Result<void>)> done) {
  std::string whole = Whole(path);
  FolderSync& sync = folder_syncs_[whole];
  sync.waiting.push_back(std::move(done));
  if (!sync.is_under_way) StartSyncOf(std::move(whole));
}

void PosixDisk::StartSyncOf(std::string whole) {
  FolderSync& sync = folder_syncs_[whole];
  sync.is_under_way = true;
  threads_->slow.Submit(
      threads_->Gated({DiskOperation::Kind::kLazySync}, [whole] { return SyncNames(whole); }),
      [this, whole, callers = std::exchange(sync.waiting, {})](const Result<void>& synced) mutable {
        auto ended = folder_syncs_.find(whole);
        ended->second.is_under_way = false;
        if (ended->second.waiting.empty()) {
          folder_syncs_.erase(ended);
        } else {
          StartSyncOf(whole);
        }
        for (auto& caller : callers) caller(synced);
      });
}

void PosixDisk::Measure(Callback<void(Result<Space>)> done) {
  threads_->naming.Submit([path = root_] { return SpaceAt(path); }, std::move(done));
}

void PosixDisk::Probe(Duration fast, Callback<void(Result<Duration>)> done) {
  threads_->probing.Submit([path = Whole("latency-probe"), fast,
                            gate = threads_->gate.get()] { return ProbeAt(path, fast, *gate); },
                           std::move(done));
}

}  // namespace weir::host
