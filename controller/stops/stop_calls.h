// SPDX-License-Identifier: Apache-2.0
// weir.raft.v1.Stops, both ends: a controller asks the active one whether it may stop, and answers
// that while it is the active one. One strand.
#pragma once

#include <optional>
#include <string>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/stops/voter_stops.h"

namespace weir::stops {

class StopCalls {
 public:
  explicit StopCalls(host::Host host) : host_(host), timer_(host.strand, [this] { Ask(); }) {}

  host::Methods Methods();
  // Before all that follows; `quorum` is there whenever the strand runs.
  void Serve(const quorum::Quorum* quorum, DirectoryId self);
  void SetActive(bool is_active);

  // `go` comes when the quorum can do without this controller, when there is no quorum left to
  // keep, or after `wait`.
  void AwaitLeave(Duration wait, Callback<void()> go);

 private:
  void Ask();
  void Answered(const std::string& why_not);
  void AskLater();

  host::Host host_;
  const quorum::Quorum* quorum_ = nullptr;
  DirectoryId self_;
  // While this controller is the active one.
  std::optional<VoterStops> stops_;

  Callback<void()> go_;
  Instant deadline_;
  Instant answered_at_;
  std::string told_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::stops
