// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/copy_control.h"

#include <glog/logging.h>

#include <chrono>
#include <string>

namespace weir::mirror {
namespace {

using metadata::MirrorPhase;

constexpr Duration kCopyRetryMin = std::chrono::milliseconds(50);
constexpr Duration kCopyRetryMax = std::chrono::seconds(2);
// Each try may fetch megabytes that cannot be used.
constexpr Duration kStoppedRetryMax = std::chrono::seconds(15);

}  // namespace

void CopyControl::Assign(CopyAssignment assignment) {
  if (assignment.leader_epoch != assignment_.leader_epoch) term_ = Term();
  assignment_ = std::move(assignment);
  if (!is_copying()) trouble_.Clear();
}

bool CopyControl::is_copying() const {
  return assignment_.topic.is_copied() && !assignment_.is_paused &&
         !assignment_.stored.truncate_to && !assignment_.stored.is_diverged && !term_.has_diverged;
}

Instant CopyControl::ready_at() const {
  return is_copying() && !awaits_followers() ? retry_at_ : Instant::Never();
}

void CopyControl::Appended(Offset end, size_t bytes, Instant now) {
  CHECK(is_copying());
  CHECK(!term_.sealed_end);
  term_.uncommitted.push_back({end, bytes});
  term_.uncommitted_bytes += bytes;
  served_at_ = now;
}

void CopyControl::Committed(Offset high_watermark) {
  while (!term_.uncommitted.empty() && term_.uncommitted.front().first <= high_watermark) {
    term_.uncommitted_bytes -= term_.uncommitted.front().second;
    term_.uncommitted.pop_front();
  }
  CHECK(!term_.uncommitted.empty() || term_.uncommitted_bytes == 0);
}

void CopyControl::Fail(Problem problem, Instant now) {
  const Duration delay_max = problem.needs_action() ? kStoppedRetryMax : kCopyRetryMax;
  // An outage cures none of these, and the failover that may follow it must name them.
  if (const auto& old = trouble_.error();
      old && problem.cause == Causes::CAUSE_SOURCE_UNAVAILABLE &&
      (old->cause == Causes::CAUSE_TOPIC_GONE || old->cause == Causes::CAUSE_EXPIRED ||
       old->cause == Causes::CAUSE_INVALID_BATCH))
    problem = *old;
  trouble_.Fail(std::move(problem), now, kCopyRetryMin, delay_max);
  retry_at_ = trouble_.retry_at();
}

bool CopyControl::must_report_divergence() const {
  return term_.has_diverged && assignment_.topic.is_copied() && !assignment_.stored.is_diverged;
}

bool CopyControl::must_seal() const {
  return assignment_.topic.phase == MirrorPhase::kSealing && !term_.sealed_end;
}

void CopyControl::Sealed(Offset end) {
  CHECK(!is_copying());
  term_.sealed_end = end;
}

bool CopyControl::BeginCount(Offset high_watermark) {
  if (!term_.sealed_end || high_watermark < *term_.sealed_end || term_.aborted_count) return false;
  return !std::exchange(term_.is_counting, true);
}

void CopyControl::EndCount(LeaderEpoch epoch, std::optional<int32_t> aborted_count) {
  if (epoch != assignment_.leader_epoch) return;
  CHECK(term_.is_counting);
  term_.is_counting = false;
  term_.aborted_count = aborted_count;
}

std::optional<Problem> CopyControl::CurrentProblem(bool is_under_min_isr) const {
  const metadata::MirroredTopic& topic = assignment_.topic;
  if (topic.is_copied() && (term_.has_diverged || assignment_.stored.is_diverged)) {
    return Problem{Causes::CAUSE_DIVERGED,
                   "the source has lost records that the copy has, as after an unclean election"};
  }
  if (topic.phase == MirrorPhase::kHeld) {
    return Problem{Causes::CAUSE_DIVERGED, "a failback has made it read-only, and was not finished",
                   "run weir mirror failback " + topic.mirror +
                       " again, or make it writable with weir mirror failover " + topic.mirror};
  }
  if (assignment_.stored.truncate_to) {
    return Problem{
        Causes::CAUSE_LOCAL,
        "it waits until every replica has truncated its log, and its routes have followed",
        "start the nodes that have its replicas, or reassign it"};
  }
  if (trouble_.error()) return trouble_.error();
  const bool is_waiting = topic.phase == MirrorPhase::kSealing || !term_.uncommitted.empty();
  if (!is_waiting || !is_under_min_isr) return std::nullopt;
  return Problem{Causes::CAUSE_LOCAL, "fewer replicas are in sync than min.insync.replicas"};
}

}  // namespace weir::mirror
