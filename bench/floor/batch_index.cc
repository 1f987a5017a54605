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
  std::vector<Entry>& batches = topics_[partition.topic][partition.index].batches;
  const Offset base_offset = batches.empty() ? Offset(0) : batches.back().end_offset;
  batch.end_offset = base_offset + records;
  batches.push_back(std::move(batch));
  return base_offset;
}

void BatchIndex::Commit(std::span<const std::pair<PartitionName, Offset>> ends) {
  std::vector<Waiter> waiters;
  std::unique_lock lock(mutex_);
  for (const auto& [partition, end] : ends) {
    Partition& log = topics_[partition.topic][partition.index];
    log.committed_end = std::max(log.committed_end, end);
    waiters.insert(waiters.end(), log.waiters.begin(), log.waiters.end());
  }
  lock.unlock();
  for (const Waiter& waiter : waiters) waiter->notify_one();
}

Offset BatchIndex::CommittedEnd(const PartitionName& partition) {
  const std::lock_guard lock(mutex_);
  return topics_[partition.topic][partition.index].committed_end;
}

std::vector<BatchIndex::Found> BatchIndex::Find(const std::string& topic,
                                                std::span<const FetchPosition> positions) {
  const auto waiter = std::make_shared<std::condition_variable>();
  std::unique_lock lock(mutex_);
  auto& logs = topics_[topic];
  for (const FetchPosition& position : positions)
    logs[position.partition].waiters.push_back(waiter);
  waiter->wait_for(lock, kFetchWait, [&] {
    return std::ranges::any_of(positions, [&](const FetchPosition& position) {
      return position.offset != logs[position.partition].committed_end;
    });
  });
  std::vector<Found> found;
  found.reserve(positions.size());
  for (const FetchPosition& position : positions) {
    Partition& log = logs[position.partition];
    std::erase(log.waiters, waiter);
    found.push_back(log.From(position));
  }
  return found;
}

BatchIndex::Found BatchIndex::Partition::From(const FetchPosition& position) const {
  Found found{.end_offset = committed_end};
  for (auto batch = std::ranges::upper_bound(batches, position.offset, {}, &Entry::end_offset);
       batch != batches.end() && batch->end_offset <= committed_end &&
       (found.bytes == 0 || found.bytes + batch->size <= position.max_bytes);
       ++batch) {
    found.bytes += batch->size;
    found.batches.push_back(*batch);
  }
  return found;
}

}  // namespace weir::bench
