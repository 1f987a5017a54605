// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/leading.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

std::optional<Refused> WhyNotFollowed(const ReplicaState& state, const Followers& followers,
                                      const FollowRequest& request) {
  const LeaderEpoch epoch = state.assignment.leader_epoch;
  if (request.leader_epoch < epoch) return Refused{ErrorCode::kFencedLeaderEpoch};
  // Either the follower has newer metadata than we have, or knows of a reassignment that we do not:
  // it tries again.
  if (request.leader_epoch > epoch || !followers.contains(request.node)) {
    return Refused{ErrorCode::kUnknownLeaderEpoch};
  }
  return std::nullopt;
}

// Then it has everything below the high watermark, and so below the start of the leader's log.
bool IsInSync(const Assignment& record, const FollowRequest& request) {
  return record.isr.contains(request.node) &&
         record.replicas.at(request.node).epoch == request.node_epoch;
}

// Where the follower's log is no front of ours.
std::optional<Diverging> WhereDiverging(const ReplicaState& state, const LeaderEpochs& epochs,
                                        const FollowRequest& request) {
  const Positions& log = state.positions;
  if (request.last_epoch == kNoLeaderEpoch) {
    // It has nothing that could differ.
    if (request.offset > log.end) return Diverging{kNoLeaderEpoch, log.end};
  } else if (auto ours = epochs.EndOf(request.last_epoch, log.end)) {
    if (PLANTED_BUG("replica: any follower is taken for the same")) return std::nullopt;
    // An empty log has nothing to truncate, so it would be told the same again for ever.
    const bool is_empty = request.start == request.offset && request.offset == ours->end &&
                          request.last_epoch <= state.assignment.leader_epoch;
    if ((ours->epoch != request.last_epoch && !is_empty) || ours->end < request.offset) {
      return Diverging{ours->epoch, ours->end};
    }
  } else if (request.offset > log.start || request.last_epoch > state.assignment.leader_epoch) {
    // All that is left here was written by later leaders. Without an epoch, the follower goes back
    // to its own high watermark. One that can be elected must not end below our start, even
    // briefly.
    const bool keeps_front =
        IsInSync(state.assignment, request) && request.last_epoch <= state.assignment.leader_epoch;
    return Diverging{keeps_front ? request.last_epoch : kNoLeaderEpoch, log.start};
  }
  return std::nullopt;
}

}  // namespace

void Leading::Apply(ReplicaState& state) {
  followers_.Apply(state);
  reporter_.RecordChanged();
  Review(state);
}

void Leading::LocalMoved(ReplicaState& state, const Positions& before) {
  CHECK_GE(state.positions.end.value(), before.end.value());
  if (state.positions.end > before.end) state.unverified_end.reset();
  if (state.positions.written > before.written) followers_.Wrote(state, before.written);
  Review(state);
}

void Leading::Review(ReplicaState& state) const {
  // In this order: who has left no longer holds the high watermark, which then judges who may join.
  RaiseHighWatermark(state);
  ReviewIsr(state);
}

void Leading::RaiseHighWatermark(ReplicaState& state) const {
  if (!state.is_sure()) return;
  const Assignment& record = state.assignment;
  if (record.remote) state.RaiseTo(std::min(record.remote->end, state.counted()));
  // Strict: below min.insync.replicas nothing becomes visible, whatever the acks. What left the ISR
  // then had all that is visible, and may be elected (KIP-966).
  if (record.IsUnderMinIsr() && !PLANTED_BUG("replica: visible below the minimum")) return;
  Offset least = state.counted();
  if (PLANTED_BUG("replica: the leader counts what it has not synced")) {
    least = state.positions.written;
  }
  if (!PLANTED_BUG("replica: followers are not waited for")) {
    const PendingIsr& pending = state.pending_isr;
    least = pending.asked() ? followers_.HeldBy(state, pending.MaximalIsr(record.isr), least)
                            : followers_.HeldBy(state, record.isr, least);
  }
  state.RaiseTo(least);
}

void Leading::ReviewIsr(ReplicaState& state) const {
  if (!MayAsk(state) || !state.assignment.replicas.at(state.self).active) return;
  const std::set<NodeId> stalled = followers_.Stalled(state);
  if (stalled.empty() && followers_.AgreeWithIsr(state, CommittedEnd(state))) return;
  const std::set<NodeId> desired = DesiredIsr(state);
  if (desired == state.assignment.isr && stalled.empty()) return;
  AskIsr ask = AskFor(state, desired);
  for (const NodeId node : stalled) {
    if (ask.isr.erase(node) > 0) ask.stalled.insert(node);
  }
  state.pending_isr.Ask(ask);
  state.effects.push_back(ask);
}

