// SPDX-License-Identifier: Apache-2.0
// What a Kafka Streams application tells its coordinator about itself: which topics each of its
// subtopologies reads and writes. Values.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace weir::coordinator::streams {

using TopicNames = std::set<std::string>;

// A repartition topic or a changelog, which is created for the application.
struct InternalTopic {
  // Zero: it follows from the source topics.
  int32_t partitions = 0;
  // Zero or less: the cluster's default.
  int16_t replication_factor = 0;
  std::map<std::string, std::string> configs;
  bool operator==(const InternalTopic&) const = default;
};
using InternalTopics = std::map<std::string, InternalTopic>;

struct Subtopology {
  TopicNames sources;
  InternalTopics repartition_sources;
  TopicNames repartition_sinks;
  InternalTopics changelogs;
  // The topics of each are joined, and need the same number of partitions.
  // Invariant: they are among its inputs.
  std::set<TopicNames> copartition_groups;
  bool operator==(const Subtopology&) const = default;

  TopicNames inputs() const {
    TopicNames all = sources;
    for (const auto& [name, topic] : repartition_sources) all.insert(name);
    return all;
  }
};

struct Topology {
  int32_t epoch = 0;
  std::map<std::string, Subtopology> subtopologies;
  bool operator==(const Topology&) const = default;

  TopicNames topics() const {
    TopicNames all;
    for (const auto& [id, each] : subtopologies) {
      all.merge(each.inputs());
      all.insert(each.repartition_sinks.begin(), each.repartition_sinks.end());
      for (const auto& [name, topic] : each.changelogs) all.insert(name);
    }
    return all;
  }
};

}  // namespace weir::coordinator::streams
