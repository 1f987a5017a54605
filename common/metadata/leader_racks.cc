// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/leader_racks.h"

#include "common/metadata/topic_config.h"

namespace weir::metadata {

LeaderRacks::LeaderRacks(std::string_view list) {
  for (const std::string_view name : ParseList(list)) names_.emplace(name);
}

LeaderRacks::LeaderRacks(const Image& image, const TopicId& topic)
    : LeaderRacks(EffectiveTopicConfig(image, topic, kLeaderRacksKey).value) {}

std::vector<NodeId> LeaderRacks::NodesAmong(const Image& image,
                                            const std::vector<Replica>& replicas) const {
  std::vector<NodeId> nodes;
  if (empty()) return nodes;
  for (const Replica& replica : replicas) {
    const Node* node = image.nodes.Find(replica.node);
    if (node != nullptr && Contains(node->rack)) nodes.push_back(replica.node);
  }
  return nodes;
}

NodeId LeaderRacks::PreferredLeaderOf(const Image& image, const Partition& partition) const {
  return PreferredLeaderAmong(NodesAmong(image, partition.replicas), partition);
}

NodeId PreferredLeaderAmong(const std::vector<NodeId>& in_leader_racks,
                            const Partition& partition) {
  for (const NodeId node : in_leader_racks) {
    if (partition.IsInSync(node)) return node;
  }
  return in_leader_racks.empty() ? partition.replicas.front().node : in_leader_racks.front();
}

}  // namespace weir::metadata
