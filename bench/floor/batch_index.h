// SPDX-License-Identifier: Apache-2.0
// Where each batch is stored, and how far consumers may read. Any thread may use it.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "bench/floor/log_file.h"
#include "bench/lean/protocol.h"

namespace weir::bench {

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
