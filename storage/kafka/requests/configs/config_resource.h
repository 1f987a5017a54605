// SPDX-License-Identifier: Apache-2.0
// Whose configs a client means, and who has set them, in Kafka's numbers.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>

namespace weir::kafka {

enum class ResourceType : int8_t {
  kTopic = 2,
  // A node, by its number; without one, the cluster.
  kBroker = 4,
  // It has none here: no client sets how a node logs.
  kBrokerLogger = 8,
  // A subscription to the metrics of clients.
  kClientMetrics = 16,
  kGroup = 32,
};

// Where a value comes from.
enum class ConfigSource : int8_t {
  kTopic = 1,
  kNode = 2,
  kCluster = 3,
  // What a node was started with.
  kStart = 4,
  kDefault = 5,
  kClientMetrics = 7,
  kGroup = 8,
};

struct ConfigResource {
  ResourceType type = ResourceType::kTopic;
  std::string_view name;
  auto operator<=>(const ConfigResource&) const = default;
};

}  // namespace weir::kafka
