// SPDX-License-Identifier: Apache-2.0
// A topic's settings as the leader of a tiered partition applies them. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/time.h"
#include "common/metadata/topic_config.h"
#include "storage/log/retention.h"

namespace weir::tier {

struct TopicPolicy {
  bool is_enabled = false;
  bool uploads = false;
  bool deletes_on_disable = false;
  int64_t object_bytes = 0;

  // KIP-1241. A delayed segment is uploaded when it reaches either limit.
  bool is_delayed = false;
  std::optional<int64_t> lag_ms = {};
  std::optional<int64_t> lag_bytes = {};

  // Everything stable is uploaded when the oldest pending record has waited for the first, or the
  // newest for the second.
  Duration flush_after{};
  Duration flush_after_idle{};

  log::RetentionRules retention = {};
};

// An object must fit into `memory_bytes`.
TopicPolicy PolicyOf(const metadata::TopicConfig& config, int64_t memory_bytes);

// Limited to some years in both directions, so that adding it to an Instant cannot overflow.
Duration ClampedMilliseconds(int64_t ms);

}  // namespace weir::tier
