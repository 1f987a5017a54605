// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/topic_plan.h"

#include <algorithm>
#include <expected>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/codec/crc32c.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"

namespace weir::coordinator::streams {
namespace {

// Partition counts, by topic.
using Counts = std::map<std::string, int32_t>;
template <class T>
using Planned = std::expected<T, Status>;

constexpr size_t kNamesListedMax = 10;

std::unexpected<Refusal> RefuseTopology(std::string why) {
  return Refuse(ErrorCode::kStreamsInvalidTopology, std::move(why));
}

std::unexpected<Status> Mispartitioned(std::string detail) {
  return std::unexpected(Status{Status::Code::kIncorrectlyPartitionedTopics, std::move(detail)});
}

template <class Names>
std::string Enumerated(const Names& names) {
  std::string text = Joined(names | std::views::take(kNamesListedMax), ", ");
  if (names.size() <= kNamesListedMax) return text;
  return text + " and " + std::to_string(names.size() - kNamesListedMax) + " more";
}

// Zero if there is no such topic.
int32_t ExistingCount(const metadata::Image& image, const std::string& name) {
  const TopicId* id = image.topic_ids.Find(name);
  return id == nullptr ? 0 : image.PartitionCount(*id);
}

int32_t CountIn(const Counts& counts, const std::string& name) {
  const auto found = counts.find(name);
  return found == counts.end() ? 0 : found->second;
}

// As far as the counts of its inputs are known.
int32_t TaskCountOf(const Subtopology& subtopology, const Counts& counts) {
  int32_t most = 0;
  for (const std::string& name : subtopology.sources) most = std::max(most, CountIn(counts, name));
  for (const std::string& name : subtopology.repartition_sources | std::views::keys) {
    most = std::max(most, CountIn(counts, name));
  }
  return most;
}

// A repartition topic without a count of its own gets that of a subtopology that writes it.
// Returns those that no source topic leads to.
TopicNames DeriveRepartitionCounts(const Topology& topology, Counts& counts) {
  TopicNames underived;
  std::multimap<std::string_view, std::string> readers;
  // The subtopologies that may know their task count.
  std::set<std::string> ready;
  std::set<std::string> done;
  for (const auto& [id, each] : topology.subtopologies) {
    ready.insert(id);
    for (const auto& [name, topic] : each.repartition_sources) {
      if (topic.partitions > 0) counts[name] = topic.partitions;
      if (topic.partitions <= 0) underived.insert(name);
      readers.emplace(name, id);
    }
  }
  while (!ready.empty()) {
    const std::string id = ready.extract(ready.begin()).value();
    if (done.contains(id)) continue;
    const Subtopology& writer = topology.subtopologies.at(id);
    const int32_t count = TaskCountOf(writer, counts);
    if (count == 0) continue;
    done.insert(id);
    for (const std::string& sink : writer.repartition_sinks) {
      if (underived.erase(sink) == 0) continue;
      counts[sink] = count;
      for (auto [at, end] = readers.equal_range(sink); at != end; ++at) ready.insert(at->second);
    }
  }
  return underived;
}

// Source topics and repartition topics with a count of their own decide, and the others follow.
Planned<void> Copartition(const Subtopology& subtopology, const TopicNames& group, Counts& counts) {
  const std::string* fixed = nullptr;
  int32_t most = 0;
  for (const std::string& name : group) {
    most = std::max(most, counts[name]);
    const auto internal = subtopology.repartition_sources.find(name);
    if (internal != subtopology.repartition_sources.end() && internal->second.partitions <= 0) {
      continue;
    }
    if (fixed != nullptr && counts[*fixed] != counts[name]) {
      return Mispartitioned("topics that are joined need the same number of partitions, but " +
                            *fixed + " has " + std::to_string(counts[*fixed]) + " and " + name +
                            " has " + std::to_string(counts[name]));
    }
    fixed = &name;
  }
  const int32_t agreed = fixed != nullptr ? counts[*fixed] : most;
  for (const std::string& name : group) counts[name] = agreed;
  return {};
}

Planned<Counts> SourceCountsOf(const Topology& topology, const metadata::Image& image) {
  Counts counts;
  TopicNames missing;
  for (const Subtopology& each : topology.subtopologies | std::views::values) {
    for (const std::string& name : each.sources) {
      counts[name] = ExistingCount(image, name);
      if (counts[name] == 0) missing.insert(name);
    }
  }
  if (missing.empty()) return counts;
  return std::unexpected(Status{Status::Code::kMissingSourceTopics,
                                "source topics are missing: " + Enumerated(missing)});
}

Planned<Counts> CountsOf(const Topology& topology, const metadata::Image& image) {
  auto counts = SourceCountsOf(topology, image);
  if (!counts) return counts;
  DeriveRepartitionCounts(topology, *counts);
  for (const Subtopology& each : topology.subtopologies | std::views::values) {
    for (const TopicNames& group : each.copartition_groups) {
      RETURN_IF_ERROR(Copartition(each, group, *counts));
    }
  }
  for (const Subtopology& each : topology.subtopologies | std::views::values) {
    const int32_t count = TaskCountOf(each, *counts);
    // A table's source topic can serve as its changelog, and keeps its own count.
    for (const std::string& name : each.changelogs | std::views::keys) counts->emplace(name, count);
  }
  return counts;
}

Planned<void> AddInternalTopics(const InternalTopics& topics, const Counts& counts,
                                const metadata::Image& image, TopicPlan& plan) {
  for (const auto& [name, topic] : topics) {
    const int32_t needed = CountIn(counts, name);
    const int32_t existing = ExistingCount(image, name);
    plan.partition_counts->emplace(name, needed);
    if (existing == 0) {
      plan.missing[name] = {needed, topic.replication_factor, topic.configs};
    } else if (existing != needed) {
      return Mispartitioned("the internal topic " + name + " has " + std::to_string(existing) +
                            " partitions, and the topology needs " + std::to_string(needed) +
                            ": reset the application with kafka-streams-application-reset");
    }
  }
  return {};
}

Planned<TopicPlan> TryPlan(const Topology& topology, const metadata::Image& image) {
  const auto counts = CountsOf(topology, image);
  if (!counts) return std::unexpected(counts.error());
  TopicPlan plan{.partition_counts = Counts()};
  size_t task_count = 0;
  for (const auto& [id, each] : topology.subtopologies) {
    for (const InternalTopics* topics : {&each.repartition_sources, &each.changelogs}) {
      auto added = AddInternalTopics(*topics, *counts, image, plan);
      if (!added) return std::unexpected(added.error());
    }
    plan.tasks[id] = {TaskCountOf(each, *counts), !each.changelogs.empty()};
    task_count += static_cast<size_t>(plan.tasks[id].count);
  }
  if (task_count > kTasksMax) {
    return Mispartitioned("the topology has " + std::to_string(task_count) +
                          " tasks, and a group has at most " + std::to_string(kTasksMax) +
                          ": use topics with fewer partitions, or split the application");
  }
  if (plan.missing.empty()) return plan;
  plan.tasks.clear();
  plan.obstacle = {Status::Code::kMissingInternalTopics,
                   "internal topics are missing: " + Enumerated(plan.missing | std::views::keys)};
  return plan;
}

Answer<void> ValidateTopicNames(const Topology& topology) {
  for (const std::string& name : topology.topics()) {
    if (auto valid = metadata::ValidateTopicName(name); !valid) {
      return RefuseTopology(std::move(valid.error().message));
    }
    if (metadata::IsInternalTopic(name)) {
      return RefuseTopology("a topology cannot use " + name + ", which belongs to the cluster");
    }
  }
  return {};
}

Answer<void> ValidateSubtopology(const Subtopology& subtopology) {
  for (const auto& [name, topic] : subtopology.changelogs) {
    if (topic.partitions == 0) continue;
    return RefuseTopology("the changelog " + name + " has as many partitions as its subtopology " +
                          "has tasks: give 0, not " + std::to_string(topic.partitions));
  }
  for (const auto& [name, topic] : subtopology.repartition_sources) {
    if (topic.partitions >= 0) continue;
    return RefuseTopology("the repartition topic " + name + " cannot have " +
                          std::to_string(topic.partitions) +
                          " partitions: give 1 or more, or 0 to follow the source topics");
  }
  return {};
}

}  // namespace

Answer<void> ValidateTopology(const Topology& topology) {
  if (topology.epoch < 0) {
    return Refuse(ErrorCode::kStreamsInvalidTopologyEpoch, "a topology epoch is 0 or more");
  }
  RETURN_IF_ERROR(ValidateTopicNames(topology));
  Counts counts;
  for (const auto& [id, each] : topology.subtopologies) {
    RETURN_IF_ERROR(ValidateSubtopology(each));
    if (each.sources.empty() && each.repartition_sources.empty() && !each.changelogs.empty()) {
      return RefuseTopology("subtopology " + Excerpt(id, kSubtopologyIdBytesMax) +
                            " has changelogs, but reads no topic");
    }
    for (const std::string& name : each.sources) counts[name] = 1;
  }
  const TopicNames underived = DeriveRepartitionCounts(topology, counts);
  if (underived.empty()) return {};
  return RefuseTopology("no source topic leads to these repartition topics, so they need a " +
                        std::string("partition count of their own: ") + Enumerated(underived));
}

TopicPlan PlanTopics(const Topology& topology, const metadata::Image& image) {
  auto plan = TryPlan(topology, image);
  return plan ? std::move(*plan) : TopicPlan{.obstacle = std::move(plan.error())};
}

int64_t TopicsHashOf(const Topology& topology, const metadata::Image& image) {
  uint32_t checksum = 0;
  int64_t partitions = 0;
  for (const std::string& name : topology.topics()) {
    const TopicId* id = image.topic_ids.Find(name);
    if (id == nullptr) continue;
    const int32_t count = image.PartitionCount(*id);
    checksum = codec::Crc32c(id->ToBytes() + std::to_string(count), checksum);
    partitions += count;
  }
  return partitions << 32 | checksum;
}

}  // namespace weir::coordinator::streams
