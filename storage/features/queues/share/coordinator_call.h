// SPDX-License-Identifier: Apache-2.0
// One call at a time to a share group's coordinator, repeated at whichever node that is until it
// has a final response. One strand; `done` never comes within the call.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "common/host/deadline_timer.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

class CoordinatorCall {
 public:
  // The tenure outlives it.
  explicit CoordinatorCall(const Tenure& tenure);

  bool is_busy() const { return done_ != nullptr; }

  // `encode` makes the request of each attempt.
  void Start(std::string method, std::function<Pieces()> encode,
             Callback<void(Answer<Bytes>)> done);

  // If the coordinator has moved, the call is repeated there without waiting for the old one.
  void ImageChanged();

 private:
  // The coordinator's node and leader epoch.
  using Target = std::pair<NodeId, LeaderEpoch>;

  Target FindTarget() const;
  void Attempt();
  void Receive(uint64_t attempt, Answer<Bytes> response);

  const Tenure& tenure_;
  std::string method_;
  std::function<Pieces()> encode_;
  Callback<void(Answer<Bytes>)> done_;
  Target target_;
  // Responses to earlier attempts are ignored.
  uint64_t attempt_ = 0;
  Duration pause_{};
  host::DeadlineTimer retry_;
  Lifetime lifetime_;
};

}  // namespace weir::share
