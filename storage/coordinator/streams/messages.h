// SPDX-License-Identifier: Apache-2.0
// Tasks and topologies as Kafka's messages list them, and back. Requests, responses and records
// have structs of their own with the same fields. A list points into what it was made from. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"
#include "storage/coordinator/streams/state.h"

namespace weir::coordinator::streams {

inline constexpr size_t kSubtopologiesMax = 500;
// How often a topology may name a topic, in all.
inline constexpr size_t kTopicMentionsMax = 5000;

inline Role RoleOf(Role role) { return role; }
inline Role RoleOf(const HeldTask& held) { return held.role; }

// A `TaskIds` has a subtopology_id and partitions. `tasks` are Tasks or HeldTasks.
template <class TaskIds>
std::vector<TaskIds> ListTasks(const auto& tasks, Role role) {
  std::vector<TaskIds> lists;
  for (const auto& [task, held] : tasks) {
    if (RoleOf(held) != role) continue;
    if (lists.empty() || lists.back().subtopology_id != task.subtopology) {
      lists.push_back({task.subtopology});
    }
    lists.back().partitions.push_back(task.partition);
  }
  return lists;
}

inline Answer<void> CheckTaskBounds(std::string_view subtopology, size_t task_count) {
  if (subtopology.size() <= kSubtopologyIdBytesMax && task_count <= kTasksMax) return {};
  return Refuse(ErrorCode::kInvalidRequest, "a member has at most " + std::to_string(kTasksMax) +
                                                " tasks, and a subtopology id at most " +
                                                std::to_string(kSubtopologyIdBytesMax) + " bytes");
}

// A task that is listed twice keeps its first role.
template <class TaskIds>
Answer<Tasks> ReadTasks(const std::vector<TaskIds>& active, const std::vector<TaskIds>& standby,
                        const std::vector<TaskIds>& warmup) {
  Tasks tasks;
  for (const auto& [lists, role] :
       {std::pair(&active, Role::kActive), std::pair(&standby, Role::kStandby),
        std::pair(&warmup, Role::kWarmup)}) {
    for (const TaskIds& list : *lists) {
      const auto fits = CheckTaskBounds(list.subtopology_id, tasks.size() + list.partitions.size());
      if (!fits) return std::unexpected(fits.error());
      for (const int32_t partition : list.partitions) {
        tasks.emplace(TaskId{std::string(list.subtopology_id), partition}, role);
      }
    }
  }
  return tasks;
}

template <class KeyValue>
std::vector<KeyValue> ListPairs(const std::map<std::string, std::string>& pairs) {
  std::vector<KeyValue> list;
  for (const auto& [key, value] : pairs) list.push_back({key, value});
  return list;
}

template <class KeyValue>
std::map<std::string, std::string> ReadPairs(const std::vector<KeyValue>& list) {
  std::map<std::string, std::string> pairs;
  for (const auto& [key, value] : list) pairs.emplace(key, value);
  return pairs;
}

template <class TopicInfo>
void ListTopics(const InternalTopics& topics, std::vector<TopicInfo>& list) {
  using KeyValue = typename decltype(TopicInfo::topic_configs)::value_type;
  for (const auto& [name, topic] : topics) {
    list.push_back(
        {name, topic.partitions, topic.replication_factor, ListPairs<KeyValue>(topic.configs)});
  }
}

template <class TopicInfo>
InternalTopics ReadTopics(const std::vector<TopicInfo>& list) {
  InternalTopics topics;
  for (const auto& [name, partitions, replication_factor, configs] : list) {
    topics[std::string(name)] = {partitions, replication_factor, ReadPairs(configs)};
  }
  return topics;
}

// Without its copartition groups.
template <class Listed>
Listed ListSubtopology(const std::string& id, const Subtopology& subtopology) {
  Listed listed{.subtopology_id = id};
  listed.source_topics.assign(subtopology.sources.begin(), subtopology.sources.end());
  listed.repartition_sink_topics.assign(subtopology.repartition_sinks.begin(),
                                        subtopology.repartition_sinks.end());
  ListTopics(subtopology.repartition_sources, listed.repartition_source_topics);
  ListTopics(subtopology.changelogs, listed.state_changelog_topics);
  return listed;
}

// A copartition group refers to its topics by their indexes in the subtopology's lists.
template <class Listed, class CopartitionGroup>
Answer<TopicNames> ReadCopartitionGroup(const Listed& listed, const CopartitionGroup& group) {
  TopicNames names;
  const auto add = [&](const auto& topics, const std::vector<int16_t>& indexes, auto name_of) {
    for (const int16_t index : indexes) {
      if (index < 0 || index >= std::ssize(topics)) return false;
      // A name that is too long is refused later, and must not be copied at length until then.
      names.emplace(name_of(topics[index]).substr(0, metadata::kTopicNameMax + 1));
    }
    return true;
  };
  if (add(listed.source_topics, group.source_topics, [](std::string_view name) { return name; }) &&
      add(listed.repartition_source_topics, group.repartition_source_topics,
          [](const auto& topic) { return topic.name; })) {
    return names;
  }
  return Refuse(ErrorCode::kStreamsInvalidTopology,
                "a copartition group of subtopology " + std::string(listed.subtopology_id) +
                    " has an index that is outside its list of topics");
}

template <class Listed>
Answer<Subtopology> ReadSubtopology(const Listed& listed) {
  if (!listed.source_topic_regex.empty()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a streams group cannot select source topics by a pattern: name them, or use "
                  "group.protocol=classic");
  }
  Subtopology subtopology{.sources = {listed.source_topics.begin(), listed.source_topics.end()},
                          .repartition_sources = ReadTopics(listed.repartition_source_topics),
                          .repartition_sinks = {listed.repartition_sink_topics.begin(),
                                                listed.repartition_sink_topics.end()},
                          .changelogs = ReadTopics(listed.state_changelog_topics)};
  for (const auto& group : listed.copartition_groups) {
    auto names = ReadCopartitionGroup(listed, group);
    if (!names) return std::unexpected(names.error());
    subtopology.copartition_groups.insert(std::move(*names));
  }
  return subtopology;
}

