// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/followers.h"

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

constexpr Duration kAboutToJoinWithin = std::chrono::seconds(1);

}  // namespace

void Followers::Apply(const ReplicaState& state) {
  const Assignment& record = state.assignment;
  std::erase_if(followers_,
                [&](const auto& entry) { return !record.replicas.contains(entry.first); });
  for (const auto& [node, member] : record.replicas) {
    if (node == state.self) continue;
    // It may be reopening its log, which takes much longer than learning of a new epoch.
    followers_.try_emplace(node, Progress{.expected_until = state.now + state.config.lag_max});
  }
  // Members of the ISR are given a whole lag_max to be heard of.
  for (auto& [node, progress] : followers_) {
    if (record.isr.contains(node) && !progress.caught_up) progress.caught_up = state.now;
  }
}

void Followers::Wrote(const ReplicaState& state, Offset before) {
  for (auto& [node, progress] : followers_) {
    if (progress.is_following && Counted(state, progress) >= before) progress.caught_up = state.now;
  }
  write_times_.Wrote(before, state.now, state.config.lag_max);
}

void Followers::Follows(const ReplicaState& state, const FollowRequest& request,
                        Offset committed_end) {
  Progress& progress = followers_.at(request.node);
  progress.is_following = true;
  progress.has_left = false;
  progress.epoch = request.node_epoch;
  progress.start = request.start;
  progress.clean_end = request.clean_end;
  progress.corrupt_end = request.corrupt_end;
  progress.unsure_end = request.is_unsure ? committed_end : Offset(0);
  progress.may_lack_end = request.may_lack_end;
  progress.appended = request.offset;
  progress.flushed = std::min(request.flushed, request.offset);
  NoteCaughtUp(state, progress);
}

bool Followers::Acked(const ReplicaState& state, NodeId node, Offset appended, Offset flushed) {
  Progress* progress = WhoFollows(node);
  if (!progress) return false;
  progress->appended = std::max(progress->appended, appended);
  progress->flushed = std::max(progress->flushed, flushed);
  NoteCaughtUp(state, *progress);
  return true;
}

bool Followers::StartsAt(NodeId node, Offset start) {
  Progress* progress = WhoFollows(node);
  if (progress) progress->start = start;
  return progress != nullptr;
}

bool Followers::IsCleanTo(NodeId node, Offset clean_end) {
  Progress* progress = WhoFollows(node);
  if (progress) progress->clean_end = clean_end;
  return progress != nullptr;
}

void Followers::IsCorruptTo(NodeId node, Offset corrupt_end) {
  if (Progress* progress = WhoFollows(node)) progress->corrupt_end = corrupt_end;
}

bool Followers::Gone(const ReplicaState& state, NodeId node, UnfollowReason reason) {
  // Who had everything until now has not lagged since the last write, however long ago that was.
  if (Progress* progress = WhoFollows(node)) {
    NoteCaughtUp(state, *progress);
    progress->is_following = false;
    progress->has_left = reason.has_left;
    progress->expected_until =
        reason.has_left ? Instant() : state.now + state.config.follow_expected_within;
    if (reason.will_return) progress->expected_until = state.now + state.config.lag_max;
  }
  return contains(node);
}

Followers::Progress* Followers::WhoFollows(NodeId node) {
  auto follower = followers_.find(node);
  const bool follows = follower != followers_.end() && follower->second.is_following;
  return follows ? &follower->second : nullptr;
}

void Followers::NoteCaughtUp(const ReplicaState& state, Progress& progress) const {
  const Offset has = Counted(state, progress);
  const std::optional<Instant> at =
      has >= state.positions.written ? state.now : write_times_.LastEndedAt(has);
  if (at && (!progress.caught_up || *progress.caught_up < *at)) progress.caught_up = at;
}

std::optional<NodeEpoch> Followers::EpochOf(NodeId node) const {
  auto follower = followers_.find(node);
  if (follower == followers_.end() || !follower->second.is_following) return std::nullopt;
  return follower->second.epoch;
}

Offset Followers::AppendedBy(NodeId node) const {
  auto follower = followers_.find(node);
  return follower != followers_.end() ? follower->second.appended : Offset(0);
}

