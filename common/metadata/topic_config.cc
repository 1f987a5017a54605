// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/topic_config.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config_table.h"
#include "common/text/nearest.h"

namespace weir::metadata {
namespace {

using Definition = ConfigDefinition;

constexpr int64_t kMaxLong = std::numeric_limits<int64_t>::max();
// What a refusal quotes of a key.
constexpr size_t kQuotedMax = 100;

constexpr std::string_view kJudgedTogether[] = {"cleanup.policy",
                                                "flush.messages",
                                                "flush.ms",
                                                "max.compaction.lag.ms",
                                                "min.compaction.lag.ms",
                                                "weir.durability",
                                                "local.retention.bytes",
                                                "local.retention.ms",
                                                "remote.copy.lag.bytes",
                                                "remote.copy.lag.ms",
                                                "remote.log.copy.disable",
                                                "remote.storage.enable",
                                                "retention.bytes",
                                                "retention.ms"};

const Definition* FindFor(ConfigScope scope, std::string_view key) {
  return scope == ConfigScope::kTopic ? FindTopicConfig(key) : FindConfig(key);
}

std::string_view NearestTo(std::string_view key, ConfigScope scope) {
  std::vector<std::string_view> known;
  for (const Definition& each : TopicConfigDefinitions()) known.push_back(each.key);
  if (scope != ConfigScope::kTopic) {
    for (const Definition& each : ClusterConfigDefinitions()) known.push_back(each.key);
    for (const BrokerName& each : BrokerNames()) known.push_back(each.name);
  }
  return *std::ranges::min_element(known, {},
                                   [&](std::string_view each) { return EditDistance(key, each); });
}

bool InheritsClusterDefault(const Image& image, const TopicId& topic, std::string_view key) {
  if (key != kRemoteStorageEnable) return true;
  const Topic* named = image.topics.Find(topic);
  return named == nullptr || !IsInternalTopic(named->name);
}

// `resource` is the topic's id as text, which a caller with many keys formats only once.
EffectiveConfig LookUp(const Image& image, const TopicId& topic, const std::string& resource,
                       std::string_view key) {
  const Definition* definition = FindTopicConfig(key);
  CHECK(definition != nullptr) << "there is no topic config " << key;
  ConfigKey wanted{ConfigScope::kTopic, resource, std::string(key)};
  const std::string* value = image.configs.Find(wanted);
  if (value == nullptr && InheritsClusterDefault(image, topic, key)) {
    value = image.configs.Find({ConfigScope::kCluster, "", std::move(wanted.key)});
  }
  if (value != nullptr) return {*value, false};
  const Topic* named = key == kRemoteStorageEnable ? image.topics.Find(topic) : nullptr;
  if (named != nullptr) return {std::string(BuiltInDefault(*named, key)), true};
  return {std::string(definition->default_value), true};
}

// The values of one topic, read. Each was validated before it came into the image.
class Reading {
 public:
  Reading(const Image& image, const TopicId& topic) : image_(image), topic_(topic) {}

  std::string Text(std::string_view key) const {
    return std::string(Trimmed(LookUp(image_, topic_, resource_, key).value));
  }
  int64_t Number(std::string_view key) const {
    std::string text = Text(key);
    auto number = ParseNumber(text);
    CHECK(number) << "config " << key << " of topic " << topic_ << " is no number: " << text;
    return *number;
  }
  double Ratio(std::string_view key) const {
    std::string text = Text(key);
    auto ratio = ParseRatio(text);
    CHECK(ratio) << "config " << key << " of topic " << topic_ << " is no number: " << text;
    return *ratio;
  }
  bool Bool(std::string_view key) const {
    std::string text = Text(key);
    auto value = ParseBool(text);
    CHECK(value) << "config " << key << " of topic " << topic_ << " is no bool: " << text;
    return *value;
  }
  bool ListHas(std::string_view key, std::string_view item) const {
    std::string text = Text(key);
    return std::ranges::count(ParseList(text), item) > 0;
  }
  ThrottledReplicas Replicas(std::string_view key) const {
    std::string text = Text(key);
    auto replicas = ParseReplicas(text);
    CHECK(replicas) << "config " << key << " of topic " << topic_ << " names no replicas: " << text;
    return *replicas;
  }

