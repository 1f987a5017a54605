// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "common/era/era.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"
#include "common/metadata/placement.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

Answer<void> CheckCount(const metadata::Image& tip, const AddPartitions& command, int32_t held) {
  if (command.partition_count == held) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "topic '" + command.topic + "' has " + std::to_string(held) +
                      " partitions already: ask for " + std::to_string(held + 1) + " or more");
  }
  if (command.partition_count < held) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "topic '" + command.topic + "' has " + std::to_string(held) +
                      " partitions, and the number cannot be reduced: ask for " +
                      std::to_string(held + 1) + " or more");
  }
  if (command.partition_count > kPartitionsMax) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "a topic has 1 to " + std::to_string(kPartitionsMax) + " partitions, not " +
                      std::to_string(command.partition_count));
  }
  return CheckRoom(tip, command.partition_count - held);
}

// As many replicas as the topic's first partition is to have.
Answer<int32_t> ReplicationOf(const metadata::Image& tip, const PartitionId& first) {
  const metadata::Partition& like = *tip.partitions.Find(first);
  auto replication = static_cast<int32_t>(like.replicas.size() - like.removing.size());
  // A change of the replication factor may still wait for its turn.
  if (const metadata::Move* move = tip.moves.Find(first);
      move != nullptr && !move->has_begun &&
      tip.operations.Find(move->operation)->state == metadata::OperationState::kRunning)
    replication = static_cast<int32_t>(move->target.size());
  if (auto fits = CheckReplication(tip, replication); !fits) {
    return Refuse(fits.error().code, "the topic's partitions have " + std::to_string(replication) +
                                         " replicas each: " + fits.error().message);
  }
  return replication;
}

using Places = std::vector<std::vector<metadata::Replica>>;

// Where the caller wants the new ones, or where there is room.
Answer<Places> PlacesFor(const metadata::Image& tip, const AddPartitions& command,
                         const PartitionId& first, int32_t replication) {
  const int32_t more = command.partition_count - first.index.value();
  if (command.assignments.empty()) {
    return metadata::PlaceMore(tip, first.topic, more, replication, command.seed);
  }
  if (command.assignments.size() != static_cast<size_t>(more)) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  "nodes are named for " + std::to_string(command.assignments.size()) +
                      " partitions, and " + std::to_string(more) + " are to be added");
  }
  return Assigned(tip, first, command.assignments, static_cast<size_t>(replication));
}

}  // namespace

Decision Decide(const metadata::Image& tip, const AddPartitions& command, Now) {
  const metadata::Topic* topic = tip.TopicNamed(command.topic);
  if (topic == nullptr || !tip.IsMirrored(topic->id)) return GrowTopic(tip, command);
  return RefuseDecision(ErrorCode::kPolicyViolation,
                        "topic '" + topic->name + "' is a read-only copy made by mirror " +
                            tip.mirrored_topics.Find(topic->id)->mirror +
                            ": add the partitions at the source, or run weir mirror promote first");
}

Decision GrowTopic(const metadata::Image& tip, const AddPartitions& command) {
  const metadata::Topic* topic = tip.TopicNamed(command.topic);
  if (!topic) {
    return RefuseDecision(ErrorCode::kUnknownTopicOrPartition,
                          "there is no topic '" + command.topic + "'");
  }
  if (metadata::IsInternalTopic(topic->name)) {
    return RefuseDecision(
        ErrorCode::kInvalidPartitions,
        "'" + topic->name + "' is an internal topic, and its number of partitions cannot change");
  }
  TopicId id = topic->id;
  int32_t held = tip.PartitionCount(id);
  if (auto fits = CheckCount(tip, command, held); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  Outcome added = PartitionsAdded{command.partition_count};
  auto replication = ReplicationOf(tip, {id, PartitionIndex(0)});
  if (!replication) return {std::nullopt, std::unexpected(replication.error())};
  auto places = PlacesFor(tip, command, {id, PartitionIndex(held)}, *replication);
  if (!places) return {std::nullopt, std::unexpected(places.error())};

  Draft draft(tip);
  for (int32_t i = held; i < command.partition_count; ++i) {
    metadata::Partition partition = NewPartition(tip, (*places)[static_cast<size_t>(i - held)]);
    // The metadata that a recovery has lost may have had this partition, and used its epochs.
    if (const era::Era era = era::Of(tip.index); era > era::Era(0))
      partition.leader_epoch = LeaderEpoch(era::FirstEpoch(era) + 1);
    // So may the history that a restore has abandoned.
    if (tip.bucket.restore_count > 0) {
      partition.leader_epoch = std::max(partition.leader_epoch,
                                        tip.partitions.Find({id, PartitionIndex(0)})->leader_epoch);
    }
    draft.Change({id, PartitionIndex(i)}, std::move(partition));
  }
  if (draft.exceeds_bytes()) {
    return RefuseDecision(ErrorCode::kInvalidPartitions,
                          std::to_string(command.partition_count - held) + " partitions of " +
                              std::to_string(*replication) +
                              " replicas do not fit in one entry of the metadata log: add fewer "
                              "at a time");
  }
  return std::move(draft).Finish(std::move(added));
}

}  // namespace weir::decide
