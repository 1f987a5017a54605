// SPDX-License-Identifier: Apache-2.0
// Create and delete topics.
#include <algorithm>
#include <set>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/base/strings.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/placement.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_name.h"
#include "controller/decide/configs.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

// As Kafka's clients say it.
constexpr int32_t kUsualPartitions = -1;

// How many partitions a topic gets, and how many replicas each of them.
struct Shape {
  int32_t partitions = 0;
  int32_t replicas = 0;
};

Answer<void> CheckName(const metadata::Image& tip, const std::string& name) {
  if (auto valid = metadata::ValidateTopicName(name); !valid) return valid;
  if (tip.TopicNamed(name)) {
    return Refuse(ErrorCode::kTopicAlreadyExists, "topic '" + name + "' exists already");
  }
  if (tip.bucket.is_restoring && !metadata::IsInternalTopic(name)) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "the cluster is being restored: wait for weir cluster restore to finish, or run "
                  "it again if it was interrupted");
  }
  std::string other = metadata::CollidingTopic(tip, name);
  if (!other.empty()) {
    return Refuse(ErrorCode::kInvalidTopicException,
                  "'" + name + "' and the topic '" + other +
                      "' differ only in '.' and '_', and collide in the names of metrics: choose "
                      "another name");
  }
  return {};
}

// With what its creator leaves to the cluster.
Shape ShapeOf(const metadata::Image& tip, const CreateTopic& command) {
  if (!command.assignments.empty()) {
    return {static_cast<int32_t>(command.assignments.size()),
            static_cast<int32_t>(command.assignments.front().size())};
  }
  const metadata::NewTopicConfig usual = metadata::NewTopicConfigOf(tip);
  Shape shape{command.partition_count, command.replication_factor};
  if (shape.partitions == kUsualPartitions) shape.partitions = usual.partition_count;
  if (shape.replicas == 0) {
    const auto nodes = static_cast<int32_t>(metadata::PlaceableOrAway(tip).size());
    shape.replicas = std::min(usual.replication_factor, nodes);
  }
  return shape;
}

Answer<void> CheckShape(const metadata::Image& tip, const Shape& shape) {
  if (shape.partitions < 1 || shape.partitions > kPartitionsMax) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "a topic has 1 to " + std::to_string(kPartitionsMax) + " partitions, not " +
                      std::to_string(shape.partitions));
  }
  if (auto fits = CheckRoom(tip, shape.partitions); !fits) return fits;
  if (tip.topics.size() >= kClusterTopicsMax) {
    return Refuse(ErrorCode::kPolicyViolation, "the cluster has " +
                                                   std::to_string(tip.topics.size()) +
                                                   " topics, the most it may have: delete some");
  }
  return {};
}

using Places = std::vector<std::vector<metadata::Replica>>;

metadata::LeaderRacks LeaderRacksOf(const metadata::Image& tip, const CreateTopic& command) {
  for (const auto& [key, value] : command.configs) {
    if (key == metadata::kLeaderRacksKey) return metadata::LeaderRacks(value);
  }
  return {tip, TopicId()};
}

// Where the caller wants the partitions, or where there is room.
Answer<Places> PlacesFor(const metadata::Image& tip, const CreateTopic& command,
                         const Shape& shape) {
  if (command.assignments.empty()) {
    if (auto fits = CheckReplication(tip, shape.replicas); !fits) {
      return std::unexpected(fits.error());
    }
    return metadata::Place(tip, shape.partitions, shape.replicas, command.seed,
                           LeaderRacksOf(tip, command));
  }
  if (command.partition_count != 0 || command.replication_factor != 0) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "give either a replica assignment, or a number of partitions and a replication "
                  "factor, but not both");
  }
  return Assigned(tip, {command.new_id, PartitionIndex(0)}, command.assignments,
                  static_cast<size_t>(shape.replicas));
}

