// SPDX-License-Identifier: Apache-2.0
// How the coroutines of a mirror wait without outliving their owner. One strand.
#pragma once

#include <utility>

#include "common/base/callback.h"
#include "common/host/deadline_timer.h"
#include "common/host/task.h"

namespace weir::mirror {

// Awaits a task that waits at least once. If `lifetime` ends meanwhile, the task still runs to its
// end, and the caller is destroyed instead of resumed.
template <class T>
auto Within(const Lifetime& lifetime, host::Task<T> task) {
  return host::Await<T>([&lifetime, task = std::move(task)](auto done) mutable {
    host::Spawn<T>(std::move(task), lifetime.Bind(std::move(done)));
  });
}

// Lets one coroutine sleep until a deadline or a Wake. Destroying it destroys the sleeper.
class Alarm {
 public:
  explicit Alarm(host::Strand& strand)
      : timer_(strand, [this] { std::exchange(sleeper_, nullptr)(); }) {}

  auto SleepUntil(Instant deadline) {
    return host::AwaitDone([this, deadline](auto done) {
      sleeper_ = std::move(done);
      timer_.Set(deadline);
    });
  }
  // The sleeper resumes after this call.
  void Wake() {
    if (sleeper_) timer_.Set(Instant{});
  }

 private:
  host::DeadlineTimer timer_;
  Callback<void()> sleeper_ = nullptr;
};

}  // namespace weir::mirror
