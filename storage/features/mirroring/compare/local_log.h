// SPDX-License-Identifier: Apache-2.0
// Reads this cluster's partitions at their leaders, for a comparison. Each task waits some seconds
// for a new leader. On the shard's strand.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "storage/features/mirroring/compare/log_comparison.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

// Each is from a leader in the epoch that the shard's image had for it, so that leader has applied
// what the metadata said until then.
host::Task<Answer<std::map<PartitionId, LogBounds>>> ReadLocalBounds(
    const storage::ShardCore* core, std::vector<PartitionId> partitions);

// What the metadata says about the records that this side may lack.
ComparisonRules LocalRulesOf(const metadata::Image& image, const PartitionId& id);

class LocalLogReader final : public LogReader {
 public:
  LocalLogReader(const storage::ShardCore& core, const PartitionId& id) : core_(core), id_(id) {}

  host::Task<Answer<LogSlice>> Read(Offset offset, size_t max_bytes) override;
  host::Task<Answer<std::optional<EpochEnd>>> EndOf(LeaderEpoch epoch) override;
  // The first offsets of the transactions that begin below `end`, and are aborted at or after it.
  host::Task<Answer<std::set<Offset>>> AbortedAcross(Offset end);

 private:
  const storage::ShardCore& core_;
  const PartitionId id_;
};

}  // namespace weir::mirror
