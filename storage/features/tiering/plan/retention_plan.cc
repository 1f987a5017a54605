// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/retention_plan.h"

#include <algorithm>
#include <cstdint>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/plan/topic_policy.h"

namespace weir::tier {
namespace {

// Bounds the work of one plan. The next commit goes on.
constexpr int kExpiredSegmentsMax = 64;

// Each offset counts once: in the bucket if it is there, else on disk.
int64_t ExcessBytes(uint64_t limit, const metadata::RemoteLog& remote, const LocalLog& log) {
  const Offset local_from =
      PLANTED_BUG("tier: retention counts uploaded bytes twice") ? log.start : remote.end;
  const uint64_t total = static_cast<uint64_t>(remote.bytes) + log.tail_from(local_from).bytes_min;
  return static_cast<int64_t>(total - std::min(total, limit));
}

std::optional<Duration> TimeToLive(const Expiry& expiry, WallTime retention_time) {
  if (!expiry.before) return std::nullopt;
  // Both may be near the limits of their type.
  const auto left = static_cast<__int128>(retention_time.ms) - expiry.before->ms + 1;
  return ClampedMilliseconds(static_cast<int64_t>(std::clamp<__int128>(left, 0, INT64_MAX)));
}

void ExpireSegments(const LocalLog& log, ExpiryPlan& plan) {
  Expiry expiry = plan.expiry;
  LogTail rest = log.tail_from(plan.start);
  for (int i = 0; i < kExpiredSegmentsMax; ++i) {
    const log::SegmentAge oldest = rest.first;
    if (oldest.bytes == 0 || oldest.end > log.high_watermark) return;
    const LogTail after = log.tail_from(oldest.end);
    const auto bytes = static_cast<int64_t>(rest.bytes - after.bytes);
    if (!expiry.Covers(oldest.end, bytes, oldest.largest)) {
      plan.expires_in = TimeToLive(expiry, oldest.largest);
      return;
    }
    plan.start = oldest.end;
    expiry.excess_bytes -= bytes;
    rest = after;
  }
}

}  // namespace

ExpiryPlan PlanExpiry(const log::RetentionRules& rules, const metadata::RemoteLog& remote,
                      const Root& root, const LocalLog& log, std::optional<WallTime> now) {
  ExpiryPlan plan{.expiry = {.start = remote.start, .limit = rules.end}, .start = remote.start};
  if (rules.ms && now) plan.expiry.before = WallTime{std::max<int64_t>(now->ms, 0) - *rules.ms};
  if (rules.bytes) plan.expiry.excess_bytes = ExcessBytes(*rules.bytes, remote, log);
  // That needs no manifest, so it also works while the bucket is down.
  const bool drops_all = root.manifest && root.retention_time &&
                         plan.expiry.Covers(remote.end, remote.bytes, *root.retention_time);
  if (drops_all) {
    plan.start = remote.end;
    plan.expiry.excess_bytes -= remote.bytes;
  } else if (root.manifest) {
    const Root::OldestObject& oldest = root.oldest;
    plan.drops_objects = plan.expiry.Covers(oldest.end, oldest.bytes, oldest.retention_time);
    // While the bucket is down, an edit of the manifest may not end before all objects expire.
    const std::optional<WallTime> next =
        plan.drops_objects ? root.retention_time : oldest.retention_time;
    if (next) plan.expires_in = TimeToLive(plan.expiry, *next);
    return plan;
  }
  // Local records may have been deleted while the first commit was on its way.
  plan.start = std::max(plan.start, log.start);
  ExpireSegments(log, plan);
  return plan;
}

}  // namespace weir::tier
