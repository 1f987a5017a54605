// SPDX-License-Identifier: Apache-2.0
// Where each batch is stored, and how far consumers may read. Any thread may use it.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bench/floor/log_file.h"
#include "bench/lean/protocol.h"

namespace weir::bench {

struct FetchPosition {
  int32_t partition = 0;
  Offset offset;
  size_t max_bytes = 0;
};

class BatchIndex {
 public:
  struct Entry {
    std::shared_ptr<const LogFile> file;
    size_t position = 0;
    size_t size = 0;
    // Set if the batch is served from memory.
    std::shared_ptr<const std::string> copy;
    Offset end_offset;
  };
  struct Found {
    std::vector<Entry> batches;
    size_t bytes = 0;
    Offset end_offset;
  };

  // Assigns offsets to a batch of `records` records, and returns the first.
  Offset Add(const PartitionName& partition, Entry batch, int32_t records);
  // Lets consumers read each partition up to its offset.
  void Commit(std::span<const std::pair<PartitionName, Offset>> ends);
  Offset CommittedEnd(const PartitionName& partition);
  // The committed batches from each position on: as many as fit, and at least one if any exists.
  // If there is none at all, it waits for up to half a second.
  std::vector<Found> Find(const std::string& topic, std::span<const FetchPosition> positions);

 private:
  using Waiter = std::shared_ptr<std::condition_variable>;
  struct Partition {
    Found From(const FetchPosition& position) const;

    std::vector<Entry> batches;
    Offset committed_end = Offset(0);
    std::vector<Waiter> waiters;
  };

  std::mutex mutex_;
  std::map<std::string, std::map<int32_t, Partition>> topics_;
};

}  // namespace weir::bench