Offset Leading::CommittedEnd(const ReplicaState& state) const {
  if (PLANTED_BUG("replica: joins below the high watermark")) return epoch_start_;
  return std::max(epoch_start_, state.high_watermark);
}

std::set<NodeId> Leading::DesiredIsr(const ReplicaState& state) const {
  const Assignment& record = state.assignment;
  std::set<NodeId> desired = followers_.InSync(state, CommittedEnd(state));
  if (desired == record.isr) return desired;
  // The controller removes whom it fences; but a set with such a member would be refused whole.
  std::erase_if(
      desired, [&](NodeId node) { return node != state.self && !record.replicas.at(node).active; });
  return desired;
}

AskIsr Leading::AskFor(const ReplicaState& state, const std::set<NodeId>& isr) const {
  const Assignment& record = state.assignment;
  AskIsr ask{record.leader_epoch, record.partition_epoch, {}};
  for (NodeId node : isr) {
    ask.isr[node] = followers_.EpochOf(node).value_or(record.replicas.at(node).epoch);
  }
  return ask;
}

void Leading::IsrRefused(ReplicaState& state) {
  // A slow disk stalls many partitions for long, and each of their requests is refused.
  const int factor = followers_.Stalled(state).empty() ? 1 : 5;
  ask_not_before_ = state.now + factor * state.config.ask_backoff;
  RaiseHighWatermark(state);
}

bool Leading::YieldsTo(ReplicaState& state, const FollowRequest& request) {
  return !WhyNotFollowed(state, followers_, request) && reporter_.Hear(state, request);
}

FollowAnswer Leading::FollowerFollows(ReplicaState& state, const FollowRequest& request,
                                      const LeaderEpochs& epochs) {
  if (auto refused = WhyNotFollowed(state, followers_, request)) return *refused;
  if (!state.is_sure() && !PLANTED_BUG("unsure: followers are truncated")) {
    return Refused{ErrorCode::kNotLeaderOrFollower};
  }
  if (MustRestart(state, request, epochs)) {
    restarts_[request.node] = state.assignment.remote->end;
    return Refused{ErrorCode::kOffsetMovedToTieredStorage};
  }
  if (request.offset < state.positions.start) return Refused{ErrorCode::kOffsetOutOfRange};
  if (auto diverging = WhereDiverging(state, epochs, request)) return *diverging;
  if (const auto& batch = request.comparison.replaced) return Diverging{batch->epoch, batch->base};
  restarts_.erase(request.node);
  followers_.Follows(state, request, CommittedEnd(state));
  Review(state);
  return Accepted{};
}

bool Leading::MustRestart(const ReplicaState& state, const FollowRequest& request,
                          const LeaderEpochs& epochs) const {
  const std::optional<RemoteEnd>& remote = state.assignment.remote;
  if (!remote) return false;
  // The bucket is about to be dropped, and this log can give a follower everything.
  if (remote->download_start && state.positions.start <= *remote->download_start) return false;
  if (request.offset < state.positions.start) return true;
  if (request.offset >= remote->end && IsInSync(state.assignment, request)) return false;
  // Uploads may be faster than a restart, and the follower would never begin to copy.
  const auto restart = restarts_.find(request.node);
  const bool has_restarted = restart != restarts_.end() && restart->second == request.offset &&
                             request.last_epoch == kNoLeaderEpoch;
  return !has_restarted && ShouldRestart(*remote, {state.positions.start, epochs}, request);
}

void Leading::FollowerAcked(ReplicaState& state, NodeId node, Offset appended, Offset flushed) {
  if (appended > state.positions.end || flushed > appended) return;
  if (followers_.Acked(state, node, appended, flushed)) Review(state);
}

void Leading::FollowerGone(ReplicaState& state, NodeId node, UnfollowReason reason) {
  if (followers_.Gone(state, node, reason)) Review(state);
}

// An earlier leader may have acknowledged all records below the epoch's start.
Instant Leading::HandsOverUntil(const std::set<NodeId>& isr) const {
  const Offset promised = std::max(followers_.promised(), epoch_start_);
  Instant until;
  for (const NodeId node : isr) until = std::max(until, followers_.AwaitedUntil(node, promised));
  return until;
}

Instant Leading::NextDeadline(const ReplicaState& state) const {
  const Instant next = std::min(followers_.NextLag(state), reporter_.NextDeadline(state));
  const bool may_ask_later = !state.pending_isr.asked() && ask_not_before_ > state.now;
  return may_ask_later ? std::min(next, ask_not_before_) : next;
}

}  // namespace weir::replica
