// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/fetch_memory.h"

#include <utility>

namespace weir::mirror {

host::Task<FetchMemory::Reservation> FetchMemory::Reserve(std::shared_ptr<FetchMemory> memory,
                                                          size_t bytes) {
  co_return co_await host::Await<Reservation>([&](auto done) {
    // The waiter owns this coroutine, which therefore must not own the budget.
    const std::shared_ptr<FetchMemory> held = std::move(memory);
    held->waiters_.push_back({bytes, std::move(done)});
    held->GrantSoon();
  });
}

void FetchMemory::GrantSoon() {
  if (waiters_.empty()) return;
  strand_.Post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->Grant();
  });
}

void FetchMemory::Grant() {
  while (!waiters_.empty() && (bytes_ == 0 || bytes_ + waiters_.front().bytes <= bytes_max_)) {
    Waiter waiter = std::move(waiters_.front());
    waiters_.pop_front();
    bytes_ += waiter.bytes;
    waiter.done(Reservation(this, [weak = weak_from_this(), bytes = waiter.bytes](const void*) {
      const auto self = weak.lock();
      if (!self) return;
      self->bytes_ -= bytes;
      self->GrantSoon();
    }));
  }
}

}  // namespace weir::mirror
