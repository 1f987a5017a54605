// SPDX-License-Identifier: Apache-2.0
// What is known of the logs of a partition's replicas. A leader collects it, and the controller
// elects by it. Values.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/base/time.h"

namespace weir::metadata {

struct ReplicaLog {
  NodeId node = kNoNode;
  NodeEpoch node_epoch = kNoNodeEpoch;
  Offset start = {};
  Offset end = {};
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  // The latest epoch before `last_epoch` that is not after the leader's last, and where it ends.
  LeaderEpoch previous_epoch = kNoLeaderEpoch;
  Offset previous_epoch_end = {};
  // Where its last corrupt range ends, or 0.
  Offset corrupt_end = {};
  // It may have lost its last records without a trace.
  bool is_unsure = false;
  // Its recovery found evidence that acknowledged records may be missing from the end.
  bool may_lack_end = false;
  bool operator==(const ReplicaLog&) const = default;

  // A later epoch has replaced the records of an earlier one, however many those are.
  bool HasMoreThan(const ReplicaLog& other) const {
    if (last_epoch == kNoLeaderEpoch || end <= other.start) return false;
    if (PLANTED_BUG("unsure: logs are compared by offset alone")) return end > other.end;
    return std::pair(last_epoch, end) > std::pair(other.last_epoch, other.end);
  }
};

// As node::v1::LogReports::Report.
struct LogReport {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  PartitionEpoch partition_epoch = {};
  ReplicaLog leader = {};
  std::vector<ReplicaLog> followers = {};
  bool awaits_confirmation = false;
  Duration waited = {};
  Offset saved_high_watermark = {};
  bool has_followed = false;
  std::optional<Offset> corrupt_start = {};
  std::optional<Offset> uncommitted_corrupt_start = {};
};

}  // namespace weir::metadata
