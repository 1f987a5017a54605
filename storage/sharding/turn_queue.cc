// SPDX-License-Identifier: Apache-2.0
#include "storage/sharding/turn_queue.h"

#include <utility>

#include "common/host/homebound.h"

namespace weir::sharding {

void TurnQueue::Request(host::Strand& here, Callback<void(Turn)> granted) {
  home_.Post(
      [self = shared_from_this(), granted = host::Homebound(here, std::move(granted))]() mutable {
        self->waiting_.push_back(std::move(granted));
        if (!self->is_taken_) self->GrantNext();
      });
}

void TurnQueue::GrantNext() {
  is_taken_ = !waiting_.empty();
  if (!is_taken_) return;
  Callback<void(Turn)> granted = std::move(waiting_.front());
  waiting_.pop_front();
  granted(Turn(this, [self = shared_from_this()](const void* /*queue*/) {
    self->home_.Post([self] { self->GrantNext(); });
  }));
}

}  // namespace weir::sharding
