// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/group_config.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/group_config_table.h"
#include "common/metadata/group_settings.h"
#include "common/metadata/share_config.h"
#include "common/text/nearest.h"

namespace weir::metadata {
namespace {

// The cluster's setting, with the range that a group may choose from.
ConfigDefinition Bounded(const Image& image, const GroupConfigDefinition& definition) {
  ConfigDefinition bounded = *FindClusterConfig(definition.default_key);
  if (!definition.min_key.empty()) bounded.min = ClusterNumberOf(image, definition.min_key);
  if (!definition.max_key.empty()) bounded.max = ClusterNumberOf(image, definition.max_key);
  return bounded;
}

std::optional<std::string> OverrideOf(const Image& image, const std::string& group,
                                      const GroupConfigDefinition& definition) {
  const std::string* value =
      image.configs.Find({ConfigScope::kGroup, group, std::string(definition.key)});
  if (value == nullptr) return std::nullopt;
  // The bounds may have changed since the value was set.
  const ConfigDefinition bounded = Bounded(image, definition);
  if (bounded.kind != ConfigDefinition::Kind::kNumber) return *value;
  const int64_t number = ParseNumber(*value).value_or(0);
  return std::to_string(std::min(std::max(number, bounded.min), bounded.max));
}

std::string WithValue(std::string_view key, int64_t value) {
  return std::string(key) + " (" + std::to_string(value) + ")";
}

std::string BoundsInWords(const GroupConfigDefinition& definition,
                          const ConfigDefinition& bounded) {
  const std::string min = WithValue(definition.min_key, bounded.min);
  const std::string max = WithValue(definition.max_key, bounded.max);
  if (definition.min_key.empty() && definition.max_key.empty()) return "";
  if (definition.min_key.empty()) return "; the cluster's " + max + " bounds it";
  if (definition.max_key.empty()) return "; the cluster's " + min + " bounds it";
  return "; the cluster's " + min + " and " + max + " bound it";
}

Answer<void> ValidateHeartbeat(const Image& image, const std::string& group,
                               const std::string& protocol) {
  const std::string session_key = protocol + ".session.timeout.ms";
  const std::string heartbeat_key = protocol + ".heartbeat.interval.ms";
  const GroupSettings settings(image, group);
  const int64_t session = settings.Number(session_key);
  const int64_t heartbeat = settings.Number(heartbeat_key);
  const bool is_overridden = image.configs.Contains({ConfigScope::kGroup, group, session_key}) ||
                             image.configs.Contains({ConfigScope::kGroup, group, heartbeat_key});
  if (heartbeat < session || !is_overridden) return {};
  return Refuse(ErrorCode::kInvalidConfig, WithValue(heartbeat_key, heartbeat) + " must be below " +
                                               WithValue(session_key, session));
}

}  // namespace

EffectiveConfig EffectiveGroupConfig(const Image& image, const std::string& group,
                                     const GroupConfigDefinition& definition) {
  if (auto own = OverrideOf(image, group, definition)) return {std::move(*own), false};
  return {EffectiveClusterConfig(image, definition.default_key).value, true};
}

GroupConfig GroupConfigOf(const Image& image, const CoordinatorConfig& defaults,
                          const std::string& group) {
  auto duration = [&](std::string_view key, Duration by_default) -> Duration {
    const auto own = OverrideOf(image, group, *FindGroupConfig(key)).and_then(ParseNumber);
    return own ? std::chrono::milliseconds(*own) : by_default;
  };
  const Duration session = duration("consumer.session.timeout.ms", defaults.consumer_session);
  const Duration heartbeat =
      duration("consumer.heartbeat.interval.ms", defaults.consumer_heartbeat);
  return {.session_timeout = session,
          .heartbeat_interval = std::min(heartbeat, session / 3),
          .assignment_interval =
              duration("consumer.assignment.interval.ms", defaults.consumer_assignment_interval)};
}

Answer<void> ValidateGroupConfigKey(std::string_view key) {
  if (FindGroupConfig(key) != nullptr) return {};
  const std::string shown = Excerpt(key, kConfigWordBytesMax);
  const auto& nearest = *std::ranges::min_element(
      GroupConfigDefinitions(), {},
      [&](const GroupConfigDefinition& each) { return EditDistance(shown, each.key); });
  return Refuse(ErrorCode::kInvalidConfig, "unknown group config \"" + shown +
                                               "\": the nearest that is known is \"" +
                                               std::string(nearest.key) + "\"");
}

Answer<void> ValidateGroupConfig(const Image& image, std::string_view key, std::string_view value) {
  RETURN_IF_ERROR(ValidateGroupConfigKey(key));
  const GroupConfigDefinition& definition = *FindGroupConfig(key);
  const ConfigDefinition bounded = Bounded(image, definition);
  auto valid = ValidateValue(bounded, "group config " + std::string(key), value);
  if (!valid) {
    valid.error().message += BoundsInWords(definition, bounded);
  } else if (key == kDeadLetterTopicKey && !Trimmed(value).empty()) {
    return ValidateDeadLetterTopicName(image, Trimmed(value));
  }
  return valid;
}

Answer<void> ValidateGroupConfigsTogether(const Image& image, const std::string& group) {
  for (const char* protocol : {"consumer", "share", "streams"}) {
    RETURN_IF_ERROR(ValidateHeartbeat(image, group, protocol));
  }
  return {};
}

Answer<void> ValidateGroupConfigBounds(const Image& image) {
  for (const GroupConfigDefinition& definition : GroupConfigDefinitions()) {
    const ConfigDefinition bounded = Bounded(image, definition);
    if (bounded.min <= bounded.max) continue;
    return Refuse(ErrorCode::kInvalidConfig, WithValue(definition.min_key, bounded.min) +
                                                 " must not be above " +
                                                 WithValue(definition.max_key, bounded.max));
  }
  return {};
}

}  // namespace weir::metadata
