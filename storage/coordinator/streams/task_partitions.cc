// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/task_partitions.h"

#include <algorithm>
#include <ranges>
#include <string>

#include "common/codec/crc32c.h"
#include "storage/coordinator/core/fold.h"

namespace weir::coordinator::streams {
namespace {

// Calls visit(topic, id). An input may have fewer partitions than its subtopology has tasks.
template <class Visit>
void ForEachInput(const GroupState& group, const TaskId& task, const metadata::Image& image,
                  Visit visit) {
  if (!group.topology.value) return;
  const auto& subtopologies = group.topology.value->subtopologies;
  const auto found = subtopologies.find(task.subtopology);
  if (found == subtopologies.end()) return;
  const auto visit_existing = [&](const std::string& topic) {
    if (const auto id = TopicPartition{topic, task.partition}.IdIn(image)) visit(topic, *id);
  };
  std::ranges::for_each(found->second.sources, visit_existing);
  std::ranges::for_each(found->second.repartition_sources | std::views::keys, visit_existing);
}

bool IsActiveSince(const HeldTasks& tasks, const TaskId& task, int32_t epoch) {
  const auto held = tasks.find(task);
  return held != tasks.end() && held->second.role == Role::kActive && held->second.since <= epoch;
}

}  // namespace

std::set<PartitionId> ActivePartitionsOf(const GroupState& group, const Tasks& tasks,
                                         const metadata::Image& image) {
  std::set<PartitionId> partitions;
  const auto add = [&](const std::string&, const PartitionId& id) { partitions.insert(id); };
  for (const auto& [task, role] : tasks) {
    if (role == Role::kActive) ForEachInput(group, task, image, add);
  }
  return partitions;
}

bool HasReadSince(const GroupState& group, const Assignment& assignment,
                  const TopicPartition& partition, int32_t epoch) {
  if (!group.topology.value || epoch > assignment.epoch) return false;
  return std::ranges::any_of(group.topology.value->subtopologies, [&](const auto& each) {
    const auto& [id, subtopology] = each;
    const bool reads = subtopology.sources.contains(partition.topic) ||
                       subtopology.repartition_sources.contains(partition.topic);
    return reads && (IsActiveSince(assignment.assigned, {id, partition.index}, epoch) ||
                     IsActiveSince(assignment.revoking, {id, partition.index}, epoch));
  });
}

Endpoints EndpointsOf(const GroupState& group, const metadata::Image& image) {
  Endpoints endpoints;
  for (const auto& [id, member] : group.members) {
    if (!member.endpoint) continue;
    HostedPartitions& hosted = endpoints[*member.endpoint];
    for (const auto& [task, held] : At(group.assignments, id).assigned) {
      auto& topics = held.role == Role::kActive ? hosted.active : hosted.standby;
      ForEachInput(group, task, image, [&](const std::string& topic, const PartitionId& input) {
        topics[topic].insert(input.index.value());
      });
    }
  }
  return endpoints;
}

int32_t EpochOf(const Endpoints& endpoints) {
  if (endpoints.empty()) return 0;
  uint32_t checksum = 0;
  const auto add = [&](const std::string& word) { checksum = codec::Crc32c(word + ' ', checksum); };
  for (const auto& [endpoint, hosted] : endpoints) {
    for (const auto* topics : {&hosted.active, &hosted.standby}) {
      add(endpoint.host + ':' + std::to_string(endpoint.port));
      for (const auto& [topic, partitions] : *topics) {
        add(topic + ':');
        for (const int32_t partition : partitions) add(std::to_string(partition));
      }
    }
  }
  return static_cast<int32_t>(checksum % INT32_MAX) + 1;
}

}  // namespace weir::coordinator::streams
