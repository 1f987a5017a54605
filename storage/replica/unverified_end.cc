// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/unverified_end.h"

#include <algorithm>
#include <chrono>

namespace weir::replica {
namespace {

// A replica on an active node follows within moments, unless its own log or disk has failed.
constexpr Duration kOnlineAwaited = std::chrono::seconds(10);

// A follower with an older last epoch has only records that a later leader has replaced.
bool IsLonger(const FollowRequest& follower, const Positions& log) {
  return follower.offset > log.end && follower.last_epoch >= log.last_epoch &&
         follower.last_epoch != kNoLeaderEpoch;
}

// A later last epoch alone does not prove that the follower has all of the log.
bool Continues(const FollowRequest& follower, const Positions& log) {
  return follower.last_epoch == log.last_epoch || log.start == log.end ||
         (follower.previous_epoch == log.last_epoch && follower.previous_epoch_end >= log.end);
}

}  // namespace

void UnverifiedEnd::Lead(const Assignment& record, Instant now) {
  if (leader_epoch_ != record.leader_epoch) {
    leader_epoch_ = record.leader_epoch;
    online_awaited_until_ = now + kOnlineAwaited;
    compared_.clear();
  }
  std::erase_if(compared_, [&](const auto& each) {
    const auto member = record.replicas.find(each.first);
    return member == record.replicas.end() || member->second.epoch != each.second.node_epoch;
  });
}

UnverifiedEnd::Comparison UnverifiedEnd::Compare(const Assignment& record, const Positions& log,
                                                 const FollowRequest& follower) {
  const NodeId node = follower.node;
  // A successor is no longer eligible once it has joined the ISR.
  const auto known = compared_.find(node);
  if (known != compared_.end() && known->second.end) return Comparison::kLonger;
  const bool is_eligible = record.eligible_leaders.contains(node);
  if (is_eligible && !IsLonger(follower, log)) return Comparison::kConfirmed;
  const bool can_replace = CanReplace(record, log, follower);
  if (follower.node_epoch == record.replicas.at(node).epoch) {
    compared_[node] = {follower.node_epoch,
                       can_replace ? std::optional(follower.offset) : std::nullopt, is_eligible};
  }
  return can_replace ? Comparison::kLonger : Comparison::kInconclusive;
}

bool UnverifiedEnd::CanReplace(const Assignment& record, const Positions& log,
                               const FollowRequest& follower) const {
  // A leader whose additional batches are corrupt could neither repair nor commit them.
  if (!IsLonger(follower, log) || follower.corrupt_end > log.end) return false;
  // Deleted records would return, which only a likely loss outweighs. The log start offset of a
  // tiered partition is in the metadata.
  if (follower.start < log.start && !record.remote && !has_strong_evidence()) return false;
  if (record.eligible_leaders.contains(follower.node)) return true;
  if (evidence_ == LossEvidence::kNone || record.isr.contains(follower.node)) return false;
  return Continues(follower, log);
}

NodeId UnverifiedEnd::Successor(const Assignment& record) const {
  // Any other follower may have only some of the lost records.
  return Longest(record, /*must_have_all_committed=*/has_strong_evidence());
}

NodeId UnverifiedEnd::Longest(const Assignment& record, bool must_have_all_committed) const {
  NodeId longest = kNoNode;
  std::optional<Offset> end;
  for (const auto& [node, follower] : compared_) {
    if (must_have_all_committed && !follower.has_all_committed) continue;
    if (!record.replicas.at(node).active || follower.end <= end) continue;
    longest = node;
    end = follower.end;
  }
  return longest;
}

std::optional<Offset> UnverifiedEnd::GiveUpIfDue(const Assignment& record, const Positions& log,
                                                 Instant now) {
  if (!has_strong_evidence() || Successor(record) != kNoNode) return std::nullopt;
  // Below its minimum the partition takes no acks=all anyway, so it also waits for offline nodes.
  const auto is_awaited = [&](const auto& each) {
    const auto& [node, member] = each;
    if (node == record.leader) return false;
    const auto known = compared_.find(node);
    const bool is_compared = known != compared_.end() && (member.active || !known->second.end);
    return !is_compared &&
           (record.IsUnderMinIsr() || (member.active && now < online_awaited_until_));
  };
  if (std::ranges::any_of(record.replicas, is_awaited)) return std::nullopt;
  evidence_ = LossEvidence::kWeak;
  const NodeId successor = Successor(record);
  return successor == kNoNode ? log.end : compared_.at(successor).end;
}

Instant UnverifiedEnd::NextDeadline(Instant now) const {
  const bool is_due = has_strong_evidence() && now < online_awaited_until_;
  return is_due ? online_awaited_until_ : Instant::Never();
}

}  // namespace weir::replica
