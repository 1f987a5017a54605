// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/validation_queue.h"

#include <utility>

#include "storage/log/packing.h"

namespace weir::broker {

bool ValidationQueue::Concerns(const PartitionId& partition, const Bytes& batch,
                               const log::LogOptions& options) const {
  return lines_.contains(partition) || log::IsToBePacked(batch, options.admission);
}

void ValidationQueue::Pass(const PartitionId& partition, Bytes batch,
                           const log::LogOptions& options, Done done) {
  auto [at, is_new] = lines_.try_emplace(partition, std::make_shared<Line>());
  at->second->push_back(
      {std::move(batch), options.admission, options.max_batch_bytes, std::move(done)});
  if (!is_new) return;
  host::Spawn(Serve(host_, at->second),
              lifetime_.Bind([this, partition] { lines_.erase(partition); }));
}

host::Task<void> ValidationQueue::Serve(host::Host host, std::shared_ptr<Line> line) {
  while (!line->empty()) {
    Waiting& first = line->front();
    Answer<Bytes> packed = first.batch;
    if (log::IsToBePacked(first.batch, first.rules)) {
      const WallTime now = host.clock.WallNow();
      packed = co_await host::Computed(host.work, [&] {
        return log::Packed(first.batch, first.rules, first.max_batch_bytes, now);
      });
    }
    Done done = std::move(first.done);
    line->pop_front();
    done(std::move(packed));
  }
}

}  // namespace weir::broker
