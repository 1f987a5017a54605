// SPDX-License-Identifier: Apache-2.0
// A partition by its topic's name, as Kafka's records of groups and transactions have it. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/topic_name.h"

namespace weir::coordinator {

struct TopicPartition {
  std::string topic;
  int32_t index = 0;
  auto operator<=>(const TopicPartition&) const = default;

  // Nothing where the image has no such partition.
  std::optional<PartitionId> IdIn(const metadata::Image& image) const {
    const TopicId* known = image.topic_ids.Find(topic);
    if (known == nullptr) return std::nullopt;
    const PartitionId id{*known, PartitionIndex(index)};
    return image.partitions.Contains(id) ? std::optional(id) : std::nullopt;
  }
};

// As messages list them: a `Topic` has a name and indexes. They point into `partitions`.
template <class Topic>
std::vector<Topic> ByTopic(const std::set<TopicPartition>& partitions) {
  std::vector<Topic> topics;
  for (const TopicPartition& each : partitions) {
    if (topics.empty() || topics.back().topic != each.topic) topics.push_back({each.topic});
    auto& [name, indexes] = topics.back();
    indexes.push_back(each.index);
  }
  return topics;
}

template <class Topic>
std::set<TopicPartition> OfTopics(const std::vector<Topic>& topics) {
  std::set<TopicPartition> partitions;
  for (const auto& [name, indexes] : topics) {
    // No topic has such a name, and each index would take a copy of it.
    if (name.size() > metadata::kTopicNameMax) continue;
    for (int32_t index : indexes) partitions.insert({std::string(name), index});
  }
  return partitions;
}

}  // namespace weir::coordinator

template <>
struct std::hash<weir::coordinator::TopicPartition> {
  size_t operator()(const weir::coordinator::TopicPartition& partition) const {
    return std::hash<std::string>()(partition.topic) * 31 + static_cast<size_t>(partition.index);
  }
};
