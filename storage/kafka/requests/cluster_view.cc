// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/cluster_view.h"

#include <algorithm>
#include <string>

#include "common/metadata/topic_name.h"

namespace weir::kafka {

const metadata::Listener* ClusterView::Reach(const metadata::Node& node) const {
  return node.state == metadata::NodeState::kFenced ? nullptr : node.ListenerNamed(listener_);
}

const metadata::Listener* ClusterView::Reach(NodeId node) const {
  const metadata::Node* known = image_.nodes.Find(node);
  return known ? Reach(*known) : nullptr;
}

ErrorCode ClusterView::HealthOf(const metadata::Partition& partition) const {
  if (partition.leader == kNoNode) return ErrorCode::kLeaderNotAvailable;
  return Reach(partition.leader) ? ErrorCode::kNone : ErrorCode::kListenerNotFound;
}

int32_t ClusterView::LeaderOf(const metadata::Partition& partition) const {
  return HealthOf(partition) == ErrorCode::kNone ? partition.leader.value() : kNoNode.value();
}

std::vector<int32_t> ReplicasOf(const metadata::Partition& partition) {
  std::vector<int32_t> numbers;
  for (const metadata::Replica& replica : partition.replicas) {
    numbers.push_back(replica.node.value());
  }
  return numbers;
}

std::vector<int32_t> NumbersOf(const std::vector<NodeId>& nodes) {
  std::vector<int32_t> numbers;
  for (NodeId node : nodes) numbers.push_back(node.value());
  return numbers;
}

std::vector<int32_t> OfflineReplicasOf(const metadata::Image& image,
                                       const metadata::Partition& partition) {
  std::vector<int32_t> offline;
  for (const metadata::Replica& replica : partition.replicas) {
    const metadata::Node* node = image.nodes.Find(replica.node);
    const bool is_there = node != nullptr && node->state != metadata::NodeState::kFenced &&
                          node->Offers(replica.directory);
    if (!is_there) offline.push_back(replica.node.value());
  }
  return offline;
}

Answer<const metadata::Topic*> FindTopic(const metadata::Image& image,
                                         std::optional<std::string_view> name, const Uuid& id) {
  if (!id.is_nil()) {
    const metadata::Topic* topic = image.topics.Find(TopicId(id));
    if (topic != nullptr) return topic;
    return Refuse(ErrorCode::kUnknownTopicId, "there is no topic with the id " + id.ToString());
  }
  const std::string wanted(name.value_or(""));
  if (const metadata::Topic* topic = image.TopicNamed(wanted)) return topic;
  if (auto valid = metadata::ValidateTopicName(wanted); !valid) {
    return std::unexpected(valid.error());
  }
  return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no topic " + wanted);
}

}  // namespace weir::kafka
