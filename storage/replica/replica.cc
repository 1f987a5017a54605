// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/replica.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

void CheckLawful(const Positions& p) {
  CHECK_LE(p.start.value(), p.durable.value());
  CHECK_LE(p.durable.value(), p.written.value());
  CHECK_LE(p.written.value(), p.end.value());
}

}  // namespace

Replica::Replica(NodeId self, ReplicaConfig config, Positions positions, Instant now,
                 Offset known_high_watermark, bool is_end_unverified)
    : state_{.self = self,
             .config = config,
             .positions = positions,
             .high_watermark = std::clamp(known_high_watermark, positions.start, positions.end),
             .last_request_id = now.ns,
             .now = now} {
  CheckLawful(positions);
  const bool is_unsure =
      (is_end_unverified && !PLANTED_BUG("unsure: a crash is no reason to compare")) ||
      (known_high_watermark > positions.end && !PLANTED_BUG("unsure: a short log is sure"));
  state_.unverified_end = {.is_sure = !is_unsure, .saved_high_watermark = known_high_watermark};
}

void Replica::Apply(const Assignment& assignment, Instant now) {
  CHECK(!is_cutting());
  state_.now = now;
  if (assignment.partition_epoch < state_.assignment.partition_epoch) return;
  if (assignment.leader_epoch < state_.assignment.leader_epoch) return;

  const Assignment before = std::exchange(state_.assignment, assignment);
  const bool is_same_reign =
      before.leader == assignment.leader && before.leader_epoch == assignment.leader_epoch;
  state_.pending_isr.RecordIs(assignment.partition_epoch);
  const bool is_replica = assignment.replicas.contains(state_.self);

  if (!is_replica || assignment.leader == kNoNode) {
    if (following()) state_.effects.push_back(Disconnect{before.leader});
    role_ = Offline{};
  } else if (assignment.leader == state_.self) {
    if (following()) state_.effects.push_back(Disconnect{before.leader});
    if (!leads() || !is_same_reign) BecomeLeader();
    leading()->Apply(state_);
  } else if (following() && is_same_reign) {
    following()->Apply(state_, before);
  } else {
    BecomeFollower(before);
  }
}

// After an unclean election, another running replica may have all of this log and more.
void Replica::BecomeLeader() {
  const Assignment& record = state_.assignment;
  const bool has_led = state_.positions.last_epoch >= record.leader_epoch;
  if (record.is_unclean && !has_led && state_.is_sure()) {
    state_.unverified_end = {.is_sure = false, .saved_high_watermark = state_.high_watermark};
  }
  role_ = Leading(state_);
}

void Replica::BecomeFollower(const Assignment& before) {
  const NodeId leader = state_.assignment.leader;
  const bool is_connected = following() && before.leader == leader;
  const bool is_stream_open = is_connected && following()->is_stream_open();
  if (!is_connected) {
    if (following()) state_.effects.push_back(Disconnect{before.leader});
    state_.effects.push_back(Connect{leader});
  }
  role_ = Following(state_, is_stream_open);
}

void Replica::LocalMoved(const Positions& positions, Instant now) {
  CheckLawful(positions);
  state_.now = now;
  const Positions before = std::exchange(state_.positions, positions);
  state_.RaiseTo(positions.start);
  if (leading()) leading()->LocalMoved(state_, before);
  if (following()) following()->LocalMoved(state_);
}

void Replica::Cut(const Positions& positions, Instant now) {
  CHECK(is_cutting());
  state_.now = now;
  state_.positions = positions;
  if (state_.unverified_end && positions.end < state_.high_watermark) {
    // Committed records were truncated on purpose.
    Offset& saved = state_.unverified_end->saved_high_watermark;
    saved = std::min(saved, positions.end);
  }
  state_.high_watermark = std::clamp(state_.high_watermark, positions.start, positions.end);
  if (following()) return following()->FollowAnew(state_);
  role_ = Offline{};
}

void Replica::RestartAtRemoteEnd() {
  CHECK(std::holds_alternative<Offline>(role_));
  CHECK(state_.assignment.remote.has_value());
  role_ = Offline{.is_cutting = true};
  state_.effects.push_back(RestartAt{state_.assignment.remote->end});
}

