// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/unverified_end.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <tuple>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

// A replica on an active node follows, and adopts a log start offset, within moments, unless its
// own log or disk has failed.
constexpr Duration kActiveAwaited = std::chrono::seconds(10);

// Nodes that start together open their logs at different speeds. It is shorter than the time after
// which a partition is reported as stalled, which would not say why.
constexpr Duration kWaitReportedAfter = std::chrono::seconds(4);

// A later epoch has replaced the records of an earlier one, however many those are.
bool HasMore(const FollowRequest& follower, const Positions& log) {
  if (follower.last_epoch == kNoLeaderEpoch || follower.offset <= log.start) return false;
  if (PLANTED_BUG("unsure: logs are compared by offset alone")) return follower.offset > log.end;
  return std::pair(follower.last_epoch, follower.offset) > std::pair(log.last_epoch, log.end);
}

}  // namespace

void UnverifiedEnd::Lead(const Assignment& record, Instant now) {
  // No other leader can have changed the followers' logs between two consecutive epochs.
  if (record.leader_epoch > leader_epoch_ + 1) {
    heard_.clear();
    eligible_.clear();
    forgotten_eligible_.clear();
  }
  if (std::exchange(leader_epoch_, record.leader_epoch) != record.leader_epoch) elected_at_ = now;
  if (std::exchange(min_isr_, record.min_isr) != record.min_isr)
    forgotten_eligible_.merge(eligible_);
  if (is_sure_ || !record.IsUnderMinIsr()) forgotten_eligible_.clear();
  if (PLANTED_BUG("unsure: any new minimum ends the wait")) forgotten_eligible_.clear();
  eligible_ = record.eligible_leaders;
  std::erase_if(heard_, [&](const auto& each) {
    const auto member = record.replicas.find(each.first);
    return member == record.replicas.end() ||
           member->second.epoch != each.second.request.node_epoch;
  });
}

void UnverifiedEnd::Hear(const Assignment& record, const FollowRequest& follower, Instant now) {
  if (follower.node_epoch != record.replicas.at(follower.node).epoch) return;
  heard_.try_emplace(follower.node, Heard{follower, now}).first->second.request = follower;
}

bool UnverifiedEnd::IsConfirmedBy(const Assignment& record, const Positions& log,
                                  const FollowRequest& follower) const {
  if (follower.is_unsure && !PLANTED_BUG("unsure: an unsure follower confirms")) return false;
  return IsEligible(record, follower.node) && follower.offset >= saved_high_watermark_ &&
         !MayReplace(record, log, follower);
}

bool UnverifiedEnd::MayReplace(const Assignment& record, const Positions& log,
                               const FollowRequest& follower) const {
  if (!HasMore(follower, log) || follower.last_epoch > record.leader_epoch) return false;
  // A successor with corrupt batches passes on those before them, and may then give way in turn.
  // That happens once, or leadership would go back and forth.
  const bool is_corrupt = follower.corrupt_end > log.end;
  if (is_corrupt && (is_sure_ || has_followed_) && !PLANTED_BUG("unsure: leadership bounces")) {
    return false;
  }
  return IsEligible(record, follower.node) || (!is_sure_ && Continues(log, follower));
}

// A later last epoch alone does not prove that the follower has all of the log.
bool UnverifiedEnd::Continues(const Positions& log, const FollowRequest& follower) const {
  if (PLANTED_BUG("unsure: a divergent log takes over")) return true;
  // Without an epoch, nothing shows whether the follower diverged in what has been deleted here.
  if (log.last_epoch == kNoLeaderEpoch) {
    return log.end == Offset(0) || log.end < saved_high_watermark_;
  }
  return follower.last_epoch == log.last_epoch ||
         (follower.previous_epoch == log.last_epoch && follower.previous_epoch_end >= log.end);
}

bool UnverifiedEnd::MustWait(const Assignment& record, const Positions& log, Instant now) const {
  if (is_sure_) return false;
  bool is_eligible_missing = false;
  bool is_one_complete = false;
  for (const auto& [node, member] : record.replicas) {
    if (node == record.leader) continue;
    const bool is_eligible = IsEligible(record, node);
    const bool is_in_time = now < elected_at_ + kActiveAwaited;
    const auto heard = heard_.find(node);
    if (heard == heard_.end()) {
      if (member.active && is_in_time && !PLANTED_BUG("unsure: active nodes are not awaited")) {
        return true;
      }
      is_eligible_missing = is_eligible_missing || is_eligible;
      continue;
    }
    const FollowRequest& follower = heard->second.request;
    // A node follows before it is active, but cannot lead yet.
    if (!member.active && MayReplace(record, log, follower) && (is_eligible || is_in_time)) {
      return true;
    }
    is_one_complete = is_one_complete || (is_eligible && follower.offset >= saved_high_watermark_);
  }
  if (PLANTED_BUG("unsure: no eligible replica is awaited")) return false;
  return is_eligible_missing && !is_one_complete;
}

// A log that is not eligible may have a later epoch than one that is, and yet lack committed
// records. If it does continue the eligible one, an unsure successor gives way to it in turn.
const FollowRequest* UnverifiedEnd::Best(const Assignment& record, const Positions& log) const {
  const auto rank = [&](const FollowRequest& follower) {
    const bool is_eligible =
        IsEligible(record, follower.node) && !PLANTED_BUG("unsure: the latest epoch always wins");
    return std::tuple(follower.offset >= saved_high_watermark_, is_eligible, follower.last_epoch,
                      follower.offset);
  };
  const FollowRequest* best = nullptr;
  for (const auto& [node, heard] : heard_) {
    if (!record.replicas.at(node).active || !MayReplace(record, log, heard.request)) continue;
    if (best == nullptr || rank(heard.request) > rank(*best)) best = &heard.request;
  }
  return best;
}

// The log start offset of a tiered partition is in the metadata.
bool UnverifiedEnd::IsReady(const Assignment& record, const Positions& log, NodeId successor,
                            Instant now) const {
  const Heard& heard = heard_.at(successor);
  return heard.request.start >= log.start || record.remote ||
         now >= heard.first_at + kActiveAwaited;
}

bool UnverifiedEnd::IsWaitLong(Instant now) const {
  return !is_sure_ && now >= elected_at_ + kWaitReportedAfter;
}

Instant UnverifiedEnd::NextDeadline(Instant now) const {
  Instant next = Instant::Never();
  const auto consider = [&](Instant at) {
    if (at > now) next = std::min(next, at);
  };
  if (!is_sure_) {
    consider(elected_at_ + kWaitReportedAfter);
    consider(elected_at_ + kActiveAwaited);
  }
  for (const Heard& heard : heard_ | std::views::values) consider(heard.first_at + kActiveAwaited);
  return next;
}

}  // namespace weir::replica
