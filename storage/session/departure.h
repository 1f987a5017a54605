// SPDX-License-Identifier: Apache-2.0
// A node's stop in order, from its wish until it may go: it asks again while the controller holds
// it, insists when its wait is over, and goes unrelieved where no controller answers. One strand.
#pragma once

#include <functional>
#include <string>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"

namespace weir::session {

class Departure {
 public:
  struct Config {
    // For how long it lets itself be held, and for how long no answer may come.
    Duration wait;
    Duration patience;
    std::function<void(bool can_wait)> ask;
    // A quarter of the patience has passed without a response.
    std::function<void()> unanswered;
    std::function<void()> go;
  };

  Departure(host::Host host, Config config);

  // At first, and on every new session.
  void Ask();
  void Held(const std::string& why);
  void Relieved();

 private:
  void AwaitResponse();
  void Go();

  const host::Clock& clock_;
  const Config config_;
  const Instant waits_until_;
  // Why it is held, as the log has it, and since when.
  std::string told_;
  Instant told_at_;
  host::DeadlineTimer ask_timer_;
  host::DeadlineTimer silence_timer_;
  host::DeadlineTimer patience_timer_;
  bool is_relieved_ = false;
};

}  // namespace weir::session
