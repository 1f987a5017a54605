// SPDX-License-Identifier: Apache-2.0
// A second descriptor of an open file, with O_DIRECT, for one operation. It is not kept, so a file
// still counts as one descriptor. The calls block.
//
// Where direct I/O is only an optimization, whatever it fails to do, for any reason, the caller
// does through the page cache, which also reports the error if there is one.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/host/posix/direct_io/write_load.h"
#include "common/host/posix/gate/disk_gate.h"

namespace weir::host {

// Whether the files of one directory use direct I/O. Safe from several threads at once.
class DirectIoSupport {
 public:
  // A write this large has several full batches, which queued up behind the previous write.
  static constexpr size_t kBacklogBytesMin = 3 << 19;
  // For one long sync, or several that overlap. A sync also empties the device's own cache, so it
  // may divert half of all direct writes since the last one if that is more.
  static constexpr int64_t kDivertibleBytesMin = 16 << 20;

  explicit DirectIoSupport(std::string directory) : directory_(std::move(directory)) {}

  bool is_available() const { return is_available_; }
  WriteLoad& load() { return load_; }
  // Gives it up for good if the error says that this kernel, sandbox or file system lacks it.
  void OnFailure(int error_number);

  // A direct write would wait for a long sync to end, so the page cache takes it instead. Under a
  // load that the device cannot sustain, that would only postpone the wait and cost CPU.
  bool DivertsToCache(size_t length);
  void BeginLongSync();
  void EndLongSync() { --long_syncs_; }

 private:
  const std::string directory_;
  WriteLoad load_;
  std::atomic<bool> is_available_ = true;
  std::atomic<int> long_syncs_ = 0;
  std::atomic<size_t> direct_bytes_ = 0;
  std::atomic<int64_t> divertible_bytes_ = 0;
};

class DirectFile {
 public:
  // Positions and lengths of writes are multiples of it. It is at least a page, so no page holds
  // both cached and direct bytes.
  static size_t Alignment();
  // Whether most of the range is in the page cache, or the kernel does not say.
  static bool IsCached(int fd, uint64_t offset, size_t length);

  // `access` is O_RDONLY or O_WRONLY. `support` outlives it, and may be null.
  DirectFile(int fd, int access, DirectIoSupport* support);
  ~DirectFile();
  DirectFile(const DirectFile&) = delete;
  DirectFile& operator=(const DirectFile&) = delete;

  // Returns how many bytes were written.
  size_t Write(uint64_t offset, const Pieces& data);
  // Any range within the file. Nothing unless all of it was read.
  std::optional<Bytes> Read(uint64_t offset, size_t length, DiskGate& gate);
  // The errno of a read that failed although direct I/O is supported, or 0.
  int read_error() const { return read_error_; }

 private:
  void OnFailure(int error_number);

  DirectIoSupport* const support_;
  int read_error_ = 0;
  // Negative if it could not be opened.
  int fd_;
};

// The bytes of `pieces` from `from` on, at most `length` of them. Nothing is copied.
Pieces SliceOfPieces(const Pieces& pieces, size_t from, size_t length = SIZE_MAX);

}  // namespace weir::host
