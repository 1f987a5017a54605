// SPDX-License-Identifier: Apache-2.0
// How a coroutine waits for time to pass on its strand. With a `lifetime` that has ended by then,
// the coroutine is destroyed instead of resumed.
#pragma once

#include <utility>

#include "common/base/callback.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::host {
namespace internal {

inline Strand::Task Within(const Lifetime* lifetime, Strand::Task task) {
  if (lifetime == nullptr) return task;
  return lifetime->Bind(std::move(task));
}

}  // namespace internal

inline auto SleepUntil(Strand& strand, Instant when, const Lifetime* lifetime = nullptr) {
  return AwaitDone([&strand, when, lifetime](auto done) {
    strand.RunAt(when, internal::Within(lifetime, std::move(done)));
  });
}

inline auto Sleep(const Host& host, Duration duration, const Lifetime* lifetime = nullptr) {
  return SleepUntil(host.strand, host.clock.Now() + duration, lifetime);
}

// Lets everything run that was posted before.
inline auto Yield(Strand& strand, const Lifetime* lifetime = nullptr) {
  return AwaitDone(
      [&strand, lifetime](auto done) { strand.Post(internal::Within(lifetime, std::move(done))); });
}

}  // namespace weir::host
