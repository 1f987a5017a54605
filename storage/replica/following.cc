// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/following.h"

#include <algorithm>
#include <chrono>

#include "common/base/planted_bug.h"

namespace weir::replica {

Following::Following(ReplicaState& state, bool stream_open)
    : stream_open_(stream_open),
      follow_not_before_(state.now),
      backoff_(state.config.follow_backoff),
      leader_expected_until_(state.now + state.config.follow_expected_within) {
  if (PLANTED_BUG("replica: a new follower cuts to its high watermark")) {
    CutTo(state, state.high_watermark);
  }
  FollowIfReady(state);
}

void Following::Apply(ReplicaState& state, const Assignment& before) {
  auto member = before.replicas.find(state.self);
  const bool is_registered_anew =
      member == before.replicas.end() ||
      member->second.epoch != state.assignment.replicas.at(state.self).epoch;
  // The leader must hear the epoch of our present registration, or will never let us in.
  if (is_registered_anew) FollowAnew(state);
  // A leader of the last release names no committed end, but admits only who has reached it.
  const bool has_joined =
      !before.isr.contains(state.self) && state.assignment.isr.contains(state.self);
  if (was_accepted_ && has_joined) state.unverified_end.reset();
}

void Following::LeaderCommittedEnd(ReplicaState& state, Offset end) {
  // What is committed later rests on what this replica acknowledges now.
  if (!committed_end_) committed_end_ = end;
  BecomeSureIfCaughtUp(state);
}

void Following::BecomeSureIfCaughtUp(ReplicaState& state) const {
  if (!committed_end_) return;
  if (state.counted() >= *committed_end_ || PLANTED_BUG("unsure: any follower is sure")) {
    state.unverified_end.reset();
  }
}

void Following::LocalMoved(ReplicaState& state) {
  FollowIfReady(state);
  AcknowledgeIfMoved(state);
  RaiseHighWatermark(state);
  BecomeSureIfCaughtUp(state);
}

void Following::StreamOpened(ReplicaState& state) {
  stream_open_ = true;
  FollowIfReady(state);
}

void Following::StreamEnded() {
  stream_open_ = false;
  leader_expected_until_ = {};
  if (phase_ != Phase::kCutting) phase_ = Phase::kWaiting;
}

// A Follow says what is *in* the log: it waits until all that has offsets is written.
bool Following::IsReady(const ReplicaState& state) const {
  return phase_ == Phase::kWaiting && stream_open_ &&
         state.positions.written == state.positions.end;
}

Instant Following::NextDeadline(const ReplicaState& state) const {
  return IsReady(state) ? follow_not_before_ : Instant::Never();
}

void Following::FollowIfReady(ReplicaState& state) {
  if (!IsReady(state) || state.now < follow_not_before_) return;
  const Assignment& record = state.assignment;
  const Positions& log = state.positions;
  phase_ = Phase::kAsked;
  asked_at_ = state.now;
  follow_id_ = ++state.last_request_id;
  acked_appended_ = log.end;
  acked_flushed_ = log.durable;
  state.effects.push_back(FollowFrom{.leader = record.leader,
                                     .follow_id = follow_id_,
                                     .request = {.node = state.self,
                                                 .node_epoch = record.replicas.at(state.self).epoch,
                                                 .leader_epoch = record.leader_epoch,
                                                 .offset = log.end,
                                                 .last_epoch = log.last_epoch,
                                                 .flushed = log.durable,
                                                 .start = log.start}});
}

// The response to a Follow waits behind the records of other partitions. A leader that hangs
// never sends it.
Instant Following::FedUntil() const {
  constexpr Duration kResponseWithin = std::chrono::seconds(30);
  const bool expects_leader = leader_expected_until_ != Instant();
  if (phase_ == Phase::kAsked && expects_leader) return asked_at_ + kResponseWithin;
  return is_reconciled() ? Instant::Never() : leader_expected_until_;
}

void Following::FollowAnew(ReplicaState& state) {
  phase_ = Phase::kWaiting;
  follow_not_before_ = state.now;
  FollowIfReady(state);
}

void Following::FollowLater(const ReplicaState& state) {
  phase_ = Phase::kWaiting;
  follow_not_before_ = state.now + backoff_;
  backoff_ = std::min(backoff_ * 2, state.config.follow_backoff_max);
}

bool Following::Hears(int64_t follow_id) const {
  return follow_id == follow_id_ && (phase_ == Phase::kAsked || phase_ == Phase::kReconciled);
}

bool Following::TakesData(const ReplicaState& state, Offset offset) {
  if (offset != state.positions.end) {
    FollowLater(state);
    return false;
  }
  phase_ = Phase::kReconciled;
  return true;
}

void Following::LeaderHighWatermark(ReplicaState& state, Offset high_watermark) {
  phase_ = Phase::kReconciled;
  was_accepted_ = true;
  if (state.unverified_end) state.unverified_end->has_followed = true;
  backoff_ = state.config.follow_backoff;
  leader_high_watermark_ = std::max(leader_high_watermark_, high_watermark);
  AcknowledgeIfMoved(state);
  RaiseHighWatermark(state);
}

void Following::RaiseHighWatermark(ReplicaState& state) const {
  // What the leader has not taken for the same as its own is not shown.
  if (phase_ != Phase::kReconciled) return;
  state.RaiseTo(std::min(leader_high_watermark_, state.counted()));
}

void Following::AcksWanted(const ReplicaState& state) {
  acks_writes_until_ = state.now + 2 * kAcksWantedEvery;
}

void Following::AcknowledgeIfMoved(ReplicaState& state) {
  if (phase_ != Phase::kReconciled) return;
  const Assignment& record = state.assignment;
  const Positions& log = state.positions;
  Offset counts = state.counted();
  if (PLANTED_BUG("replica: a follower says synced for written")) counts = log.written;
  const bool reports_write = state.now < acks_writes_until_ && log.written > acked_appended_;
  if (counts <= record.Counted(acked_appended_, acked_flushed_) && !reports_write) return;
  acked_appended_ = log.written;
  acked_flushed_ = log.durable;
  Offset flushed = log.durable;
  if (PLANTED_BUG("replica: a follower says synced for written")) flushed = log.written;
  state.effects.push_back(Acknowledge{record.leader, record.leader_epoch, log.written, flushed});
}

void Following::LeaderDiverges(ReplicaState& state, Diverging where, const LeaderEpochs& own) {
  // Where we lack the leader's epoch too, cutting to our own next lower one and following again
  // finds the common part in as many rounds as there are epochs between (KIP-279).
  auto ours = own.EndOf(where.epoch, state.positions.end);
  Offset own_end = ours ? ours->end : state.positions.start;
  // The leader has deleted all of our epochs, and names its log start offset. What we know to be
  // committed below that has not diverged.
  const bool is_older = own.latest() <= state.assignment.leader_epoch;
  if (where.epoch == kNoLeaderEpoch && is_older) own_end = std::max(own_end, state.high_watermark);
  CutTo(state, std::max(Offset(0), std::min(where.end, own_end)));
  if (phase_ != Phase::kCutting) FollowLater(state);
}

void Following::LeaderRefuses(ReplicaState& state, ErrorCode code, Offset leader_start) {
  // A leader that has yet to learn of this epoch will accept a later Follow.
  if (code != ErrorCode::kUnknownLeaderEpoch) leader_expected_until_ = {};
  const bool is_behind = code == ErrorCode::kOffsetOutOfRange && leader_start > state.positions.end;
  if (is_behind || code == ErrorCode::kOffsetMovedToTieredStorage) {
    phase_ = Phase::kCutting;
    state.effects.push_back(RestartAt{leader_start});
    return;
  }
  FollowLater(state);
}

void Following::CutTo(ReplicaState& state, Offset target) {
  if (target >= state.positions.end) return;
  phase_ = Phase::kCutting;
  if (target < state.positions.start) {
    state.effects.push_back(RestartAt{target});
  } else {
    state.effects.push_back(TruncateTo{target});
  }
}

}  // namespace weir::replica
