// SPDX-License-Identifier: Apache-2.0
// Corrupts the data directories of storage nodes, such that every batch that was acknowledged with
// acks=all keeps an intact copy: a partition is struck only if it acknowledges with two
// copies or more, and on one node only, until it has healed there. A file outside the partitions'
// directories counts for all partitions of its node. `identity` is never struck.
//
// The caller must not lose disks, move replicas or lower min.insync.replicas before all has healed,
// nor take the power from a node with a `cache` topic.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "storage/log/log.h"
#include "tests/cluster/cluster.h"
#include "tests/sim/chance.h"
#include "tests/sim/corruption.h"
#include "tests/sim/file_tree.h"

namespace weir::scenario {

class StorageFaults {
 public:
  // The cluster outlives this. `tell` hears each corruption in words.
  StorageFaults(cluster::Cluster& cluster, std::function<void(const std::string&)> tell)
      : cluster_(cluster), tell_(std::move(tell)) {}

  // What reaches the node's disk from now on counts as its last writes, which may be lost.
  void Remember(const std::string& node);
  // Up to three files of a node that is down, and sometimes a partition's whole directory or its
  // last batch. The rest of its page cache reaches the disk first, because corruption would stay
  // hidden behind it.
  void CorruptCrashed(const std::string& node, sim::Chance& chance);
  // One segment of a node that may be running.
  void CorruptRunning(const std::string& node, sim::Chance& chance);

  // What has not healed yet, in words. A partition has healed when its ISR is full, no replica
  // knows of corruption, and no segment has the corrupt bytes any more.
  std::vector<std::string> Unhealed();

 private:
  struct CorruptSegment {
    size_t disk = 0;
    sim::Corruption corruption;
  };
  struct CorruptReplica {
    NodeId node;
    // The controllers have not heard of the crash while the node has this epoch.
    NodeEpoch crashed_in = kNoNodeEpoch;
    std::vector<CorruptSegment> segments;
  };

  // Puts a batch that looks like the right one behind each log, or in the place of its last one.
  void MisdirectBatches(const metadata::Node& node, size_t number, bool is_behind);
  std::optional<sim::Corruption> ForeignBatchIn(NodeId node, const std::string& path,
                                                std::string segment, bool is_behind);
  bool MayCorrupt(const PartitionId& id, NodeId node) const;
  std::vector<PartitionId> PartitionsOf(NodeId node, const std::string& path) const;
  std::vector<std::string> Targets(NodeId node, std::vector<std::string> paths) const;
  void Note(NodeId node, size_t disk, const sim::Corruption& corruption, NodeEpoch crashed_in);
  bool IsStillIn(const log::Log& log, NodeId node, const CorruptSegment& segment);
  std::string WhyUnhealed(const PartitionId& id, const CorruptReplica& corrupt);

  cluster::Cluster& cluster_;
  const std::function<void(const std::string&)> tell_;
  // The newest that an active controller had when this looked.
  metadata::Image image_;
  std::map<std::pair<std::string, size_t>, sim::FileTree> earlier_;
  std::map<PartitionId, CorruptReplica> corrupt_;
};

}  // namespace weir::scenario
