// SPDX-License-Identifier: Apache-2.0
// A large file that is about to be removed. Freeing all its blocks at once can keep the device busy
// for half a second, above all where the file system discards them. While this holds it open,
// removing its name frees nothing, and Shrink then frees it in steps. The calls block.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace weir::host {

class DoomedFile {
 public:
  static constexpr int64_t kStepBytes = 8 << 20;
  // Each takes a descriptor. The limit is for the whole process.
  static constexpr int kHeldMax = 8;

  // Null if the file is small or no regular file, if its disk is short of space, or if too many are
  // held already. It is then freed at once when it is removed.
  static std::unique_ptr<DoomedFile> Hold(const std::string& path);
  // Frees what is left.
  ~DoomedFile();
  DoomedFile(const DoomedFile&) = delete;
  DoomedFile& operator=(const DoomedFile&) = delete;

  // Returns the number of steps. It takes none if the file still has a name or another reader, and
  // stops early when `is_ending` is set.
  int Shrink(const std::atomic<bool>& is_ending);

 private:
  DoomedFile(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}

  bool HasOtherReader() const;
  bool SyncRemoval() const;

  const int fd_;
  const std::string path_;
};

}  // namespace weir::host
