// SPDX-License-Identifier: Apache-2.0
// A replica as the leader of one leader epoch: whose Follow it takes, how far the high watermark
// goes, which ISR it asks for.
#pragma once

#include <map>
#include <set>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/followers.h"
#include "storage/replica/log_reporter.h"
#include "storage/replica/replica_state.h"

namespace weir::replica {

class Leading {
 public:
  // It knows no followers before Apply.
  explicit Leading(const ReplicaState& state)
      : epoch_start_(state.positions.end), ask_not_before_(state.now), reporter_(state.now) {}

  // The partition's record has changed, but not the leader epoch.
  void Apply(ReplicaState& state);
  // The local log has moved on from `before`.
  void LocalMoved(ReplicaState& state, const Positions& before);
  // Raises the high watermark as far as all allow, then asks for another ISR if one is due.
  void Review(ReplicaState& state) const;
  // The controller has refused the ISR that was asked for.
  void IsrRefused(ReplicaState& state);

  // As in Replica.
  bool YieldsTo(ReplicaState& state, const FollowRequest& request);
  FollowAnswer FollowerFollows(ReplicaState& state, const FollowRequest& request,
                               const LeaderEpochs& epochs);
  void FollowerAcked(ReplicaState& state, NodeId node, Offset appended, Offset flushed);
  void FollowerGone(ReplicaState& state, NodeId node, UnfollowReason reason);

  // What is committed, by this leader or an earlier one, ends there at the latest.
  Offset CommittedEnd(const ReplicaState& state) const;
  // The high watermark has reached all that an earlier leader may have shown.
  bool KnowsHighWatermark(const ReplicaState& state) const {
    return state.high_watermark >= epoch_start_;
  }
  Instant NextDeadline(const ReplicaState& state) const;
  // As in Replica.
  Instant HandsOverUntil(const std::set<NodeId>& isr) const;

  // What they tell that needs no review goes to them at once.
  Followers& followers() { return followers_; }
  const Followers& followers() const { return followers_; }
  LogReporter& reporter() { return reporter_; }
  const LogReporter& reporter() const { return reporter_; }

 private:
  bool MustRestart(const ReplicaState& state, const FollowRequest& request,
                   const LeaderEpochs& epochs) const;
  void RaiseHighWatermark(ReplicaState& state) const;
  void ReviewIsr(ReplicaState& state) const;
  bool MayAsk(const ReplicaState& state) const {
    return !state.pending_isr.asked() && state.now >= ask_not_before_;
  }
  std::set<NodeId> DesiredIsr(const ReplicaState& state) const;
  AskIsr AskFor(const ReplicaState& state, const std::set<NodeId>& isr) const;

  // Where this leader's own records begin. Who has not reached it may lack what an earlier leader
  // committed, and does not join the ISR.
  Offset epoch_start_;
  Instant ask_not_before_;
  Followers followers_;
  LogReporter reporter_;
  // Where followers were asked to restart their logs, until they follow.
  std::map<NodeId, Offset> restarts_;
};

}  // namespace weir::replica
