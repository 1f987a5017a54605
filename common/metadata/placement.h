// SPDX-License-Identifier: Apache-2.0
// Where replicas go, of new partitions and of nodes that are emptied: spread evenly over the nodes,
// over their racks, and over the directories of each. Pure: the same image and seed give the same
// places.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/leader_racks.h"

namespace weir::metadata {

// The nodes that may be given a replica of what exists, and can begin to copy it: active, not
// draining, with a directory that works.
std::vector<NodeId> PlaceableNodes(const Image& image);

// The nodes that may be given one of a new partition: those that are away at the moment as well,
// for a partition keeps its replicas when they are back.
std::vector<NodeId> PlaceableOrAway(const Image& image);

// For each partition its replicas, in order of preference: one on an active node at least, and none
// on a node that is away where another of its rack is not. `replication_factor` is at most the
// number of nodes that are placeable or away, of which one is active (CHECK).
std::vector<std::vector<Replica>> Place(const Image& image, int32_t partition_count,
                                        int32_t replication_factor, uint64_t seed,
                                        const LeaderRacks& leader_racks = {});

// The same for partitions that are added to `topic`: whoever has least of it already comes first.
std::vector<std::vector<Replica>> PlaceMore(const Image& image, const TopicId& topic,
                                            int32_t partition_count, int32_t replication_factor,
                                            uint64_t seed);

// A working directory of `node` for a replica of the partition; nothing if it has none.
std::optional<DirectoryId> DirectoryFor(const Node& node, const PartitionId& id);

// Finds other places for replicas, one after the other: each counts for those that follow.
class Relocation {
 public:
  explicit Relocation(const Image& image);

  // In the place of the one on `from`, beside `kept`, on a node that has none of the partition yet:
  // in a rack that `kept` is not in, if there is one, and preferably in a leader rack, and there on
  // the node that has least. If none is better, `from` itself, in another of its directories;
  // nothing if it may not have one either.
  std::optional<Replica> Next(const PartitionId& id, const Partition& partition, NodeId from,
                              const std::vector<Replica>& kept);

 private:
  const Image image_;
  // Of each node that may be given one, how many replicas it has.
  std::map<NodeId, int32_t> replicas_;
};

}  // namespace weir::metadata
