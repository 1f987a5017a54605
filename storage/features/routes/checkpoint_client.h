// SPDX-License-Identifier: Apache-2.0
// Reads and writes one checkpoint at its coordinator, wherever that is, until it responds.
// One strand.
#pragma once

#include <optional>
#include <string>

#include "common/host/deadline_timer.h"
#include "proto/node/routing.pb.h"
#include "storage/features/routes/assignment.h"
#include "storage/features/routes/retries.h"

namespace weir::route {

class CheckpointClient {
 public:
  using Versioned = node::v1::VersionedCheckpoint;

  // `assignment` outlives it.
  explicit CheckpointClient(const Assignment& assignment);

  // As Routing.SwapCheckpoint, one at a time. `done` never comes within the call.
  void Swap(Versioned proposed, Callback<void(Versioned stored)> done);
  bool is_busy() const { return done_ != nullptr; }
  std::optional<Obstacle> obstacle() const { return retries_.Lasting(assignment_.Now()); }

 private:
  void Attempt();
  void Send();
  void RetryLater(const std::string& why);

  const Assignment& assignment_;
  node::v1::SwapCheckpointRequest request_;
  Callback<void(Versioned)> done_;
  Retries retries_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::route
