// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/removal/doomed_file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <thread>

#include "common/host/posix/sync_names.h"

namespace weir::host {
namespace {

constexpr int64_t kBytesMin = 2 * DoomedFile::kStepBytes;
// On a disk with less free space than this many times the file, its blocks may be needed at once.
constexpr uint64_t kFreeFilesMin = uint64_t{2} * DoomedFile::kHeldMax;

std::atomic<int> held_files = 0;

bool IsWorthHolding(const std::string& path) {
  struct stat file{};
  struct statvfs disk{};
  return lstat(path.c_str(), &file) == 0 && S_ISREG(file.st_mode) && file.st_size >= kBytesMin &&
         statvfs(path.c_str(), &disk) == 0 &&
         disk.f_bavail * disk.f_frsize >= kFreeFilesMin * static_cast<uint64_t>(file.st_size);
}

}  // namespace

std::unique_ptr<DoomedFile> DoomedFile::Hold(const std::string& path) {
  if (!IsWorthHolding(path)) return nullptr;
  const int fd =
      ++held_files <= kHeldMax ? open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW) : -1;
  if (fd >= 0) return std::unique_ptr<DoomedFile>(new DoomedFile(fd, path));
  --held_files;
  return nullptr;
}

DoomedFile::~DoomedFile() {
  close(fd_);
  --held_files;
}

int DoomedFile::Shrink(const std::atomic<bool>& is_ending) {
  struct stat file{};
  if (fstat(fd_, &file) != 0 || file.st_nlink > 0 || HasOtherReader() || !SyncRemoval()) return 0;
  int steps = 0;
  for (int64_t size = file.st_size - kStepBytes; size > 0 && !is_ending; size -= kStepBytes) {
    const auto start = std::chrono::steady_clock::now();
    if (ftruncate(fd_, size) != 0) break;
    ++steps;
    // Others get the device for at least half of the time.
    std::this_thread::sleep_for(std::chrono::steady_clock::now() - start);
  }
  return steps;
}

// The kernel grants a write lease only for a file that nobody else has open, in any process.
bool DoomedFile::HasOtherReader() const {
  // A broken lease is signalled, and the default signal for that would end the process.
  if (fcntl(fd_, F_SETSIG, SIGURG) != 0 || fcntl(fd_, F_SETLEASE, F_WRLCK) != 0) return true;
  return fcntl(fd_, F_SETLEASE, F_UNLCK) != 0;
}

// Otherwise a crash could bring the name back with a part of the contents.
bool DoomedFile::SyncRemoval() const {
  const Result<void> synced = SyncNames(std::filesystem::path(path_).parent_path().string());
  if (!synced) LOG(WARNING) << path_ << " is freed at once: " << synced.error().message;
  return synced.has_value();
}

}  // namespace weir::host
