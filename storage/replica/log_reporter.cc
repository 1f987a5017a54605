// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/log_reporter.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <ranges>
#include <utility>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/base/time.h"
#include "common/metadata/log_report.h"
#include "storage/replica/effects.h"
#include "storage/replica/fingerprint.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/followers.h"
#include "storage/replica/replica_state.h"

namespace weir::replica {
namespace {

// News is reported at once. Without any, only the time can change the controller's decision.
constexpr Duration kEndReportedEvery = std::chrono::seconds(5);
constexpr Duration kCorruptionReportedEvery = std::chrono::seconds(1);
// Nodes that start together open their logs at different speeds. It is shorter than the time after
// which a partition is reported as stalled, which would not say why.
constexpr Duration kLongWait = std::chrono::seconds(4);

// A log that has restarted at the end of the remote log has no epoch of its own.
LeaderEpoch LastEpochOf(const ReplicaState& state) {
  const auto& remote = state.assignment.remote;
  const bool is_restarted =
      state.positions.last_epoch == kNoLeaderEpoch && remote && remote->end == state.positions.end;
  return is_restarted ? remote->last_epoch : state.positions.last_epoch;
}

metadata::ReplicaLog OwnLog(const ReplicaState& state) {
  return {.node = state.self,
          .start = state.positions.start,
          .end = state.positions.end,
          .last_epoch = LastEpochOf(state),
          .is_unsure = !state.is_sure()};
}

metadata::ReplicaLog LogOf(const FollowRequest& follower, LeaderEpoch leaders_last) {
  const auto found = std::ranges::find_if(
      follower.earlier_epochs, [&](const auto& each) { return each.first <= leaders_last; });
  const auto [epoch, end] =
      found == follower.earlier_epochs.end() ? std::pair(kNoLeaderEpoch, Offset(0)) : *found;
  return {.node = follower.node,
          .node_epoch = follower.node_epoch,
          .start = follower.start,
          .end = follower.offset,
          .last_epoch = follower.last_epoch,
          .previous_epoch = epoch,
          .previous_epoch_end = end,
          .corrupt_end = follower.corrupt_end,
          .is_unsure = follower.is_unsure,
          .may_lack_end = follower.may_lack_end};
}

metadata::LogReport CorruptionReport(const ReplicaState& state, const LogFaults& faults,
                                     const Followers& followers) {
  metadata::LogReport report{.leader = OwnLog(state),
                             .followers = followers.Logs(),
                             .corrupt_start = std::ranges::min(faults.corrupt_starts)};
  for (const Offset start : faults.corrupt_starts) {
    if (start < state.high_watermark) continue;
    report.uncommitted_corrupt_start =
        std::min(start, report.uncommitted_corrupt_start.value_or(start));
  }
  return report;
}

metadata::ReplicaLog EndingBefore(const Fingerprint& batch, metadata::ReplicaLog log) {
  log.end = batch.base;
  log.last_epoch = batch.epoch;
  log.may_lack_end = true;
  return log;
}

}  // namespace

bool LogReporter::Hear(const ReplicaState& state, const FollowRequest& follower) {
  if (!state.unverified_end) return false;
  const Heard news{LogOf(follower, LastEpochOf(state)), follower.comparison};
  const Heard before = std::exchange(heard_[follower.node], news);
  const bool has_more = CountedLogOf(news).HasMoreThan(CountedOwnLog(state));
  if (before != news) {
    if (before.log.node_epoch != news.log.node_epoch) waits_since_ = state.now;
    has_news_ = true;
    is_challenged_ = is_challenged_ || (has_more && state.assignment.IsElectable(follower.node));
  }
  return has_more && AwaitsConfirmation(state);
}

metadata::ReplicaLog LogReporter::CountedOwnLog(const ReplicaState& state) const {
  metadata::ReplicaLog log = OwnLog(state);
  if (state.is_sure() || PLANTED_BUG("tails: the leader is always right")) return log;
  for (const Heard& follower : std::views::values(heard_)) {
    const auto& conflict = follower.comparison.conflict;
    if (!conflict || conflict->is_confirmed_at_leader || conflict->batch.base >= log.end) continue;
    const bool has_witness = std::ranges::any_of(
        std::views::values(heard_),
        [&](const Heard& each) { return each.comparison.agreed_end > conflict->batch.base; });
    if (!has_witness) log = EndingBefore(conflict->batch, log);
  }
  return log;
}

metadata::ReplicaLog LogReporter::CountedLogOf(const Heard& follower) const {
  const auto& conflict = follower.comparison.conflict;
  if (!conflict || conflict->is_confirmed_at_follower ||
      PLANTED_BUG("tails: the follower is always right")) {
    return follower.log;
  }
  const auto holders = std::ranges::count_if(std::views::values(heard_), [&](const Heard& each) {
    return each.comparison.conflict && each.comparison.conflict->batch == conflict->batch;
  });
  return holders > 1 ? follower.log : EndingBefore(conflict->batch, follower.log);
}

void LogReporter::Review(ReplicaState& state, const LogFaults& faults, const Followers& followers) {
  if (faults.corrupt_starts.empty() || AwaitsConfirmation(state)) {
    corrupt_since_.reset();
  } else if (!corrupt_since_) {
    corrupt_since_ = state.now;
    next_report_at_ = state.now + kCorruptionReportedEvery;
  }
  if (unanswered_id_) return;
  const bool is_due = state.now >= next_report_at_;
  if (AwaitsConfirmation(state) && (is_due || has_news_)) {
    Send(state, EndReport(state, faults), waits_since_, kEndReportedEvery);
    has_news_ = false;
  } else if (corrupt_since_ && is_due) {
    Send(state, CorruptionReport(state, faults, followers), *corrupt_since_,
         kCorruptionReportedEvery);
  }
}

metadata::LogReport LogReporter::EndReport(const ReplicaState& state,
                                           const LogFaults& faults) const {
  metadata::LogReport report{.leader = CountedOwnLog(state), .awaits_confirmation = true};
  for (const auto& [node, heard] : heard_) report.followers.push_back(CountedLogOf(heard));
  if (const auto& unverified = state.unverified_end; unverified && !unverified->is_sure) {
    report.leader.may_lack_end |= faults.may_lack_end;
    report.saved_high_watermark = unverified->saved_high_watermark;
    report.has_followed = unverified->has_followed;
  }
  return report;
}

void LogReporter::Send(ReplicaState& state, metadata::LogReport report, Instant since,
                       Duration period) {
  report.leader_epoch = state.assignment.leader_epoch;
  report.partition_epoch = state.assignment.partition_epoch;
  report.waited = state.now - since;
  next_report_at_ = since + (report.waited / period + 1) * period;
  unanswered_id_ = ++state.last_request_id;
  state.effects.emplace_back(ReportLogs{state.last_request_id, std::move(report)});
}

void LogReporter::HearVerdict(ReplicaState& state, int64_t report_id, bool is_confirmed) {
  if (report_id != unanswered_id_ && !PLANTED_BUG("unsure: any verdict counts")) return;
  unanswered_id_.reset();
  // A follower that was heard since may have what the report lacked.
  const bool is_outdated = has_news_ && !PLANTED_BUG("unsure: a late follower is overlooked");
  if (!is_confirmed || is_outdated || !state.unverified_end) return;
  UnverifiedEnd& verified = *state.unverified_end;
  // The high watermark has started below the unconfirmed batches, and too small an ISR could not
  // raise it. A replica that has followed since may have other batches now.
  if (!verified.is_sure && !verified.has_followed) {
    state.RaiseTo(std::min(verified.saved_high_watermark, state.counted()));
  }
  verified.is_sure = true;
  is_challenged_ = false;
}

void LogReporter::SessionRenewed() {
  unanswered_id_.reset();
  next_report_at_ = {};
}

bool LogReporter::IsWaitLong(const ReplicaState& state) const {
  return !state.is_sure() && state.now >= elected_at_ + kLongWait;
}

Instant LogReporter::NextDeadline(const ReplicaState& state) const {
  const bool reports = !unanswered_id_ && (corrupt_since_ || AwaitsConfirmation(state));
  const Instant next = reports ? next_report_at_ : Instant::Never();
  return state.is_sure() || IsWaitLong(state) ? next : std::min(next, elected_at_ + kLongWait);
}

}  // namespace weir::replica
