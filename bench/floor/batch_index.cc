// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/batch_index.h"

#include <algorithm>
#include <chrono>

namespace weir::bench {
namespace {

constexpr std::chrono::milliseconds kFetchWait(500);

}  // namespace

Offset BatchIndex::Add(const PartitionName& partition, Entry batch, int32_t records) {
  const std::lock_guard lock(mutex_);
  std::vector<Entry>& batches = partitions_[{partition.topic, partition.index}].batches;
  const Offset base_offset = batches.empty() ? Offset(0) : batches.back().end_offset;
  batch.end_offset = base_offset + records;
  batches.push_back(std::move(batch));
  return base_offset;
}

void BatchIndex::Commit(const PartitionName& partition, Offset end) {
  std::unique_lock lock(mutex_);
  Partition& log = partitions_[{partition.topic, partition.index}];
  log.committed_end = std::max(log.committed_end, end);
  lock.unlock();
  log.committed.notify_all();
}

BatchIndex::Found BatchIndex::Find(const PartitionName& partition, Offset offset,
                                   size_t max_bytes) {
  std::unique_lock lock(mutex_);
  Partition& log = partitions_[{partition.topic, partition.index}];
  log.committed.wait_for(lock, kFetchWait, [&] { return offset != log.committed_end; });
  const std::vector<Entry>& batches = log.batches;
  Found found{.end_offset = log.committed_end};
  size_t bytes = 0;
  for (auto batch = std::ranges::upper_bound(batches, offset, {}, &Entry::end_offset);
       batch != batches.end() && batch->end_offset <= found.end_offset &&
       (bytes == 0 || bytes + batch->size <= max_bytes);
       ++batch) {
    bytes += batch->size;
    found.batches.push_back(*batch);
  }
  return found;
}

}  // namespace weir::bench