template <class Listed>
size_t CountTopicMentions(const Listed& listed) {
  size_t count = listed.source_topics.size() + listed.repartition_source_topics.size() +
                 listed.repartition_sink_topics.size() + listed.state_changelog_topics.size();
  for (const auto& group : listed.copartition_groups) {
    count += group.source_topics.size() + group.repartition_source_topics.size();
  }
  return count;
}

// Checks its size and its indexes. ValidateTopology (topic_plan.h) checks its meaning.
template <class Listed>
Answer<Topology> ReadTopology(const Listed& listed) {
  Topology topology{.epoch = listed.epoch};
  size_t mentions = 0;
  for (const auto& each : listed.subtopologies) {
    mentions += CountTopicMentions(each);
    if (mentions > kTopicMentionsMax || listed.subtopologies.size() > kSubtopologiesMax) {
      return Refuse(ErrorCode::kStreamsInvalidTopology,
                    "a topology has at most " + std::to_string(kSubtopologiesMax) +
                        " subtopologies, which name topics at most " +
                        std::to_string(kTopicMentionsMax) + " times: split the application");
    }
    const std::string id(each.subtopology_id);
    if (id.size() > kSubtopologyIdBytesMax || topology.subtopologies.contains(id)) {
      return Refuse(ErrorCode::kStreamsInvalidTopology,
                    "the subtopology id " + Excerpt(id, kSubtopologyIdBytesMax) +
                        " must be unique, and have at most " +
                        std::to_string(kSubtopologyIdBytesMax) + " bytes");
    }
    auto subtopology = ReadSubtopology(each);
    if (!subtopology) return std::unexpected(subtopology.error());
    topology.subtopologies.emplace(id, std::move(*subtopology));
  }
  return topology;
}

}  // namespace weir::coordinator::streams