void Replica::Truncate(Offset end) {
  CHECK(std::holds_alternative<Offline>(role_));
  role_ = Offline{.is_cutting = true};
  if (end < state_.positions.start) {
    state_.effects.push_back(RestartAt{end});
  } else {
    state_.effects.push_back(TruncateTo{end});
  }
}

void Replica::Tick(Instant now) {
  state_.now = now;
  if (leading()) leading()->Review(state_);
  if (following()) following()->Tick(state_);
}

Instant Replica::NextDeadline() const {
  if (leading()) return leading()->NextDeadline(state_);
  if (following()) return following()->NextDeadline(state_);
  return Instant::Never();
}

bool Replica::YieldsTo(const FollowRequest& request, Instant now) {
  state_.now = now;
  return leads() && leading()->YieldsTo(state_, request);
}

void Replica::ReviewLogs(const LogFaults& faults) {
  if (leading()) leading()->reporter().Review(state_, faults, leading()->followers());
}

void Replica::HearVerdict(int64_t report_id, bool is_confirmed, Instant now) {
  state_.now = now;
  if (!leading()) return;
  leading()->reporter().HearVerdict(state_, report_id, is_confirmed);
  leading()->Review(state_);
}

FollowAnswer Replica::FollowerFollows(const FollowRequest& request, const LeaderEpochs& epochs,
                                      Instant now) {
  state_.now = now;
  if (!leads()) return Refused{ErrorCode::kNotLeaderOrFollower};
  return leading()->FollowerFollows(state_, request, epochs);
}

void Replica::FollowerAcked(NodeId node, Offset appended, Offset flushed, Instant now) {
  state_.now = now;
  if (leading()) leading()->FollowerAcked(state_, node, appended, flushed);
}

void Replica::FollowerStartsAt(NodeId node, Offset start) {
  if (leading()) leading()->followers().StartsAt(node, start);
}

void Replica::FollowerIsCleanTo(NodeId node, Offset clean_end) {
  if (leading()) leading()->followers().IsCleanTo(node, clean_end);
}

void Replica::FollowerIsCorruptTo(NodeId node, Offset corrupt_end) {
  if (leading()) leading()->followers().IsCorruptTo(node, corrupt_end);
}

void Replica::FollowerGone(NodeId node, Instant now, UnfollowReason reason) {
  state_.now = now;
  if (leading()) leading()->FollowerGone(state_, node, reason);
}

void Replica::IsrRefused(PartitionEpoch partition_epoch, ErrorCode code, Instant now) {
  state_.now = now;
  if (!state_.pending_isr.Refuse(partition_epoch, code)) return;
  if (leading()) leading()->IsrRefused(state_);
}

// With the epochs of then: who has registered again since did not follow in its present life.
void Replica::SessionRenewed() {
  if (const auto& asked = state_.pending_isr.asked()) state_.effects.push_back(*asked);
  if (leading()) leading()->reporter().SessionRenewed();
}

void Replica::StreamOpened(Instant now) {
  state_.now = now;
  if (following()) following()->StreamOpened(state_);
}

void Replica::StreamEnded(Instant now) {
  state_.now = now;
  if (following()) following()->StreamEnded();
}

Following* Replica::Hears(LeaderEpoch epoch, int64_t follow_id) {
  if (!following() || epoch != state_.assignment.leader_epoch) return nullptr;
  return following()->Hears(follow_id) ? following() : nullptr;
}

bool Replica::TakesData(LeaderEpoch epoch, int64_t follow_id, Offset offset, Instant now) {
  state_.now = now;
  Following* heard = Hears(epoch, follow_id);
  return heard && heard->TakesData(state_, offset);
}

void Replica::DataRefused(Instant now) {
  state_.now = now;
  if (following()) following()->FollowLater(state_);
}

void Replica::LeaderHighWatermark(LeaderEpoch epoch, int64_t follow_id, Offset high_watermark) {
  if (Following* heard = Hears(epoch, follow_id))
    heard->LeaderHighWatermark(state_, high_watermark);
}