 private:
  const Image& image_;
  const TopicId& topic_;
  const std::string resource_ = topic_.ToString();
};

int32_t AtMostItsReplicas(int32_t min_insync, const Partition& partition) {
  return std::min(min_insync,
                  static_cast<int32_t>(partition.replicas.size() - partition.adding.size()));
}

TieringConfig TieringConfigOf(const Image& image, const Reading& reading) {
  const bool is_enabled = reading.Bool(kRemoteStorageEnable);
  // A topic that is not tiered may have any local retention, and it has no effect.
  const auto local = [&](const std::string& total_key) {
    const int64_t limit = reading.Number("local." + total_key);
    return is_enabled && limit != -2 ? limit : reading.Number(total_key);
  };
  return {.is_enabled = is_enabled,
          .is_copy_disabled = reading.Bool("remote.log.copy.disable"),
          .deletes_on_disable = reading.Bool("remote.log.delete.on.disable"),
          .local_retention_ms = local("retention.ms"),
          .local_retention_bytes = local("retention.bytes"),
          .copy_lag_ms = reading.Number("remote.copy.lag.ms"),
          .copy_lag_bytes = reading.Number("remote.copy.lag.bytes"),
          .loss_window_ms = LossWindowOf(image) / std::chrono::milliseconds(1)};
}

}  // namespace

Answer<void> ValidateTopicConfigKey(std::string_view key, ConfigScope scope) {
  if (FindFor(scope, key) != nullptr) return {};
  if (FindClusterConfig(key) != nullptr) {
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) + " is not a topic setting: set it for the whole cluster");
  }
  if (std::string_view own = TopicConfigOfBrokers(key); !own.empty()) {
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) +
                      " is a default for all topics: set it for the whole cluster, or " +
                      std::string(own) + " for a topic");
  }
  const std::string unknown =
      scope == ConfigScope::kTopic ? "unknown topic config" : "unknown config";
  // What is much longer than all of them is near to none, and would be compared for long.
  if (key.size() > kConfigWordBytesMax) {
    return Refuse(ErrorCode::kInvalidConfig, unknown + " \"" + Excerpt(key, kQuotedMax) + "\" of " +
                                                 std::to_string(key.size()) +
                                                 " bytes: none has more than " +
                                                 std::to_string(kConfigWordBytesMax));
  }
  return Refuse(ErrorCode::kInvalidConfig, unknown + " \"" + std::string(key) +
                                               "\": the nearest that is known is \"" +
                                               std::string(NearestTo(key, scope)) + "\"");
}

Answer<void> ValidateTopicConfig(std::string_view key, std::string_view value, ConfigScope scope) {
  if (auto known = ValidateTopicConfigKey(key, scope); !known) return known;
  const Definition& definition = *FindFor(scope, key);
  if (definition.is_fixed) {
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) + " cannot be set. " + std::string(definition.description));
  }
  if (definition.is_of_cluster && scope == ConfigScope::kTopic) {
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) + " holds for every node: set it for the whole cluster");
  }
  if (!definition.is_of_node && scope == ConfigScope::kNode) {
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) + " is not set for a single node: set it for the whole cluster");
  }
  const bool is_topics = FindTopicConfig(key) != nullptr;
  return ValidateValue(definition, (is_topics ? "topic config " : "config ") + std::string(key),
                       value);
}

bool IsJudgedTogether(std::string_view key) { return std::ranges::count(kJudgedTogether, key) > 0; }

Answer<void> ValidateTogether(const Image& image, const TopicId& topic) {
  Reading reading(image, topic);
  const Topic* named = image.topics.Find(topic);
  if (named && IsInternalTopic(named->name) && reading.ListHas("cleanup.policy", "delete")) {
    return Refuse(ErrorCode::kInvalidConfig,
                  "an internal topic's cleanup.policy must be compact, or its coordinators would "
                  "lose their state");
  }
  const int64_t lag_min = reading.Number("min.compaction.lag.ms");
  const int64_t lag_max = reading.Number("max.compaction.lag.ms");
  if (lag_min > lag_max) {
    return Refuse(ErrorCode::kInvalidConfig, "min.compaction.lag.ms would be " +
                                                 std::to_string(lag_min) +
                                                 ", above max.compaction.lag.ms, which is " +
                                                 std::to_string(lag_max) + ": it is at most that");
  }
  if (auto valid = ValidateTiering(image, topic); !valid) return valid;
  if (reading.Text("weir.durability") != "cache") return {};
  for (const char* key : {"flush.messages", "flush.ms"}) {
    if (reading.Number(key) == kMaxLong) continue;
    return Refuse(ErrorCode::kInvalidConfig,
                  std::string(key) +
                      " asks for records on disk, and weir.durability would be \"cache\", which "
                      "does not wait for that: set weir.durability=flush, or leave " +
                      key + " out");
  }
  return {};
}

