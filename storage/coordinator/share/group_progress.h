// SPDX-License-Identifier: Apache-2.0
// The progress of one share group during one decision: loads and writes by the partitions' leaders,
// and resets by operators. Each partition has one writer at a time. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::share {

// A member subscribes to `topics`. The group will read those that do not exist yet from their
// start.
void AwaitTopics(group::Turn& turn, const std::string& id, const std::set<std::string>& topics);

class GroupProgress {
 public:
  // Both outlive it. The group exists, and each command has passed Validate.
  GroupProgress(group::Turn& turn, const std::string& id)
      : turn_(turn), id_(id), stored_(At(turn.state().shares, id)) {}

  Answer<LoadedState> Run(const LoadState& load);
  Answer<Done> Run(const WriteState& write);
  Answer<std::vector<PartitionProgress>> Run(const DescribeOffsets&) const;
  Answer<group::Verdicts> Run(const AlterOffsets& alter);
  Answer<group::Verdicts> Run(const DeleteOffsets& erase);
  Answer<group::Verdicts> Run(const CopyOffsets& command);

 private:
  Checkpoint CheckpointOf(const PartitionId& partition) const;
  Answer<void> CheckWriter(const PartitionId& partition, const Writer& writer) const;
  void BeginTopic(const PartitionId& partition);
  Answer<void> TakeOver(const PartitionId& partition, const Writer& writer);
  std::vector<PartitionId> PartitionsOf(const std::string& topic) const;
  // Nothing: the group has not begun the partition.
  void Reset(const PartitionId& partition, std::optional<Offset> start,
             std::optional<WallTime> mirrored_at = std::nullopt);
  // What the checkpoint records when a client uses the partition.
  std::optional<WallTime> ClaimTime(const PartitionId& partition) const;

  group::Turn& turn_;
  const std::string& id_;
  // As it was before this decision.
  const GroupState& stored_;
};

}  // namespace weir::coordinator::share
