// SPDX-License-Identifier: Apache-2.0
// What keeps searches from crowding out producers and consumers. One strand.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>

#include "common/base/error_code.h"
#include "common/host/work.h"

namespace weir::storage {

// Bounds how many calls run at once. Copies share the count.
class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(int limit) : limit_(limit) {}

  // The call counts for as long as the result is held.
  Answer<std::shared_ptr<const void>> Acquire() const;

 private:
  int limit_;
  std::shared_ptr<int> running_ = std::make_shared<int>(0);
};

// Runs jobs one at a time. A host has at least two work threads, so one is always free to validate
// producers' batches, and only one batch at a time is decompressed for searches.
class SerialWork final : public host::Work {
 public:
  explicit SerialWork(host::Work& work) : work_(work) {}

  void Run(Callback<void()> job, Callback<void()> done) override;

 private:
  struct Job {
    Callback<void()> run;
    Callback<void()> done;
  };
  using Queue = std::deque<Job>;

  static void RunFront(host::Work& work, const std::shared_ptr<Queue>& queue);

  host::Work& work_;
  // The running job owns the queue, so a host that drops it also drops those that wait.
  std::weak_ptr<Queue> queue_;
};

}  // namespace weir::storage