std::vector<NodeId> OfflineNodesIn(const metadata::Image& tip, const Places& places) {
  std::set<NodeId> offline;
  for (const auto& replicas : places) {
    for (const metadata::Replica& replica : replicas) {
      if (!tip.nodes.Find(replica.node)->is_active()) offline.insert(replica.node);
    }
  }
  return std::vector<NodeId>(offline.begin(), offline.end());
}

Answer<TopicId> TopicNamedIn(const metadata::Image& tip, const DeleteTopic& command) {
  if (command.id) {
    if (tip.topics.Find(*command.id) != nullptr) return *command.id;
    return Refuse(ErrorCode::kUnknownTopicId,
                  "there is no topic with the id " + command.id->ToString());
  }
  if (const metadata::Topic* topic = tip.TopicNamed(command.name)) return topic->id;
  return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no topic '" + command.name + "'");
}

}  // namespace

Decision Decide(const metadata::Image& tip, const CreateTopic& command, Now now) {
  if (auto name = CheckName(tip, command.name); !name) {
    return {std::nullopt, std::unexpected(name.error())};
  }
  const Shape shape = ShapeOf(tip, command);
  if (auto fits = CheckShape(tip, shape); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  auto places = PlacesFor(tip, command, shape);
  if (!places) return {std::nullopt, std::unexpected(places.error())};
  if (command.configs.size() > kConfigsMax) {
    return RefuseDecision(ErrorCode::kInvalidConfig,
                          "a request sets " + std::to_string(kConfigsMax) + " configs at most");
  }
  for (const auto& [key, value] : command.configs) {
    if (auto valid = metadata::ValidateTopicConfig(key, value); !valid) {
      return {std::nullopt, std::unexpected(valid.error())};
    }
  }
  metadata::Topic topic{command.new_id, command.name, now.wall,
                        metadata::TiersNewTopic(tip, command.name)};
  Outcome created = TopicCreated{topic, shape.partitions, shape.replicas};
  Draft draft(tip);
  draft.Add(metadata::ToRecord(topic));
  for (const auto& [key, written] : command.configs) {
    const std::string value(Trimmed(written));
    draft.Add(metadata::ToRecord(
        metadata::ConfigKey{metadata::ConfigScope::kTopic, topic.id.ToString(), key}, &value));
  }
  if (auto fits = CheckConfigBytes(tip, draft.image()); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  if (auto fits = CheckConfigsTogether(tip, draft.image(), topic.id); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  if (auto known = CheckLeaderRacks(tip, draft.image(), topic.id); !known) {
    return {std::nullopt, std::unexpected(known.error())};
  }
  if (auto allowed = CheckTieringChange(tip, draft.image(), topic.id); !allowed) {
    return {std::nullopt, std::unexpected(allowed.error())};
  }
  if (command.validate_only) {
    std::get<TopicCreated>(created).offline_nodes = OfflineNodesIn(tip, *places);
  }

  for (int32_t i = 0; i < shape.partitions; ++i) {
    metadata::Partition partition = NewPartition(tip, (*places)[static_cast<size_t>(i)]);
    if (PLANTED_BUG("decide: two replicas on one node")) {
      partition.replicas.back() = partition.replicas.front();
    }
    draft.Change({topic.id, PartitionIndex(i)}, std::move(partition));
  }
  if (draft.exceeds_bytes()) {
    return RefuseDecision(ErrorCode::kInvalidPartitions,
                          "the topic's " + std::to_string(shape.partitions) + " partitions of " +
                              std::to_string(shape.replicas) +
                              " replicas, and its configs, do not fit in one entry of the "
                              "metadata log: use fewer");
  }
  return std::move(draft).Finish(std::move(created));
}

Decision Decide(const metadata::Image& tip, const DeleteTopic& command, Now) {
  auto topic = TopicNamedIn(tip, command);
  if (!topic) return {std::nullopt, std::unexpected(topic.error())};
  Draft draft(tip);
  draft.Add(metadata::ToRemoveTopicRecord(*topic));
  return std::move(draft).Finish(TopicDeleted{*topic});
}

}  // namespace weir::decide
