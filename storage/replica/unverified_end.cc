// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/unverified_end.h"

#include <algorithm>
#include <chrono>

namespace weir::replica {
namespace {

// A replica on an active node follows within moments, unless its own log or disk has failed.
constexpr Duration kOnlineAwaited = std::chrono::seconds(10);

// A follower whose disk fails or hangs never adopts the leader's log start offset.
constexpr Duration kStartAwaited = std::chrono::seconds(10);

// The log start offset of a tiered partition is in the metadata.
bool HasDeletedRecords(const FollowRequest& follower, const Assignment& record,
                       const Positions& log) {
  return follower.start < log.start && !record.remote;
}

// A follower with an older last epoch has only records that a later leader has replaced.
bool IsLonger(const FollowRequest& follower, const Positions& log) {
  return follower.offset > log.end && follower.last_epoch >= log.last_epoch &&
         follower.last_epoch != kNoLeaderEpoch;
}

// A later last epoch alone does not prove that the follower has all of the log.
bool Continues(const FollowRequest& follower, const Positions& log, LeaderEpoch lost_epoch) {
  const auto is_own = [&](LeaderEpoch epoch) {
    return epoch == log.last_epoch || epoch == lost_epoch;
  };
  return is_own(follower.last_epoch) || log.start == log.end ||
         (is_own(follower.previous_epoch) && follower.previous_epoch_end >= log.end);
}

bool IsElectable(const Assignment& record, NodeId node) {
  return record.isr.contains(node) || record.eligible_leaders.contains(node);
}

}  // namespace

void UnverifiedEnd::Lead(const Assignment& record, Instant now) {
  if (leader_epoch_ != record.leader_epoch) {
    // No other leader can have changed the followers' logs between two consecutive epochs.
    if (leader_epoch_ + 1 != record.leader_epoch) compared_.clear();
    leader_epoch_ = record.leader_epoch;
    online_awaited_until_ = now + kOnlineAwaited;
  }
  std::erase_if(compared_, [&](const auto& each) {
    const auto member = record.replicas.find(each.first);
    return member == record.replicas.end() || member->second.epoch != each.second.node_epoch;
  });
}

UnverifiedEnd::Comparison UnverifiedEnd::Compare(const Assignment& record, const Positions& log,
                                                 const FollowRequest& follower, Instant now) {
  // The follower may have lost the same records.
  const bool has_all_committed = IsElectable(record, follower.node) && !follower.is_loss_in_doubt &&
                                 follower.offset >= saved_high_watermark_;
  if (has_all_committed && !IsLonger(follower, log)) return Comparison::kConfirmed;
  Compared compared{follower.node_epoch, std::nullopt, has_all_committed};
  if (CanReplace(record, log, follower)) compared.end = {follower.last_epoch, follower.offset};
  if (compared.end && HasDeletedRecords(follower, record, log)) {
    const auto known = compared_.find(follower.node);
    const bool is_repeated = known != compared_.end() && known->second.end;
    compared.start_awaited_until =
        is_repeated ? known->second.start_awaited_until : now + kStartAwaited;
  }
  if (follower.node_epoch == record.replicas.at(follower.node).epoch) {
    compared_[follower.node] = compared;
  }
  return compared.end ? Comparison::kLonger : Comparison::kInconclusive;
}

bool UnverifiedEnd::CanReplace(const Assignment& record, const Positions& log,
                               const FollowRequest& follower) const {
  // A leader whose additional batches are corrupt could neither repair nor commit them.
  if (!IsLonger(follower, log) || follower.corrupt_end > log.end) return false;
  if (IsElectable(record, follower.node)) return true;
  return tail_.evidence != LossEvidence::kNone && follower.last_epoch >= tail_.epoch &&
         Continues(follower, log, tail_.epoch);
}

NodeId UnverifiedEnd::Successor(const Assignment& record) const {
  NodeId longest = kNoNode;
  std::optional<LogEnd> end;
  for (const auto& [node, follower] : compared_) {
    // Any other follower may have only some of the lost records.
    if (has_strong_evidence() && !follower.has_all_committed) continue;
    if (!record.replicas.at(node).active || follower.end <= end) continue;
    longest = node;
    end = follower.end;
  }
  return longest;
}

void UnverifiedEnd::TrackSuccessor(const Assignment& record) {
  const NodeId last = unready_successor_;
  if (last != kNoNode && !(compared_.contains(last) && record.replicas.at(last).active)) {
    tail_.evidence = LossEvidence::kStrong;
  }
  const NodeId next = Successor(record);
  const bool is_unready = next != kNoNode && compared_.at(next).start_awaited_until != Instant();
  unready_successor_ = is_unready ? next : kNoNode;
}

bool UnverifiedEnd::GiveUpIfDue(const Assignment& record, Instant now) {
  if (!has_strong_evidence() || Successor(record) != kNoNode) return false;
  // Below its minimum the partition takes no acks=all anyway, so it also waits for offline nodes.
  const auto is_awaited = [&](const auto& each) {
    const auto& [node, member] = each;
    if (node == record.leader) return false;
    const auto known = compared_.find(node);
    const bool is_compared = known != compared_.end() && (member.active || !known->second.end);
    return !is_compared &&
           (record.IsUnderMinIsr() || (member.active && now < online_awaited_until_));
  };
  if (std::ranges::any_of(record.replicas, is_awaited)) return false;
  tail_.evidence = LossEvidence::kWeak;
  return true;
}

Instant UnverifiedEnd::NextDeadline(Instant now) const {
  const bool is_due = has_strong_evidence() && now < online_awaited_until_;
  Instant next = is_due ? online_awaited_until_ : Instant::Never();
  for (const auto& [node, follower] : compared_) {
    if (now < follower.start_awaited_until) next = std::min(next, follower.start_awaited_until);
  }
  return next;
}

}  // namespace weir::replica