Instant Followers::AwaitedUntil(NodeId node, Offset end) const {
  auto follower = followers_.find(node);
  if (follower == followers_.end()) return {};
  const Progress& progress = follower->second;
  if (progress.appended >= end) return {};
  return progress.is_following ? Instant::Never() : progress.expected_until;
}

bool Followers::IsCaughtUp(const ReplicaState& state, const Progress& progress) {
  if (Counted(state, progress) >= state.positions.written) return true;
  return progress.caught_up && state.now - *progress.caught_up < state.config.lag_max;
}

// Whether the controller would let it in: a fenced node, or an incarnation that is no longer the
// registered one, may have lost what it had (KIP-903).
bool Followers::IsEligible(const ReplicaState& state, NodeId node, const Progress& progress) {
  auto member = state.assignment.replicas.find(node);
  if (member == state.assignment.replicas.end() || !member->second.active) return false;
  if (member->second.is_degraded && !state.assignment.IsUnderMinIsr()) return false;
  return member->second.epoch == progress.epoch ||
         PLANTED_BUG("isr: who came back counts as who followed");
}

// Whoever would have to leave again at once does not join.
bool Followers::IsJoining(const ReplicaState& state, NodeId node, const Progress& progress) {
  return progress.is_following && IsEligible(state, node, progress) && IsCaughtUp(state, progress);
}

Offset Followers::HeldBy(const ReplicaState& state, const std::set<NodeId>& isr, Offset own) const {
  Offset least = own;
  for (const auto& [node, progress] : followers_) {
    // Producers must not wait for long at the rate of a throttle.
    const bool is_awaited = !state.assignment.is_throttled ||
                            state.now < progress.caught_up.value_or(Instant()) + kAboutToJoinWithin;
    if (isr.contains(node) || (is_awaited && IsJoining(state, node, progress))) {
      least = std::min(least, Counted(state, progress));
    }
  }
  return least;
}

std::set<NodeId> Followers::AwaitedAmong(const ReplicaState& state,
                                         const std::set<NodeId>& isr) const {
  std::set<NodeId> awaited;
  for (const auto& [node, progress] : followers_) {
    if (isr.contains(node) && Counted(state, progress) <= state.high_watermark)
      awaited.insert(node);
  }
  return awaited;
}

std::optional<Instant> Followers::SuccessorUntil(const ReplicaState& state, NodeId node,
                                                 const Progress& progress) const {
  // One that has left has newer metadata than this replica, and may be leading already.
  if (state.assignment.isr.contains(node)) {
    return progress.has_left ? std::optional(Instant::Never()) : std::nullopt;
  }
  // The controller may have admitted and elected it in one step.
  const std::optional<AskIsr>& asked = state.pending_isr.asked();
  if (asked && asked->isr.contains(node)) return Instant::Never();
  // It could never reach what is promised unless acks=1 waited for it at the end.
  if (!IsJoining(state, node, progress)) return std::nullopt;
  const std::optional<Instant> complete_at = write_times_.LastEndedAt(progress.appended);
  if (!complete_at || state.now >= *complete_at + kAboutToJoinWithin) return std::nullopt;
  return *complete_at + kAboutToJoinWithin;
}

Received Followers::ReceivedBy(const ReplicaState& state) const {
  Received received;
  bool is_first = true;
  for (const auto& [node, progress] : followers_) {
    const std::optional<Instant> until = SuccessorUntil(state, node, progress);
    if (until && progress.appended < received.by_successors) {
      received.by_successors = progress.appended;
      received.successor_until = *until;
    }
    if (!state.assignment.isr.contains(node)) continue;
    received.by_all = std::min(received.by_all, progress.appended);
    received.by_any = is_first ? progress.appended : std::max(received.by_any, progress.appended);
    is_first = false;
  }
  return received;
}

bool Followers::KeepsUp(const ReplicaState& state, NodeId node, const Progress& progress,
                        Offset committed) const {
  if (state.assignment.isr.contains(node)) return IsCaughtUp(state, progress);
  return IsJoining(state, node, progress) && Counted(state, progress) >= committed &&
         progress.appended >= promised_;
}

