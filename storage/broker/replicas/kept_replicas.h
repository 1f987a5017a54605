// SPDX-License-Identifier: Apache-2.0
// The replicas that a shard keeps, and what the cluster's image says of them: what the parts of
// Partitions share. A part holds what only it needs; all live on one strand.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "common/metadata/topic_config.h"
#include "storage/broker/directories/directory.h"
#include "storage/partition/partition.h"

namespace weir::broker {

struct KeptReplica {
  Directory* directory = nullptr;
  // Null once it is closed, while its folder is being removed.
  std::unique_ptr<partition::Partition> partition;
};

// A replica is being copied to another data directory. Meanwhile it is not compacted, because the
// copy could miss a tombstone, and it is not opened in that directory.
struct ReplicaMove {
  Directory* target = nullptr;
  // It neither leads nor follows, so its log does not grow.
  bool is_paused = false;
};

class KeptReplicas {
 public:
  using ById = std::map<PartitionId, KeptReplica>;

  // `directories` outlive this.
  KeptReplicas(NodeId self, std::vector<Directory*> directories)
      : self_(self), directories_(std::move(directories)) {}

  NodeId self() const { return self_; }
  const std::vector<Directory*>& directories() const { return directories_; }

  void Learn(const metadata::Image& image);
  const metadata::Image& image() const { return image_; }
  // Where the image wants a replica of it; null where that is in none of the directories, or
  // the partition is another shard's.
  Directory* HomeOf(const PartitionId& id) const;
  // Good until the next call.
  const metadata::TopicConfig& ConfigOf(const TopicId& topic);

  // Those that serve, or will once they are open.
  const ById& here() const { return here_; }
  // Being closed, to be removed or opened again; a partition that comes back meanwhile waits for
  // that. Invariant: none of them is here.
  const ById& leaving() const { return leaving_; }
  // Null where it is not here.
  const KeptReplica* Find(const PartitionId& id) const;

  // Null unless it is being moved.
  const ReplicaMove* MoveOf(const PartitionId& id) const;
  void SetMove(const PartitionId& id, std::optional<ReplicaMove> move);

  partition::Partition& Add(const PartitionId& id, KeptReplica replica);
  // From here on it is leaving, and is to be closed.
  partition::Partition& Leave(const PartitionId& id);
  // One that was leaving is closed. Returns where it lay.
  Directory& Closed(const PartitionId& id);
  // Nothing of it is left, or what is left may be opened again.
  void Gone(const PartitionId& id) { leaving_.erase(id); }

 private:
  const NodeId self_;
  const std::vector<Directory*> directories_;
  metadata::Image image_;
  // Of the image, and the topic that was asked for last.
  std::optional<std::pair<TopicId, metadata::TopicConfig>> known_config_;
  ById here_;
  // Invariant: it points to each of `here_`. Every request looks its partitions up several times.
  std::unordered_map<PartitionId, const KeptReplica*> index_;
  ById leaving_;
  std::map<PartitionId, ReplicaMove> moves_;
};

}  // namespace weir::broker
