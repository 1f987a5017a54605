// SPDX-License-Identifier: Apache-2.0
// One shard's budget for responses that are read and not yet written. A response reserves memory
// only when its size is known, so a fetch that waits at an idle source holds none. One strand.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>

#include "common/base/callback.h"
#include "common/host/strand.h"
#include "common/host/task.h"

namespace weir::mirror {

class FetchMemory : public std::enable_shared_from_this<FetchMemory> {
 public:
  using Reservation = std::shared_ptr<const void>;

  FetchMemory(host::Strand& strand, size_t bytes_max) : strand_(strand), bytes_max_(bytes_max) {}

  size_t bytes_max() const { return bytes_max_; }
  // In the order of the calls. A response above the budget gets it when nothing else is held.
  static host::Task<Reservation> Reserve(std::shared_ptr<FetchMemory> memory, size_t bytes);

 private:
  struct Waiter {
    size_t bytes = 0;
    Callback<void(Reservation)> done;
  };

  void GrantSoon();
  void Grant();

  host::Strand& strand_;
  const size_t bytes_max_;
  size_t bytes_ = 0;
  std::deque<Waiter> waiters_;
};

}  // namespace weir::mirror
