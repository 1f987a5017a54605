// SPDX-License-Identifier: Apache-2.0
// Spreads the completion of long polls over the turns of a shard's event loop. Answering a Fetch
// costs time for each partition that it names, and its client sends the next one at once. Thousands
// that end together would otherwise delay every other request. One strand.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <memory>

#include "common/base/callback.h"
#include "common/host/strand.h"

namespace weir::broker {

class FetchPacer {
 public:
  // Each cause has its own queue, so a consumer with records does not wait for all the idle ones.
  enum class Cause { kRecords, kTimeout };
  // The work counts as in progress until the turn after this is released, on the strand.
  using Slot = std::shared_ptr<const void>;

  // No more work starts while so many partitions are in progress.
  static constexpr size_t kPartitionsMax = 500;

  // `strand` outlives it.
  explicit FetchPacer(host::Strand& strand) : strand_(strand) {}

  // Starts `work` within this call, or when its turn has come.
  void Run(Cause cause, size_t partitions, Callback<void(Slot)> work);

 private:
  struct Queued {
    size_t partitions;
    Callback<void(Slot)> work;
  };

  void StartQueued();
  void Release(size_t partitions);

  host::Strand& strand_;
  std::array<std::deque<Queued>, 2> queues_;
  size_t last_queue_ = 0;
  size_t in_progress_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::broker
