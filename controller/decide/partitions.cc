// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/partitions.h"

#include <algorithm>
#include <set>
#include <sstream>

#include "common/metadata/placement.h"
#include "controller/decide/limits.h"

namespace weir::decide {
namespace {

std::string Named(NodeId node) { return "node " + std::to_string(node.value()); }

Answer<std::vector<metadata::Replica>> Assigned(const metadata::Image& image, const PartitionId& id,
                                                const std::vector<NodeId>& nodes) {
  if (auto fits = CheckNodes(nodes); !fits) return std::unexpected(fits.error());
  std::vector<metadata::Replica> replicas;
  for (NodeId node : nodes) {
    auto replica = NewReplica(image, id, node);
    if (!replica) return std::unexpected(replica.error());
    replicas.push_back(*replica);
  }
  const auto is_active = [&](NodeId node) { return image.nodes.Find(node)->is_active(); };
  if (std::ranges::any_of(nodes, is_active)) return replicas;
  return Refuse(
      ErrorCode::kInvalidReplicaAssignment,
      "none of its nodes is active, so it would have no leader: start one, or name one that is");
}

}  // namespace

Answer<PartitionId> Find(const metadata::Image& image, const PartitionName& name) {
  const metadata::Topic* topic = image.TopicNamed(name.topic);
  if (!topic) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no topic '" + name.topic + "'");
  }
  PartitionId id{topic->id, name.index};
  if (image.partitions.Find(id)) return id;
  return Refuse(ErrorCode::kUnknownTopicOrPartition,
                "topic '" + name.topic + "' has " +
                    std::to_string(image.PartitionCount(topic->id)) +
                    " partitions, numbered from 0; there is no partition " +
                    std::to_string(name.index.value()));
}

Answer<void> CheckNamed(const std::vector<PartitionName>& names) {
  if (names.empty() || names.size() > kNamedPartitionsMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a request names 1 to " + std::to_string(kNamedPartitionsMax) +
                      " partitions, not " + std::to_string(names.size()));
  }
  std::set<std::pair<std::string, PartitionIndex>> seen;
  for (const PartitionName& name : names) {
    if (seen.emplace(name.topic, name.index).second) continue;
    std::ostringstream words;
    words << "partition " << name << " is named twice";
    return Refuse(ErrorCode::kInvalidRequest, words.str());
  }
  return {};
}

Answer<void> CheckRoom(const metadata::Image& image, int32_t more) {
  size_t held = image.partitions.size();
  if (held + static_cast<size_t>(more) <= kClusterPartitionsMax) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "the cluster has " + std::to_string(held) + " partitions, and may have " +
                    std::to_string(kClusterPartitionsMax) + ": " + std::to_string(more) +
                    " more are too many; delete topics, or use fewer partitions");
}

Answer<void> CheckReplication(const metadata::Image& image, int32_t wanted) {
  if (metadata::PlaceableNodes(image).empty()) {
    return Refuse(ErrorCode::kInvalidReplicationFactor,
                  "no storage node is active and not draining: start one, or undrain one");
  }
  auto nodes = static_cast<int32_t>(metadata::PlaceableOrAway(image).size());
  const int32_t most = std::min(nodes, static_cast<int32_t>(kReplicasMax));
  if (wanted >= 1 && wanted <= most) return {};
  return Refuse(ErrorCode::kInvalidReplicationFactor,
                "replication factor " + std::to_string(wanted) +
                    " needs that many storage nodes that are not draining and have a working data "
                    "directory; there " +
                    (nodes == 1 ? "is " : "are ") + std::to_string(nodes) +
                    ", including offline ones: use 1 to " + std::to_string(most) +
                    ", or start more nodes");
}

Answer<metadata::Replica> NewReplica(const metadata::Image& image, const PartitionId& id,
                                     NodeId node) {
  const metadata::Node* registered = image.nodes.Find(node);
  if (!registered) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  Named(node) + " is not registered: name one of the nodes that are");
  }
  if (registered->is_draining()) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  Named(node) + " is " + std::string(NameOf(registered->duty)) +
                      " and gets no replicas: name another, or undrain it first");
  }
  if (auto directory = metadata::DirectoryFor(*registered, id)) {
    return metadata::Replica{node, *directory};
  }
  return Refuse(ErrorCode::kInvalidReplicaAssignment,
                Named(node) + " has no working data directory: name another");
}

Answer<void> CheckNodes(const std::vector<NodeId>& nodes) {
  if (nodes.empty()) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment, "name the nodes for its replicas");
  }
  std::set<NodeId> seen;
  for (NodeId node : nodes) {
    if (seen.insert(node).second) continue;
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  Named(node) + " is named twice: a node holds one replica at most");
  }
  return {};
}

Answer<std::vector<std::vector<metadata::Replica>>> Assigned(
    const metadata::Image& image, PartitionId first,
    const std::vector<std::vector<NodeId>>& assignments, size_t replication) {
  if (replication > kReplicasMax) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  "a partition has " + std::to_string(kReplicasMax) + " replicas at most, not " +
                      std::to_string(replication));
  }
  std::vector<std::vector<metadata::Replica>> assigned;
  for (const std::vector<NodeId>& nodes : assignments) {
    const std::string name = "partition " + std::to_string(first.index.value());
    auto replicas = Assigned(image, first, nodes);
    if (!replicas) return Refuse(replicas.error().code, name + ": " + replicas.error().message);
    if (replicas->size() != replication) {
      return Refuse(ErrorCode::kInvalidReplicaAssignment,
                    name + " would have " + std::to_string(replicas->size()) +
                        " replicas, and the others have " + std::to_string(replication) +
                        ": name as many nodes for each");
    }
    assigned.push_back(*std::move(replicas));
    ++first.index;
  }
  return assigned;
}

metadata::Partition NewPartition(const metadata::Image& image,
                                 std::vector<metadata::Replica> replicas) {
  metadata::Partition partition;
  partition.replicas = std::move(replicas);
  for (const auto& replica : partition.replicas) {
    if (!image.nodes.Find(replica.node)->is_active()) continue;
    if (partition.isr.empty()) partition.leader = replica.node;
    partition.isr.push_back(replica.node);
  }
  std::ranges::sort(partition.isr);
  return partition;
}

}  // namespace weir::decide
