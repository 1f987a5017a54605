// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/config_change.h"

#include <algorithm>
#include <set>

#include "common/base/strings.h"
#include "common/metadata/client_metrics_config.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/group_config.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "common/mirroring/settings.h"
#include "controller/decide/limits.h"

namespace weir::decide {
namespace {

using metadata::ConfigScope;
using Settings = std::vector<std::pair<std::string, std::string>>;

// The defaults of all topics have names of their own in Kafka's brokers, and units.
void PutInOurWords(std::string& key, std::string* value) {
  const std::string_view own = metadata::TopicConfigOfBrokers(key);
  if (own.empty()) return;
  if (value != nullptr) *value = metadata::ValueOfBrokers(key, *value);
  key = own;
}

UpdateConfigs InOurWords(UpdateConfigs command) {
  if (command.scope != ConfigScope::kCluster) return command;
  for (Settings* settings : {&command.set, &command.append, &command.subtract}) {
    for (auto& [key, value] : *settings) PutInOurWords(key, &value);
  }
  for (std::string& key : command.reset) PutInOurWords(key, nullptr);
  return command;
}

Answer<void> ValidateKey(ConfigScope scope, const std::string& key) {
  if (scope == ConfigScope::kGroup) return metadata::ValidateGroupConfigKey(key);
  if (scope == ConfigScope::kClientMetrics) return metadata::ValidateClientMetricsConfigKey(key);
  return metadata::ValidateTopicConfigKey(key, scope);
}

Answer<void> ValidateSetting(const metadata::Image& tip, ConfigScope scope, const std::string& key,
                             const std::string& value) {
  if (scope == ConfigScope::kGroup) return metadata::ValidateGroupConfig(tip, key, value);
  if (scope == ConfigScope::kClientMetrics)
    return metadata::ValidateClientMetricsConfig(key, value);
  return metadata::ValidateTopicConfig(key, value, scope);
}

Answer<void> CheckKeys(const UpdateConfigs& command) {
  std::vector<std::string> keys = command.reset;
  for (const Settings* settings : {&command.set, &command.append, &command.subtract}) {
    for (const auto& [key, value] : *settings) keys.push_back(key);
  }
  if (keys.size() > kConfigsMax) {
    return Refuse(ErrorCode::kInvalidConfig, "a request changes " + std::to_string(kConfigsMax) +
                                                 " configs at most, not " +
                                                 std::to_string(keys.size()));
  }
  if (std::set<std::string>(keys.begin(), keys.end()).size() < keys.size()) {
    return Refuse(ErrorCode::kInvalidConfig, "a config is named twice: set it or reset it, once");
  }
  for (const std::string& key : keys) {
    if (auto known = ValidateKey(command.scope, key); !known) return known;
  }
  return {};
}

// Whose configs they are.
Answer<ConfigChange> TargetOf(const metadata::Image& tip, const UpdateConfigs& command) {
  ConfigChange change{.scope = command.scope, .resource = command.resource};
  if (command.scope == ConfigScope::kTopic) {
    const metadata::Topic* topic = tip.TopicNamed(command.resource);
    if (topic == nullptr) {
      return Refuse(ErrorCode::kUnknownTopicOrPartition,
                    "there is no topic '" + command.resource + "'");
    }
    change.topic = topic->id;
    change.resource = topic->id.ToString();
  } else if (command.scope == ConfigScope::kNode) {
    const bool is_there = std::ranges::any_of(tip.nodes, [&](const auto& node) {
      return std::to_string(node.first.value()) == command.resource;
    });
    if (!is_there) {
      return Refuse(ErrorCode::kBrokerIdNotRegistered, "there is no node " + command.resource);
    }
  }
  return change;
}

bool IsList(ConfigScope scope, const std::string& key) {
  const metadata::ConfigDefinition* definition = scope == ConfigScope::kClientMetrics
                                                     ? metadata::FindClientMetricsConfig(key)
                                                     : metadata::FindTopicConfig(key);
  return definition != nullptr && definition->is_list();
}

metadata::EffectiveConfig CurrentList(const metadata::Image& tip, const ConfigChange& change,
                                      const std::string& key) {
  if (change.scope == ConfigScope::kClientMetrics) {
    return metadata::EffectiveClientMetricsConfig(tip, change.resource, key);
  }
  return change.topic ? metadata::EffectiveTopicConfig(tip, *change.topic, key)
                      : metadata::EffectiveClusterConfig(tip, key);
}

// A list as it is, with items that come or without some that go.
Answer<void> SetLists(const metadata::Image& tip, const Settings& items,
                      std::string (*changed)(std::string_view, std::string_view),
                      ConfigChange* change) {
  for (const auto& [key, value] : items) {
    if (!IsList(change->scope, key)) {
      return Refuse(ErrorCode::kInvalidConfig,
                    key + " is no list that items could be added to or taken from: set it");
    }
    change->set.emplace_back(key, changed(CurrentList(tip, *change, key).value, value));
  }
  return {};
}

void ResetOthers(const metadata::Image& tip, ConfigChange* change) {
  tip.ForEachConfig(change->scope, change->resource, [&](const std::string& key, const auto&) {
    const bool is_named =
        std::ranges::count(change->reset, key) > 0 ||
        std::ranges::count(change->set, key, &std::pair<std::string, std::string>::first) > 0;
    if (!is_named && key != mirror::kFormerMirrorKey) change->reset.push_back(key);
  });
}

// The owner comes and goes with the name of the dead-letter topic.
void FollowDeadLetterTopic(const UpdateConfigs& command, ConfigChange* change) {
  const auto key = &Settings::value_type::first;
  const bool is_set = std::ranges::count(change->set, metadata::kDeadLetterTopicKey, key) > 0;
  if (!is_set && std::ranges::count(change->reset, metadata::kDeadLetterTopicKey) == 0) return;
  std::erase(change->reset, metadata::kDeadLetterOwnerKey);
  if (is_set && command.dead_letter_owner) {
    change->set.emplace_back(metadata::kDeadLetterOwnerKey, TextOf(*command.dead_letter_owner));
  } else {
    change->reset.emplace_back(metadata::kDeadLetterOwnerKey);
  }
}

}  // namespace

Answer<ConfigChange> ChangeIn(const metadata::Image& tip, const UpdateConfigs& asked) {
  const UpdateConfigs command = InOurWords(asked);
  if (auto valid = CheckKeys(command); !valid) return std::unexpected(valid.error());
  auto change = TargetOf(tip, command);
  if (!change) return change;
  for (const auto& [key, value] : command.set) {
    change->set.emplace_back(key, Trimmed(value));
  }
  change->reset = command.reset;
  if (auto more = SetLists(tip, command.append, metadata::WithItems, &*change); !more) {
    return std::unexpected(more.error());
  }
  if (auto fewer = SetLists(tip, command.subtract, metadata::WithoutItems, &*change); !fewer) {
    return std::unexpected(fewer.error());
  }
  for (const auto& [key, value] : change->set) {
    auto valid = ValidateSetting(tip, command.scope, key, value);
    if (!valid) return std::unexpected(valid.error());
  }
  if (command.resets_others) ResetOthers(tip, &*change);
  if (command.scope == ConfigScope::kGroup) FollowDeadLetterTopic(command, &*change);
  return change;
}

}  // namespace weir::decide
