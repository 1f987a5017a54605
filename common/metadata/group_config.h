// SPDX-License-Identifier: Apache-2.0
// The settings that one group can override, within bounds that the cluster sets. They exist whether
// or not the group does. GroupConfigOf reads those of the consumer protocol (KIP-848). Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/image.h"

namespace weir::metadata {

struct GroupConfigDefinition {
  std::string_view key;
  // The cluster settings that hold its default and its bounds. A bound may be empty.
  std::string_view default_key;
  std::string_view min_key;
  std::string_view max_key;
};
std::span<const GroupConfigDefinition> GroupConfigDefinitions();

// The group's own value, clamped to the current bounds; else the cluster's, which `is_default`.
EffectiveConfig EffectiveGroupConfig(const Image& image, const std::string& group,
                                     const GroupConfigDefinition& definition);

struct GroupConfig {
  Duration session_timeout{};
  // At most a third of the session timeout.
  Duration heartbeat_interval{};
  Duration assignment_interval{};
};
GroupConfig GroupConfigOf(const Image& image, const CoordinatorConfig& defaults,
                          const std::string& group);

// Each of these refuses with INVALID_CONFIG.
Answer<void> ValidateGroupConfigKey(std::string_view key);
Answer<void> ValidateGroupConfig(const Image& image, std::string_view key, std::string_view value);
// That the group's heartbeat intervals are below its session timeouts.
Answer<void> ValidateGroupConfigsTogether(const Image& image, const std::string& group);
// That no lower bound is above its upper bound.
Answer<void> ValidateGroupConfigBounds(const Image& image);

}  // namespace weir::metadata
