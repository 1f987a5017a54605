// SPDX-License-Identifier: Apache-2.0
// Runs one kind of round again and again, never two at once. One strand.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/link/waits.h"

namespace weir::mirror {

class Repeater {
 public:
  // Returns the time until the next round. Nothing: it comes with a Wake.
  using Round = std::function<host::Task<std::optional<Duration>>()>;

  // The first round begins after this call. The repeater and the scope end together.
  Repeater(const Scope& scope, Round round)
      : scope_(scope), round_(std::move(round)), alarm_(scope.core()->host.strand) {
    host::Spawn(Repeat());
  }

  // A round begins at once, or after the one that is running.
  void Wake() {
    is_due_ = true;
    alarm_.Wake();
  }

 private:
  host::Task<void> Repeat() {
    std::optional<Duration> pause;
    while (true) {
      if (is_due_) pause = Duration::zero();
      co_await alarm_.SleepUntil(pause ? scope_.Now() + *pause : Instant::Never());
      is_due_ = false;
      pause = co_await round_();
    }
  }

  const Scope& scope_;
  const Round round_;
  bool is_due_ = true;
  Alarm alarm_;
};

}  // namespace weir::mirror
