// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/cluster_config.h"

#include <glog/logging.h>

#include <chrono>
#include <string>

#include "common/metadata/cluster_config_table.h"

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
  return ParseBool(EffectiveClusterConfig(image, "auto.create.topics.enable").value) == true;
}

bool SendsReadersToTheirRack(const Image& image) {
  return !Trimmed(EffectiveClusterConfig(image, "replica.selector.class").value).empty();
}

ReplicationRates ReplicationRatesOf(const Image& image, NodeId node) {
  return {.as_leader = NumberOf(image, node, "leader.replication.throttled.rate"),
          .as_follower = NumberOf(image, node, "follower.replication.throttled.rate")};
}

ClientBounds ClientBoundsOf(const Image& image, NodeId node) {
  return {.request_bytes_max = NumberOf(image, node, "socket.request.max.bytes"),
          .idle_max = std::chrono::milliseconds(NumberOf(image, node, "connections.max.idle.ms")),
          .connections_max = NumberOf(image, node, "max.connections"),
          .per_address_max = NumberOf(image, node, "max.connections.per.ip")};
}

std::optional<Duration> FailedDirectoryGraceOf(const Image& image) {
  const int64_t ms = NumberOf(image, "weir.failed.directory.grace.ms");
  return ms < 0 ? std::nullopt : std::optional<Duration>(std::chrono::milliseconds(ms));
}

}  // namespace weir::metadata
