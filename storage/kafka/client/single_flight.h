// SPDX-License-Identifier: Apache-2.0
// Lets callers that need the same result share one run of a task. The run owns those who wait, so
// they are dropped with it. One strand.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "common/base/callback.h"
#include "common/host/task.h"

namespace weir::kafka::client {

template <class T>
class SingleFlight {
 public:
  bool is_running() const { return !waiters_.expired(); }

  // Awaits the run in progress, or else runs `task`, which must wait at least once.
  auto Join(host::Task<T> task) {
    return host::Await<T>([this, task = std::move(task)](auto done) mutable {
      if (const auto running = waiters_.lock()) {
        running->push_back(std::move(done));
      } else {
        Start(std::move(task), std::move(done));
      }
    });
  }

 private:
  using Waiters = std::vector<Callback<void(T)>>;

  void Start(host::Task<T> task, Callback<void(T)> done) {
    auto waiters = std::make_shared<Waiters>();
    waiters->push_back(std::move(done));
    waiters_ = waiters;
    host::Spawn<T>(std::move(task), [waiters = std::move(waiters)](T result) mutable {
      // A waiter that asks again must start a new run.
      Waiters all = std::move(*std::exchange(waiters, nullptr));
      for (auto& waiter : all) waiter(result);
    });
  }

  std::weak_ptr<Waiters> waiters_;
};

}  // namespace weir::kafka::client
