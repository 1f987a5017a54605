// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/group_config.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "common/base/excerpt.h"
#include "common/metadata/cluster_config_table.h"

namespace weir::metadata {
namespace {

constexpr GroupConfigDefinition kAssignmentInterval{
    "consumer.assignment.interval.ms", "group.consumer.assignment.interval.ms",
    "group.consumer.min.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"};
constexpr GroupConfigDefinition kHeartbeatInterval{
    "consumer.heartbeat.interval.ms", "group.consumer.heartbeat.interval.ms",
    "group.consumer.min.heartbeat.interval.ms", "group.consumer.max.heartbeat.interval.ms"};
constexpr GroupConfigDefinition kSessionTimeout{
    "consumer.session.timeout.ms", "group.consumer.session.timeout.ms",
    "group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms"};
constexpr std::array kGroupConfigs = {kAssignmentInterval, kHeartbeatInterval, kSessionTimeout};

// Each value was validated before it came into the image.
int64_t ClusterNumber(const Image& image, std::string_view key) {
  return ParseNumber(EffectiveClusterConfig(image, key).value).value_or(0);
}

// The bounds may have changed since the value was set.
std::optional<int64_t> OverrideOf(const Image& image, const std::string& group,
                                  const GroupConfigDefinition& definition) {
  const std::string* value =
      image.configs.Find({ConfigScope::kGroup, group, std::string(definition.key)});
  const auto number = value != nullptr ? ParseNumber(*value) : std::nullopt;
  if (!number) return std::nullopt;
  return std::min(std::max(*number, ClusterNumber(image, definition.min_key)),
                  ClusterNumber(image, definition.max_key));
}

std::string WithValue(std::string_view key, int64_t value) {
  return std::string(key) + " (" + std::to_string(value) + ")";
}

Answer<GroupConfigDefinition> FindGroupConfig(std::string_view key) {
  std::string known;
  for (const GroupConfigDefinition& definition : kGroupConfigs) {
    if (definition.key == key) return definition;
    known += (known.empty() ? "" : ", ") + std::string(definition.key);
  }
  return Refuse(
      ErrorCode::kInvalidConfig,
      "unknown group config \"" + Excerpt(key, kConfigWordBytesMax) + "\": groups have " + known);
}

}  // namespace

std::span<const GroupConfigDefinition> GroupConfigDefinitions() { return kGroupConfigs; }

EffectiveConfig EffectiveGroupConfig(const Image& image, const std::string& group,
                                     const GroupConfigDefinition& definition) {
  if (const auto own = OverrideOf(image, group, definition)) return {std::to_string(*own), false};
  return {EffectiveClusterConfig(image, definition.default_key).value, true};
}

GroupConfig GroupConfigOf(const Image& image, const CoordinatorConfig& defaults,
                          const std::string& group) {
  auto duration = [&](const GroupConfigDefinition& definition, Duration by_default) -> Duration {
    const auto own = OverrideOf(image, group, definition);
    return own ? std::chrono::milliseconds(*own) : by_default;
  };
  const Duration session = duration(kSessionTimeout, defaults.consumer_session);
  const Duration heartbeat = duration(kHeartbeatInterval, defaults.consumer_heartbeat);
  return {
      .session_timeout = session,
      .heartbeat_interval = std::min(heartbeat, session / 3),
      .assignment_interval = duration(kAssignmentInterval, defaults.consumer_assignment_interval)};
}

Answer<void> ValidateGroupConfigKey(std::string_view key) {
  if (const auto found = FindGroupConfig(key); !found) return std::unexpected(found.error());
  return {};
}

Answer<void> ValidateGroupConfig(const Image& image, std::string_view key, std::string_view value) {
  const auto definition = FindGroupConfig(key);
  if (!definition) return std::unexpected(definition.error());
  ConfigDefinition bounded = *FindClusterConfig(definition->default_key);
  bounded.min = ClusterNumber(image, definition->min_key);
  bounded.max = ClusterNumber(image, definition->max_key);
  auto valid = ValidateValue(bounded, "group config " + std::string(key), value);
  if (!valid) {
    valid.error().message += "; the cluster's " + WithValue(definition->min_key, bounded.min) +
                             " and " + WithValue(definition->max_key, bounded.max) + " bound it";
  }
  return valid;
}

Answer<void> ValidateGroupConfigsTogether(const Image& image, const std::string& group) {
  const auto own_session = OverrideOf(image, group, kSessionTimeout);
  const auto own_heartbeat = OverrideOf(image, group, kHeartbeatInterval);
  const int64_t session = own_session.value_or(ClusterNumber(image, kSessionTimeout.default_key));
  const int64_t heartbeat =
      own_heartbeat.value_or(ClusterNumber(image, kHeartbeatInterval.default_key));
  if (heartbeat < session || (!own_session && !own_heartbeat)) return {};
  return Refuse(ErrorCode::kInvalidConfig, WithValue(kHeartbeatInterval.key, heartbeat) +
                                               " must be below " +
                                               WithValue(kSessionTimeout.key, session));
}

Answer<void> ValidateGroupConfigBounds(const Image& image) {
  for (const GroupConfigDefinition& definition : kGroupConfigs) {
    const int64_t min = ClusterNumber(image, definition.min_key);
    const int64_t max = ClusterNumber(image, definition.max_key);
    if (min <= max) continue;
    return Refuse(ErrorCode::kInvalidConfig, WithValue(definition.min_key, min) +
                                                 " must not be above " +
                                                 WithValue(definition.max_key, max));
  }
  return {};
}

}  // namespace weir::metadata
