// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/upload_plan.h"

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::tier {
namespace {

// Kafka's rule: a closed segment waits until its newest record is old enough, or until enough bytes
// follow it. A timestamp in the future does not hold it back.
Instant DelayedUntil(const TopicPolicy& policy, const LocalLog& log, const log::SegmentAge& segment,
                     Moment at) {
  if (policy.lag_bytes &&
      log.tail_from(segment.end).bytes >= static_cast<uint64_t>(*policy.lag_bytes)) {
    return at.now;
  }
  if (!policy.lag_ms) return Instant::Never();
  if (segment.largest > at.wall) return at.now;
  return at.now + ClampedMilliseconds(*policy.lag_ms - (at.wall.ms - segment.largest.ms));
}

}  // namespace

void UploadPlanner::SetMoving(bool is_moving, Offset high_watermark) {
  if (is_moving && !is_moving_) FlushUntil(high_watermark);
  is_moving_ = is_moving;
}

UploadPlan UploadPlanner::Plan(const TopicPolicy& policy, const LocalLog& log,
                               const Backlog& backlog, Offset from, Moment at) {
  if (!policy.uploads || from >= log.stable_end) return {};
  if (PLANTED_BUG("tier: a new leader forgets pending records") &&
      log.stable_end <= backlog.inherited_end()) {
    return {};
  }
  const LogTail pending = log.tail_from(from);
  auto until = [&](Offset limit) {
    return UploadPlan{limit, std::min(policy.object_bytes, static_cast<int64_t>(pending.bytes))};
  };
  const Instant flush_at = std::min(backlog.CommittedAt(from) + policy.flush_after,
                                    backlog.newest_at() + policy.flush_after_idle);
  if (flush_at <= at.now) flush_until_ = std::max(flush_until_, log.stable_end);
  if (from < flush_until_) return until(log.stable_end);

  const bool has_closed = pending.closed_end && pending.first.end <= log.stable_end;
  if (policy.is_delayed && !is_moving_) {
    const Instant due_at =
        has_closed ? DelayedUntil(policy, log, pending.first, at) : Instant::Never();
    if (due_at <= at.now) return until(pending.first.end);
    return {.review_at = std::min(flush_at, due_at)};
  }
  if (has_closed) {
    return until(*pending.closed_end <= log.stable_end ? *pending.closed_end : pending.first.end);
  }
  const uint64_t unstable_bytes = log.tail_from(log.stable_end).bytes;
  if (pending.bytes >= unstable_bytes + static_cast<uint64_t>(policy.object_bytes)) {
    return until(log.stable_end);
  }
  return {.review_at = flush_at};
}

}  // namespace weir::tier
