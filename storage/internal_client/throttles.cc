// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/throttles.h"

#include <utility>

namespace weir::storage {

Answer<std::shared_ptr<const void>> ConcurrencyLimit::Acquire() const {
  if (*running_ >= limit_) {
    return Refuse(ErrorCode::kThrottlingQuotaExceeded,
                  "the node is serving too many searches and downloads; try again in a moment");
  }
  ++*running_;
  return std::shared_ptr<const void>(nullptr, [running = running_](const void*) { --*running; });
}

void SerialWork::Run(Callback<void()> job, Callback<void()> done) {
  std::shared_ptr<Queue> queue = queue_.lock();
  if (!queue) queue_ = queue = std::make_shared<Queue>();
  queue->push_back({std::move(job), std::move(done)});
  if (queue->size() == 1) RunFront(work_, queue);
}

void SerialWork::RunFront(host::Work& work, const std::shared_ptr<Queue>& queue) {
  work.Run(std::move(queue->front().run), [&work, queue] {
    Callback<void()> done = std::move(queue->front().done);
    queue->pop_front();
    if (!queue->empty()) RunFront(work, queue);
    done();
  });
}

}  // namespace weir::storage
