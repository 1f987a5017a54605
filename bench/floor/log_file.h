// SPDX-License-Identifier: Apache-2.0
// The floor's storage: an append-only file for each connection, and an index of all batches in
// memory. Only one thread appends to a file. Any thread may read it, and use the index.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/lean/protocol.h"
#include "common/base/ids.h"

namespace weir::bench {

struct WritePolicy {
  bool is_direct = false;
  bool syncs = false;
  // A file of this size is overwritten from its start, and can no longer be read. 0: never.
  size_t wrap_bytes = 0;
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
  LogFile(const std::string& path_prefix, const WritePolicy& policy);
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
  const WritePolicy policy_;
  int fd_;
  size_t end_ = 0;
  size_t allocated_ = 0;
};

class BatchIndex {
 public:
  struct Entry {
    std::shared_ptr<const LogFile> file;
    size_t position = 0;
    size_t size = 0;
    Offset end_offset;
  };
  struct Found {
    std::vector<Entry> batches;
    Offset end_offset;
  };

  // Assigns offsets to a batch of `records` records, and returns the first.
  Offset Add(const PartitionName& partition, Entry batch, int32_t records);
  // Lets consumers read the partition up to `end`.
  void Commit(const PartitionName& partition, Offset end);
  // The committed batches from `offset` on: as many as fit into `max_bytes`, and at least one if
  // any exists. At the committed end it waits for one, for up to half a second.
  Found Find(const PartitionName& partition, Offset offset, size_t max_bytes);

 private:
  struct Partition {
    std::vector<Entry> batches;
    Offset committed_end = Offset(0);
    std::condition_variable committed;
  };

  std::mutex mutex_;
  std::map<std::pair<std::string, int32_t>, Partition> partitions_;
};

}  // namespace weir::bench
