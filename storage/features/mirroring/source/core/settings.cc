// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/settings.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "common/base/strings.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {
namespace {

constexpr char kTimestampDifference[] = "message.timestamp.difference.max.ms";

// Kafka 3.6 split one limit in two. Until 4.0, the old one holds wherever a new one is unlimited.
SourceSettings WithCurrentNames(const admin::v1::MirrorSpec& spec, std::string_view topic,
                                SourceSettings settings) {
  const auto difference = settings.extract(kTimestampDifference);
  if (!difference || !CopiesSetting(spec, topic, kTimestampDifference)) return settings;
  for (const char* name : {"message.timestamp.before.max.ms", "message.timestamp.after.max.ms"}) {
    SourceSetting& limit = settings.try_emplace(name, difference.mapped()).first->second;
    if (metadata::ParseNumber(limit.value) == INT64_MAX) limit = difference.mapped();
  }
  return settings;
}

int64_t LimitIn(std::string_view value) {
  const int64_t limit = metadata::ParseNumber(Trimmed(value)).value_or(-1);
  return limit < 0 ? INT64_MAX : limit;
}

// `policy` is the copy's cleanup.policy.
bool DeletesMore(std::string_view name, std::string_view before, std::string_view after,
                 std::string_view policy) {
  const auto gains = [&](std::string_view word) {
    return after.contains(word) && !before.contains(word);
  };
  if (name == "cleanup.policy") return gains("compact") || gains("delete");
  // An empty policy may stand in for one that waits for consent.
  const auto applies = [&](std::string_view word) {
    return policy.empty() || policy.contains(word);
  };
  const bool is_limit = name == "retention.ms" || name == "retention.bytes"
                            ? applies("delete")
                            : name == "min.compaction.lag.ms" && applies("compact");
  return is_limit && LimitIn(after) < LimitIn(before);
}

bool NeedsPin(const metadata::Image& image, const TopicId& topic, const std::string& name,
              const SourceSetting& source) {
  if (image.configs.Contains({metadata::ConfigScope::kTopic, topic.ToString(), name})) return false;
  return source.is_set_on_topic ||
         DeletesMore(name, source.value, metadata::FindTopicConfig(name)->default_value, "");
}

// They may have been lowered while they had no effect, so whoever consents must see them too.
void AddLimitsOfHeldPolicy(const admin::v1::MirrorSpec& spec, std::string_view topic,
                           std::string_view own_policy, const SourceSettings& source,
                           SettingsPlan& plan) {
  const auto policy = plan.held.find("cleanup.policy");
  if (policy == plan.held.end()) return;
  for (const auto& [word, key] : {std::pair("delete", "retention.ms"),
                                  {"delete", "retention.bytes"},
                                  {"compact", "min.compaction.lag.ms"}}) {
    if (own_policy.contains(word) || !policy->second.contains(word)) continue;
    if (source.contains(key) && LimitIn(source.at(key).value) < INT64_MAX &&
        CopiesSetting(spec, topic, key))
      plan.held[key] = Trimmed(source.at(key).value);
  }
}

std::vector<std::string> StricterHere(const metadata::Image& image, const TopicId& topic,
                                      const SourceSettings& source) {
  const auto here = [&](const char* key) {
    return metadata::EffectiveTopicConfig(image, topic, key).value;
  };
  std::vector<std::string> keys;
  for (const char* key :
       {"cleanup.policy", "retention.ms", "retention.bytes", "min.compaction.lag.ms"}) {
    if (source.contains(key) &&
        DeletesMore(key, source.at(key).value, here(key), here("cleanup.policy")))
      keys.emplace_back(key);
  }
  return keys;
}

}  // namespace

SettingsPlan PlanSettings(const admin::v1::MirrorSpec& spec, const metadata::Image& image,
                          const TopicId& topic, std::string_view topic_name,
                          const SourceSettings& source) {
  SettingsPlan plan;
  const std::string own_policy =
      metadata::EffectiveTopicConfig(image, topic, "cleanup.policy").value;
  // The source's policy may be waiting for consent, and would then apply its limits.
  std::string policy = own_policy;
  if (!policy.empty() && source.contains("cleanup.policy"))
    policy += "," + source.at("cleanup.policy").value;
  for (const auto& [name, setting] : WithCurrentNames(spec, topic_name, source)) {
    if (!CopiesSetting(spec, topic_name, name)) continue;
    if (IsClusterSpecific(name)) {
      if (setting.is_set_on_topic) plan.cluster_specific.push_back(name);
      continue;
    }
    if (metadata::FindTopicConfig(name) == nullptr) {
      if (setting.is_set_on_topic) plan.refused[name] = "Weir has no such setting";
      continue;
    }
    const std::string here = metadata::EffectiveTopicConfig(image, topic, name).value;
    if (Trimmed(here) == Trimmed(setting.value)) {
      if (NeedsPin(image, topic, name, setting)) plan.pins[name] = here;
      continue;
    }
    if (const auto valid = metadata::ValidateTopicConfig(name, setting.value); !valid) {
      plan.refused[name] = valid.error().message;
    } else if (!topic.is_nil() && DeletesMore(name, here, setting.value, policy)) {
      plan.held[name] = Trimmed(setting.value);
      // Meanwhile the copy must not go on removing what the source now keeps.
      if (name == "cleanup.policy" && DeletesMore(name, setting.value, here, policy))
        plan.changes[name] = "";
    } else {
      plan.changes[name] = Trimmed(setting.value);
    }
  }
  AddLimitsOfHeldPolicy(spec, topic_name, own_policy, source, plan);
  plan.stricter_here = StricterHere(image, topic, source);
  std::erase_if(plan.stricter_here,
                [&](const std::string& key) { return CopiesSetting(spec, topic_name, key); });
  return plan;
}

bool CompactsMore(const admin::v1::MirrorSpec& spec, const metadata::Image& image,
                  const TopicId& topic, const SourceSettings& source) {
  if (!metadata::TopicConfigOf(image, topic).is_compacted) return false;
  const auto changes =
      PlanSettings(spec, image, topic, image.topics.Find(topic)->name, source).changes;
  const auto policy = changes.find("cleanup.policy");
  // A lower lag waits for consent, so this one is higher.
  return changes.contains("min.compaction.lag.ms") ||
         (policy != changes.end() && !policy->second.contains("compact"));
}

}  // namespace weir::mirror
