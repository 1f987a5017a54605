// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/caught_up.h"

#include <algorithm>
#include <cstdint>

#include "common/metadata/topic_config.h"

namespace weir::mirror {
namespace {

constexpr int64_t kCaughtUpAgeMsMax = 600'000;

int64_t CaughtUpAgeMsMaxOf(const metadata::Image& image, const TopicId& topic) {
  const std::string policy = metadata::EffectiveTopicConfig(image, topic, "cleanup.policy").value;
  if (std::ranges::count(metadata::ParseList(policy), "compact") == 0) return kCaughtUpAgeMsMax;
  const auto retention_ms = metadata::ParseNumber(
      metadata::EffectiveTopicConfig(image, topic, "delete.retention.ms").value);
  return std::min(retention_ms.value_or(0) / 4, kCaughtUpAgeMsMax);
}

}  // namespace

bool IsCaughtUpDue(const metadata::Image& image, const LocalTopic& topic, WallTime now) {
  // It is due at the check that is nearest to its time.
  const int64_t early_ms = kCaughtUpCheckInterval / std::chrono::milliseconds(2);
  return now.ms - topic.state.caught_up_at.ms + early_ms >= CaughtUpAgeMsMaxOf(image, topic.id);
}

std::optional<WallTime> CaughtUpTimeOf(const LocalTopic& topic, const Copies& copies) {
  std::optional<WallTime> earliest;
  for (int32_t i = 0; i < topic.partition_count; ++i) {
    const node::v1::CopyStatus* copy = FindCopy(copies, topic.id, i);
    if (copy == nullptr) return std::nullopt;
    const WallTime time{copy->caught_up_at_ms()};
    earliest = std::min(earliest.value_or(time), time);
  }
  return earliest > topic.state.caught_up_at ? earliest : std::nullopt;
}

}  // namespace weir::mirror