void Replica::LeaderCommittedEnd(LeaderEpoch epoch, int64_t follow_id, Offset end) {
  if (Following* heard = Hears(epoch, follow_id)) heard->LeaderCommittedEnd(state_, end);
}

void Replica::LeaderDiverges(LeaderEpoch epoch, int64_t follow_id, Diverging where,
                             const LeaderEpochs& own, Instant now) {
  state_.now = now;
  if (Following* heard = Hears(epoch, follow_id)) heard->LeaderDiverges(state_, where, own);
}

void Replica::LeaderRefuses(LeaderEpoch epoch, int64_t follow_id, ErrorCode code,
                            Offset leader_start, Instant now) {
  state_.now = now;
  if (Following* heard = Hears(epoch, follow_id)) heard->LeaderRefuses(state_, code, leader_start);
}

bool Replica::serves() const {
  return leads() && (!leading()->reporter().AwaitsConfirmation(state_) ||
                     PLANTED_BUG("unsure: the leader appends"));
}

Offset Replica::high_watermark_to_save() const {
  const Offset saved = is_sure() ? Offset(0) : state_.unverified_end->saved_high_watermark;
  return std::max(saved, state_.high_watermark);
}

bool Replica::is_cutting() const {
  if (const auto* offline = std::get_if<Offline>(&role_)) return offline->is_cutting;
  return following() && following()->is_cutting();
}

bool Replica::MayShow() const {
  return following() && following()->is_reconciled() && state_.assignment.isr.contains(state_.self);
}

bool Replica::SharesLeadersLog() const {
  return (leads() && is_sure()) || (following() && following()->is_reconciled());
}

bool Replica::KnowsHighWatermark() const {
  return leads() && leading()->KnowsHighWatermark(state_);
}

std::set<NodeId> Replica::MaximalIsr() const {
  return state_.pending_isr.MaximalIsr(state_.assignment.isr);
}

std::map<NodeId, Offset> Replica::InSyncWith(Offset offset) const {
  if (!leads()) return {};
  return leading()->followers().InSyncWith(state_.assignment.isr, offset);
}

std::set<NodeId> Replica::AwaitedReplicas() const {
  if (!leads()) return {};
  std::set<NodeId> awaited = leading()->followers().AwaitedAmong(state_, MaximalIsr());
  if (counted() <= high_watermark()) awaited.insert(state_.self);
  return awaited;
}

Received Replica::ReceivedByFollowers(Instant now) {
  CHECK(leads());
  state_.now = now;
  return leading()->followers().ReceivedBy(state_);
}

void Replica::AcksWanted(Instant now) {
  state_.now = now;
  if (following()) following()->AcksWanted(state_);
}

void Replica::Promised(Offset end) {
  if (leading()) leading()->followers().Promised(end);
}

Instant Replica::HandsOverUntil(const std::set<NodeId>& isr) const {
  if (leading()) return serves() ? leading()->HandsOverUntil(isr) : Instant();
  return following() && isr.contains(state_.self) ? following()->FedUntil() : Instant();
}

int64_t Replica::HandoverProgress(const std::set<NodeId>& isr) const {
  int64_t sum = 0;
  for (const NodeId node : isr)
    sum += leading() ? leading()->followers().AppendedBy(node).value() : 0;
  return sum;
}

std::vector<NodeId> Replica::HoldersOf(Offset from, Offset to) const {
  if (!leads()) return {};
  return leading()->followers().HoldersOf(from, to);
}

bool Replica::IsFollowedByAll() const {
  return leads() && std::ranges::all_of(state_.assignment.replicas, [this](const auto& replica) {
           return replica.first == state_.self || leading()->followers().EpochOf(replica.first);
         });
}

Offset Replica::LowWatermark() const {
  const Offset own = state_.positions.start;
  return leads() ? leading()->followers().LowWatermark(state_.assignment.isr, own) : own;
}

Offset Replica::CleanEverywhere(Offset own) const {
  return leads() ? leading()->followers().CleanEverywhere(own) : Offset(0);
}

}  // namespace weir::replica
