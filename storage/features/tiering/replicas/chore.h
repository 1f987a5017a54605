// SPDX-License-Identifier: Apache-2.0
// Runs a background task again and again, one at a time. A task that awaits a log is destroyed if
// that log is, so this also notices a task that never ends. One strand.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::tier {

class Chore {
 public:
  // The pause before the next step. Nothing: until Wake.
  using Pause = std::optional<Duration>;

  Chore(host::Host host, std::function<host::Task<Pause>()> step)
      : clock_(host.clock), step_(std::move(step)), timer_(host.strand, [this] { Run(); }) {}

  void Wake() {
    is_woken_ = true;
    timer_.Set(clock_.Now());
  }

 private:
  void Run() {
    timer_.Set(clock_.Now() + std::chrono::seconds(1));
    if (!running_.expired()) return;
    is_woken_ = false;
    auto running = std::make_shared<bool>();
    running_ = running;
    host::Spawn<Pause>(step_(), lifetime_.Bind([this, running](Pause pause) {
      running_.reset();
      if (is_woken_) pause = Duration::zero();
      timer_.Set(pause ? clock_.Now() + *pause : Instant::Never());
    }));
  }

  const host::Clock& clock_;
  const std::function<host::Task<Pause>()> step_;
  std::weak_ptr<bool> running_;
  bool is_woken_ = false;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
