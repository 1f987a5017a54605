// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/cluster_config.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "common/base/strings.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/directory_move_rate.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"

namespace weir::metadata {
namespace {

// Each value was validated before it came into the image.
int64_t NumberOf(std::string_view key, const std::string& value) {
  auto number = ParseNumber(value);
  CHECK(number) << "config " << key << " is no number: " << value;
  return *number;
}

int64_t NumberOf(const Image& image, std::string_view key) {
  return NumberOf(key, EffectiveClusterConfig(image, key).value);
}

// A node's own, or else the cluster's.
int64_t NumberOf(const Image& image, NodeId node, std::string_view key) {
  const std::string* own =
      image.configs.Find({ConfigScope::kNode, std::to_string(node.value()), std::string(key)});
  return own != nullptr ? NumberOf(key, *own) : NumberOf(image, key);
}

bool IsOn(const Image& image, std::string_view key) {
  return ParseBool(EffectiveClusterConfig(image, key).value) == true;
}

}  // namespace

EffectiveConfig EffectiveClusterConfig(const Image& image, std::string_view key) {
  const std::string* value = image.configs.Find({ConfigScope::kCluster, "", std::string(key)});
  if (value != nullptr) return {*value, false};
  const ConfigDefinition* definition = FindConfig(key);
  CHECK(definition != nullptr) << "there is no config " << key;
  return {std::string(definition->default_value), true};
}

NewTopicConfig NewTopicConfigOf(const Image& image) {
  return {
      .partition_count = static_cast<int32_t>(NumberOf(image, "num.partitions")),
      .replication_factor = static_cast<int32_t>(NumberOf(image, "default.replication.factor"))};
}

bool CreatesTopicsOnFirstUse(const Image& image) {
  return IsOn(image, "auto.create.topics.enable");
}

bool SendsReadersToTheirRack(const Image& image) {
  return !Trimmed(EffectiveClusterConfig(image, "replica.selector.class").value).empty();
}

ReplicationRates ReplicationRatesOf(const Image& image, NodeId node) {
  const Operation* rebalance = image.operations.Find(image.rebalance);
  auto rate = [&](std::string_view key) {
    const int64_t set = NumberOf(image, node, key);
    return rebalance ? std::min(set, rebalance->pace.bytes_per_second) : set;
  };
  return {.as_leader = rate("leader.replication.throttled.rate"),
          .as_follower = rate("follower.replication.throttled.rate")};
}

int64_t DirectoryMoveRateOf(const Image& image, NodeId node) {
  return NumberOf(image, node, "replica.alter.log.dirs.io.max.bytes.per.second");
}

bool IsRebalancing(const Image& image, const PartitionId& id) {
  const Move* move = image.moves.Find(id);
  if (!move || !move->has_begun || move->operation != image.rebalance) return false;
  const Partition* partition = image.partitions.Find(id);
  return partition && partition->is_moving();
}

ClientBounds ClientBoundsOf(const Image& image, NodeId node) {
  return {.request_bytes_max = NumberOf(image, node, "socket.request.max.bytes"),
          .idle_max = std::chrono::milliseconds(NumberOf(image, node, "connections.max.idle.ms")),
          .connections_max = NumberOf(image, node, "max.connections"),
          .per_address_max = NumberOf(image, node, "max.connections.per.ip")};
}

CoordinatorConfig CoordinatorConfigOf(const Image& image) {
  auto time = [&](std::string_view key) -> Duration {
    return std::chrono::milliseconds(NumberOf(image, key));
  };
  auto count = [&](std::string_view key) { return static_cast<size_t>(NumberOf(image, key)); };
  return {.session_min = time("group.min.session.timeout.ms"),
          .session_max = time("group.max.session.timeout.ms"),
          .initial_delay = time("group.initial.rebalance.delay.ms"),
          .classic_members_max = count("group.max.size"),
          .consumer_session = time("group.consumer.session.timeout.ms"),
          .consumer_heartbeat = time("group.consumer.heartbeat.interval.ms"),
          .consumer_assignment_interval = time("group.consumer.assignment.interval.ms"),
          .consumer_members_max = count("group.consumer.max.size"),
          .offset_metadata_max = count("offset.metadata.max.bytes"),
          .offsets_retention_ms = NumberOf(image, "offsets.retention.minutes") * 60'000,
          .offsets_checked_every = time("offsets.retention.check.interval.ms"),
          .transaction_timeout_max = time("transaction.max.timeout.ms"),
          .transactional_id_expiry = time("transactional.id.expiration.ms")};
}

InternalTopicConfig InternalTopicConfigOf(const Image& image, std::string_view topic) {
  if (topic == kSchemasTopic) {
    // Every node reads all of it when it starts, and only closed segments are compacted.
    constexpr int64_t kSegmentBytes = 16 << 20;
    return {{1, InternalTopicConfigOf(image, kOffsetsTopic).replication_factor}, kSegmentBytes};
  }
  const std::string prefix = topic == kOffsetsTopic ? "offsets.topic." : "transaction.state.log.";
  auto number = [&](const char* key) {
    return static_cast<int32_t>(NumberOf(image, prefix + key));
  };
  return {{number("num.partitions"), number("replication.factor")}, number("segment.bytes")};
}

Answer<void> RequireLevel(const Image& image, int32_t needed, std::string_view what) {
  const int32_t* level = image.features.Find(kMetadataFeature);
  if (level != nullptr && *level >= needed) return {};
  return Refuse(ErrorCode::kUnsupportedVersion,
                std::string(what) + " need level " + std::to_string(needed) +
                    " of the feature metadata: when all processes run this version, run weir "
                    "cluster upgrade");
}

bool ReturnsToPreferredLeaders(const Image& image) {
  return IsOn(image, "auto.leader.rebalance.enable");
}

SelfHealingConfig SelfHealingConfigOf(const Image& image) {
  using std::chrono::milliseconds;
  return {.is_enabled = IsOn(image, "weir.self.healing.enable"),
          .after = milliseconds(NumberOf(image, "weir.self.healing.after.ms")),
          .disk_latency = milliseconds(NumberOf(image, "weir.self.healing.disk.latency.ms")),
          .disk_latency_factor = NumberOf(image, "weir.self.healing.disk.latency.factor"),
          .disk_bytes_per_second = NumberOf(image, "weir.self.healing.disk.bytes.per.second"),
          .nodes_percent_max = NumberOf(image, "weir.self.healing.max.nodes.percent"),
          .marks_per_hour_max = NumberOf(image, "weir.self.healing.max.marks.per.hour")};
}

Duration FollowerWaitOf(const Image& image) {
  return std::chrono::milliseconds(NumberOf(image, "weir.acks.follower.wait.ms"));
}

std::optional<Duration> FailedDirectoryGraceOf(const Image& image) {
  const int64_t ms = NumberOf(image, "weir.failed.directory.grace.ms");
  return ms < 0 ? std::nullopt : std::optional<Duration>(std::chrono::milliseconds(ms));
}

}  // namespace weir::metadata
