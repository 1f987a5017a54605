// SPDX-License-Identifier: Apache-2.0
// The floor's storage: an append-only file for each connection. Only one thread appends to a
// file. Any thread may read it.
#pragma once

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace weir::bench {

struct WritePolicy {
  bool is_direct = false;
  bool syncs = false;
  // A file of this size is overwritten from its start. 0: never.
  size_t wrap_bytes = 0;
  // It is deleted in the background instead, and a new one begins. Nobody may read those.
  bool replaces_files = false;
};

// Aligned for O_DIRECT, and backed by huge pages where the kernel allows it.
class AlignedBuffer {
 public:
  static constexpr size_t kBytes = 16 << 20;

  AlignedBuffer();
  std::span<char> Part(size_t position, size_t size);

 private:
  std::unique_ptr<char, decltype(&std::free)> bytes_;
};

class LogFile {
 public:
  LogFile(std::string path_prefix, const WritePolicy& policy);
  ~LogFile();
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  int descriptor() const { return fd_; }
  // Where the next Append writes.
  size_t end() const { return end_; }
  // The first `size` bytes of `buffer`. A direct write is padded to whole blocks.
  void Append(AlignedBuffer& buffer, size_t size);
  std::string_view Read(size_t position, size_t size, AlignedBuffer& buffer) const;

 private:
  void Create();
  void Wrap();

  const std::string path_prefix_;
  const WritePolicy policy_;
  std::string path_;
  int fd_ = -1;
  size_t end_ = 0;
  size_t allocated_ = 0;
};

}  // namespace weir::bench