TopicConfig TopicConfigOf(const Image& image, const TopicId& topic) {
  Reading reading(image, topic);
  TopicConfig config;
  config.is_deleted_by_age = reading.ListHas("cleanup.policy", "delete");
  config.is_compacted = reading.ListHas("cleanup.policy", "compact");
  config.retention_ms = reading.Number("retention.ms");
  config.retention_bytes = reading.Number("retention.bytes");
  config.segment_bytes = reading.Number("internal.segment.bytes");
  if (config.segment_bytes == 0) config.segment_bytes = reading.Number("segment.bytes");
  config.segment_ms = reading.Number("segment.ms");
  config.segment_jitter_ms = reading.Number("segment.jitter.ms");
  config.segment_index_bytes = reading.Number("segment.index.bytes");
  config.index_interval_bytes = reading.Number("index.interval.bytes");
  config.file_delete_delay_ms = reading.Number("file.delete.delay.ms");
  config.dirty_ratio_min = reading.Ratio("min.cleanable.dirty.ratio");
  config.compaction_lag_ms_min = reading.Number("min.compaction.lag.ms");
  config.compaction_lag_ms_max = reading.Number("max.compaction.lag.ms");
  config.delete_retention_ms = reading.Number("delete.retention.ms");
  config.max_message_bytes = reading.Number("max.message.bytes");
  config.compression = reading.Text("compression.type");
  std::string level = "compression." + config.compression + ".level";
  if (FindTopicConfig(level) != nullptr) {
    config.compression_level = static_cast<int>(reading.Number(level));
  }
  config.timestamp_before_max_ms = reading.Number("message.timestamp.before.max.ms");
  config.timestamp_after_max_ms = reading.Number("message.timestamp.after.max.ms");
  config.stamps_append_time = reading.Text("message.timestamp.type") == "LogAppendTime";
  const ElectionConfig elections = ElectionConfigOf(image, topic);
  config.min_insync_replicas = elections.min_insync_replicas;
  config.unclean_leader_election = elections.unclean_leader_election;
  config.durability = elections.durability;
  config.throttled_leaders = reading.Replicas("leader.replication.throttled.replicas");
  config.throttled_followers = reading.Replicas("follower.replication.throttled.replicas");
  config.tiering = TieringConfigOf(image, reading);
  return config;
}

ElectionConfig ElectionConfigOf(const Image& image, const TopicId& topic) {
  Reading reading(image, topic);
  ElectionConfig config;
  config.min_insync_replicas = static_cast<int32_t>(reading.Number("min.insync.replicas"));
  config.unclean_leader_election = reading.Bool("unclean.leader.election.enable");
  config.durability =
      reading.Text("weir.durability") == "cache" ? Durability::kCache : Durability::kFlush;
  config.leader_racks = LeaderRacks(image, topic);
  return config;
}

EffectiveConfig EffectiveTopicConfig(const Image& image, const TopicId& topic,
                                     std::string_view key) {
  return LookUp(image, topic, topic.ToString(), key);
}

std::string_view BuiltInDefault(const Topic& topic, std::string_view key) {
  if (key == kRemoteStorageEnable && topic.is_tiered_by_default) return "true";
  const Definition* definition = FindTopicConfig(key);
  CHECK(definition != nullptr) << "there is no topic config " << key;
  return definition->default_value;
}

int32_t EffectiveMinInsync(const TopicConfig& config, const Partition& partition) {
  return AtMostItsReplicas(config.min_insync_replicas, partition);
}

int32_t EffectiveMinInsync(const ElectionConfig& config, const Partition& partition) {
  return AtMostItsReplicas(config.min_insync_replicas, partition);
}

int32_t EffectiveMinInsync(const Image& image, const PartitionId& id, const Partition& partition) {
  const int64_t wanted = Reading(image, id.topic).Number("min.insync.replicas");
  return AtMostItsReplicas(static_cast<int32_t>(wanted), partition);
}

}  // namespace weir::metadata
