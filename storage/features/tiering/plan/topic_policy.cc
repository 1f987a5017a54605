// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/topic_policy.h"

#include <algorithm>
#include <chrono>

#include "storage/features/tiering/core/data_object.h"

namespace weir::tier {
namespace {

// A tiny segment.ms or local.retention.ms must not cost an object for each record.
constexpr Duration kEarlyFlushMin = std::chrono::seconds(5);

std::optional<int64_t> LagLimit(int64_t configured, int64_t local_retention) {
  const int64_t lag = configured < 0 ? local_retention : configured;
  return lag < 0 ? std::nullopt : std::optional(lag);
}

}  // namespace

Duration ClampedMilliseconds(int64_t ms) {
  constexpr int64_t kMax = std::chrono::milliseconds(std::chrono::years(50)).count();
  return std::chrono::milliseconds(std::clamp(ms, -kMax, kMax));
}

TopicPolicy PolicyOf(const metadata::TopicConfig& config, int64_t memory_bytes) {
  const metadata::TieringConfig& tiering = config.tiering;
  TopicPolicy policy{
      .is_enabled = tiering.is_enabled,
      .uploads = tiering.is_enabled && !tiering.is_copy_disabled,
      .deletes_on_disable = tiering.deletes_on_disable,
      .object_bytes = std::min({config.segment_bytes, kObjectBytesMax, memory_bytes}),
      .lag_ms = LagLimit(tiering.copy_lag_ms, tiering.local_retention_ms),
      .lag_bytes = LagLimit(tiering.copy_lag_bytes, tiering.local_retention_bytes),
      .flush_after = ClampedMilliseconds(tiering.loss_window_ms / 2)};
  policy.is_delayed = policy.lag_ms != 0 && policy.lag_bytes != 0;
  // In both cases Kafka would close the active segment, and so upload it.
  if (!policy.is_delayed) {
    policy.flush_after = std::min(policy.flush_after,
                                  std::max(kEarlyFlushMin, ClampedMilliseconds(config.segment_ms)));
  }
  policy.flush_after_idle =
      tiering.local_retention_ms < 0
          ? policy.flush_after
          : std::max(kEarlyFlushMin, ClampedMilliseconds(tiering.local_retention_ms));
  if (!config.is_deleted_by_age) return policy;
  if (config.retention_ms >= 0) policy.retention.ms = config.retention_ms;
  if (config.retention_bytes >= 0) {
    policy.retention.bytes = static_cast<uint64_t>(config.retention_bytes);
  }
  return policy;
}

}  // namespace weir::tier
