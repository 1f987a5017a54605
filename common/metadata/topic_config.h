// SPDX-License-Identifier: Apache-2.0
// The configs of a topic (topic_config_table.h): which values they take, and what holds for a topic
// in the end (its own value, else the cluster's, else the default). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/image.h"
#include "common/metadata/leader_racks.h"

namespace weir::metadata {

// INVALID_CONFIG for a key that is not known, naming the nearest that is. Beside a topic's, the
// cluster and its nodes have those of cluster_config_table.h.
Answer<void> ValidateTopicConfigKey(std::string_view key, ConfigScope scope = ConfigScope::kTopic);
// And for one that cannot be set there, or a value out of range.
Answer<void> ValidateTopicConfig(std::string_view key, std::string_view value,
                                 ConfigScope scope = ConfigScope::kTopic);

// Whether the values that hold for `topic` can hold together; nil: those of the cluster, for all
// topics without their own. INVALID_CONFIG where one asks for what another rules out.
Answer<void> ValidateTogether(const Image& image, const TopicId& topic);
// Whether `key` is one of those that ValidateTogether looks at.
bool IsJudgedTogether(std::string_view key);

enum class Durability {
  kFlush,  // An acknowledged batch is on the disk of every in-sync replica.
  kCache,  // It is in their page caches.
};

struct TieringConfig {
  bool is_enabled = false;          // remote.storage.enable
  bool is_copy_disabled = false;    // remote.log.copy.disable
  bool deletes_on_disable = false;  // remote.log.delete.on.disable
  // With -2 replaced by the topic's retention. -1: without limit.
  int64_t local_retention_ms = -1;
  int64_t local_retention_bytes = -1;
  // remote.copy.lag.*, as they are set.
  int64_t copy_lag_ms = 0;
  int64_t copy_lag_bytes = -1;
  // weir.remote.loss.window.ms, which is the cluster's.
  int64_t loss_window_ms = 0;

  bool operator==(const TieringConfig&) const = default;
};

// What holds for one topic, parsed.
struct TopicConfig {
  bool is_deleted_by_age = true;  // cleanup.policy names "delete".
  bool is_compacted = false;      // cleanup.policy names "compact".
  // -1: without limit.
  int64_t retention_ms = 0;
  int64_t retention_bytes = 0;
  int64_t segment_bytes = 0;
  int64_t segment_ms = 0;
  int64_t segment_jitter_ms = 0;
  int64_t segment_index_bytes = 0;
  int64_t index_interval_bytes = 0;
  int64_t file_delete_delay_ms = 0;
  // Of a compacted topic.
  double dirty_ratio_min = 0.5;
  int64_t compaction_lag_ms_min = 0;
  int64_t compaction_lag_ms_max = 0;
  int64_t delete_retention_ms = 0;
  int64_t max_message_bytes = 0;
  int32_t min_insync_replicas = 1;
  bool unclean_leader_election = false;
  std::string compression = "producer";
  std::optional<int> compression_level;  // Of that compression, where it has levels.
  bool stamps_append_time = false;       // message.timestamp.type is LogAppendTime.
  // How far a producer's timestamp may lie from the leader's clock.
  int64_t timestamp_before_max_ms = 0;
  int64_t timestamp_after_max_ms = 0;
  Durability durability = Durability::kFlush;
  // *.replication.throttled.replicas, by who leads and by who follows.
  ThrottledReplicas throttled_leaders;
  ThrottledReplicas throttled_followers;
  TieringConfig tiering;

  bool operator==(const TopicConfig&) const = default;
};

TopicConfig TopicConfigOf(const Image& image, const TopicId& topic);

// What elections depend on, and nothing else: it is asked for very many partitions at once.
struct ElectionConfig {
  int32_t min_insync_replicas = 1;
  bool unclean_leader_election = false;
  Durability durability = Durability::kFlush;
  LeaderRacks leader_racks = {};

  bool operator==(const ElectionConfig&) const = default;
};

ElectionConfig ElectionConfigOf(const Image& image, const TopicId& topic);

// The value that holds for `topic`, as text; `is_default` if nobody set it. `key` is known (CHECK).
struct EffectiveConfig {
  std::string value;
  bool is_default = true;
};
EffectiveConfig EffectiveTopicConfig(const Image& image, const TopicId& topic,
                                     std::string_view key);
// The value that holds if neither the topic nor the cluster sets `key`, which is known (CHECK).
std::string_view BuiltInDefault(const Topic& topic, std::string_view key);

// min(min.insync.replicas, number of replicas): Kafka's rule. Replicas that are joining do not
// count yet, or a topic of one replica could not be written while it moves.
int32_t EffectiveMinInsync(const TopicConfig& config, const Partition& partition);
int32_t EffectiveMinInsync(const ElectionConfig& config, const Partition& partition);
int32_t EffectiveMinInsync(const Image& image, const PartitionId& id, const Partition& partition);

}  // namespace weir::metadata