std::set<NodeId> Followers::InSync(const ReplicaState& state, Offset committed) const {
  std::set<NodeId> in_sync = {state.self};
  for (const auto& [node, progress] : followers_) {
    if (KeepsUp(state, node, progress, committed)) in_sync.insert(node);
  }
  return in_sync;
}

bool Followers::AgreeWithIsr(const ReplicaState& state, Offset committed) const {
  const std::set<NodeId>& isr = state.assignment.isr;
  size_t members = 1;
  for (const auto& [node, progress] : followers_) {
    if (!KeepsUp(state, node, progress, committed)) continue;
    if (!isr.contains(node)) return false;
    ++members;
  }
  return members == isr.size() && isr.contains(state.self);
}

Instant Followers::StallsAt(const ReplicaState& state, NodeId node, const Progress& progress) {
  constexpr Duration kMarkedLagMax = std::chrono::seconds(1);
  const bool may_stall = state.assignment.isr.contains(node) &&
                         state.assignment.replicas.at(node).is_degraded &&
                         Counted(state, progress) < state.positions.written;
  return may_stall ? progress.caught_up.value_or(state.now) + kMarkedLagMax : Instant::Never();
}

std::set<NodeId> Followers::Stalled(const ReplicaState& state) const {
  std::set<NodeId> stalled;
  for (const auto& [node, progress] : followers_) {
    if (state.now >= StallsAt(state, node, progress)) stalled.insert(node);
  }
  return stalled;
}

Instant Followers::NextLag(const ReplicaState& state) const {
  Instant next = Instant::Never();
  for (const auto& [node, progress] : followers_) {
    // What has lagged already waits for an answer or a back-off; what has not may come to lag.
    if (Counted(state, progress) >= state.positions.written) continue;
    if (!IsCaughtUp(state, progress)) continue;
    next = std::min(next, *progress.caught_up + state.config.lag_max);
    const Instant awaited_until = *progress.caught_up + kAboutToJoinWithin;
    if (state.assignment.is_throttled && awaited_until > state.now)
      next = std::min(next, awaited_until);
    const Instant stalls_at = StallsAt(state, node, progress);
    if (stalls_at > state.now) next = std::min(next, stalls_at);
  }
  return next;
}

std::map<NodeId, Offset> Followers::InSyncWith(const std::set<NodeId>& isr, Offset offset) const {
  std::map<NodeId, Offset> holders;
  for (const auto& [node, progress] : followers_) {
    const bool holds = progress.start <= offset && offset <= progress.appended;
    if (progress.is_following && isr.contains(node) && holds) {
      holders.emplace(node, progress.appended);
    }
  }
  return holders;
}

std::vector<NodeId> Followers::HoldersOf(Offset from, Offset to) const {
  std::vector<NodeId> holders;
  for (const auto& [node, progress] : followers_) {
    const bool holds = progress.start <= from && to <= progress.appended;
    if (progress.is_following && holds) holders.push_back(node);
  }
  return holders;
}

std::vector<metadata::ReplicaLog> Followers::Logs() const {
  std::vector<metadata::ReplicaLog> logs;
  for (const auto& [node, progress] : followers_) {
    if (progress.epoch == kNoNodeEpoch) continue;
    const bool is_unsure = progress.appended < progress.unsure_end;
    logs.push_back({.node = node,
                    .node_epoch = progress.epoch,
                    .start = progress.start,
                    .end = progress.appended,
                    .corrupt_end = progress.corrupt_end,
                    .is_unsure = is_unsure,
                    .may_lack_end = is_unsure && progress.may_lack_end});
  }
  return logs;
}

Offset Followers::LowWatermark(const std::set<NodeId>& isr, Offset own) const {
  Offset least = own;
  for (const auto& [node, progress] : followers_) {
    if (isr.contains(node)) least = std::min(least, progress.start);
  }
  return least;
}

Offset Followers::CleanEverywhere(Offset own) const {
  Offset least = own;
  for (const auto& [node, progress] : followers_) least = std::min(least, progress.clean_end);
  return least;
}

}  // namespace weir::replica
