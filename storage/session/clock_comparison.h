// SPDX-License-Identifier: Apache-2.0
// A node's clock beside the others: with its heartbeats it asks the controller what time it is, and
// says what came of the question before. One strand.
#pragma once

#include <optional>

#include "common/host/agreed_clock.h"
#include "proto/node/session.pb.h"

namespace weir::session {

class ClockComparison {
 public:
  explicit ClockComparison(const host::Clock& clock) : clock_(clock) {}

  // A session is open. What was agreed on last holds until its controller says something else.
  void Begin();

  // Puts the question into the heartbeat, where it is time for one.
  void Ask(node::v1::Heartbeat* heartbeat);

  // Nothing where that was no answer to a question, or took too long to be one.
  std::optional<host::ClusterTime> Answered(const node::v1::ClockAnswer& answer);

 private:
  void Tell();

  const host::Clock& clock_;
  host::ClusterTime known_;
  // When the question was sent that is not answered yet.
  std::optional<Instant> asked_;
  Instant next_;
  // Beside the controller's count.
  std::optional<int64_t> ahead_ms_;
  // As it was told last.
  bool is_off_ = false;
};

}  // namespace weir::session
