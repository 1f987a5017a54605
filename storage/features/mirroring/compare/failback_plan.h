// SPDX-License-Identifier: Apache-2.0
// Finds what a failback would remove from some topics, and changes nothing. On the shard's strand.
#pragma once

#include <string>
#include <vector>

#include "storage/features/mirroring/compare/source_log.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

struct FailbackTopic {
  std::string name;
  TopicId id;
  // As in SharedEndQuery.
  bool is_copy = false;
  // It is copied and has a problem, which a failback solves only if it removes something.
  bool is_optional = false;
};

struct PlannedPartition {
  PartitionId id;
  kafka::client::TopicPartition name;
  // The plan holds only in this epoch, and only if the topic was read-only in it.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  Removal removal = {};
};

// All partitions of `topics`, in their order.
host::Task<Answer<std::vector<PlannedPartition>>> PlanFailback(const storage::ShardCore* core,
                                                               SourceCluster source,
                                                               std::vector<FailbackTopic> topics);

}  // namespace weir::mirror
