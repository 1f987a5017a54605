// SPDX-License-Identifier: Apache-2.0
// What a replica knows in any role. Its roles are passed it with each call and keep no reference,
// so that a Replica is a value.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/assignment.h"
#include "storage/replica/effects.h"
#include "storage/replica/pending_isr.h"
#include "storage/replica/positions.h"
#include "storage/replica/remote_end.h"

namespace weir::replica {

struct ReplicaConfig {
  // An in-sync replica that has lacked something for this long leaves the ISR.
  Duration lag_max = std::chrono::seconds(10);
  // Between a refused ask for an ISR and the next.
  Duration ask_backoff = std::chrono::milliseconds(200);
  // Between a refused Follow and the next; doubles up to the last.
  Duration follow_backoff = std::chrono::milliseconds(20);
  Duration follow_backoff_max = std::chrono::milliseconds(250);
  // For this long after a leader epoch has begun or a stream has ended, a handover expects a
  // Follow.
  Duration follow_expected_within = std::chrono::seconds(1);
};

// A log that has just been opened may have lost committed batches from its end without a trace.
struct UnverifiedEnd {
  // A leader that is sure waits for nobody, but still gives way to an eligible log that has more.
  bool is_sure;
  Offset saved_high_watermark;
  // A leader has accepted this replica as its follower.
  bool has_followed = false;
};

struct ReplicaState {
  const NodeId self;
  const ReplicaConfig config = {};
  Assignment assignment = {};
  Positions positions = {};
  // Invariant: never falls, but by a cut of the local log below it.
  Offset high_watermark = {};
  // Grows over all roles, so that answers to an earlier role's Follow or report are never taken for
  // ours.
  int64_t last_request_id = 0;
  // Of the last input.
  Instant now = {};
  PendingIsr pending_isr = {};
  std::vector<Effect> effects = {};
  // Nothing once the replica has caught up as a follower, or has appended as leader.
  std::optional<UnverifiedEnd> unverified_end = {};

  bool is_sure() const { return !unverified_end || unverified_end->is_sure; }
  // One past what is safe on this replica alone, as the topic's durability counts.
  Offset counted() const { return assignment.Counted(positions.written, positions.durable); }
  void RaiseTo(Offset to) {
    if (to <= high_watermark) return;
    high_watermark = to;
    effects.push_back(RaiseHighWatermark{to});
  }
};

}  // namespace weir::replica
