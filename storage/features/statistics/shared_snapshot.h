// SPDX-License-Identifier: Apache-2.0
// Caches a value that is expensive to collect, so that its cost does not grow with the number of
// callers. Callers who arrive during a collection wait for that one. One strand.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/callback.h"
#include "common/host/clock.h"
#include "common/host/task.h"

namespace weir::statistics {

// Collecting costs some microseconds for each item. Keeping the result a millisecond longer for
// each holds that below one percent of a core, and leaves a small cluster's figures fresh.
inline Duration CacheTimeFor(size_t items) {
  return std::min<Duration>(std::chrono::seconds(2) + std::chrono::milliseconds(items),
                            std::chrono::seconds(15));
}

// T has size(), the number of its items.
template <class T>
class SharedSnapshot {
 public:
  using Pointer = std::shared_ptr<const T>;

  // The task of `collect` must suspend at least once. `clock` outlives this.
  SharedSnapshot(const host::Clock& clock, std::function<host::Task<T>()> collect)
      : clock_(clock), collect_(std::move(collect)) {}

  host::Task<Pointer> Get() {
    if (value_ && clock_.Now() < expires_at_) co_return value_;
    co_return co_await host::Await<Pointer>([this](auto done) {
      waiting_.emplace_back(std::move(done));
      if (waiting_.size() > 1) return;
      host::Spawn<T>(collect_(), lifetime_.Bind([this](T value) { Publish(std::move(value)); }));
    });
  }

 private:
  void Publish(T value) {
    expires_at_ = clock_.Now() + CacheTimeFor(value.size());
    value_ = std::make_shared<const T>(std::move(value));
    for (auto& done : std::exchange(waiting_, {})) done(value_);
  }

  const host::Clock& clock_;
  const std::function<host::Task<T>()> collect_;
  Pointer value_;
  Instant expires_at_;
  std::vector<Callback<void(Pointer)>> waiting_;
  Lifetime lifetime_;
};

}  // namespace weir::statistics
