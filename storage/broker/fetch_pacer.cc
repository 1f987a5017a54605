// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/fetch_pacer.h"

#include <utility>

namespace weir::broker {

void FetchPacer::Run(Cause cause, size_t partitions, Callback<void(Slot)> work) {
  queues_[std::to_underlying(cause)].push_back({partitions, std::move(work)});
  StartQueued();
}

void FetchPacer::StartQueued() {
  while (in_progress_ < kPartitionsMax) {
    if (!queues_[1 - last_queue_].empty()) last_queue_ = 1 - last_queue_;
    std::deque<Queued>& queue = queues_[last_queue_];
    if (queue.empty()) return;
    Queued next = std::move(queue.front());
    queue.pop_front();
    in_progress_ += next.partitions;
    auto release = [this, partitions = next.partitions](const void*) { Release(partitions); };
    next.work(Slot(this, lifetime_.Bind(release)));
  }
}

// The event loop polls its sockets before it runs what is posted.
void FetchPacer::Release(size_t partitions) {
  strand_.Post(lifetime_.Bind([this, partitions] {
    in_progress_ -= partitions;
    StartQueued();
  }));
}

}  // namespace weir::broker
