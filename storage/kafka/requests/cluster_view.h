// SPDX-License-Identifier: Apache-2.0
// The cluster as Kafka's clients see it who came by one listener: the nodes that they can reach by
// the same one, and partitions in Kafka's words. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/image.h"

namespace weir::kafka {

class ClusterView {
 public:
  // Both outlive it.
  ClusterView(const metadata::Image& image, std::string_view listener)
      : image_(image), listener_(listener) {}

  // Where a node answers these clients; null while it is fenced, or has no such listener.
  const metadata::Listener* Reach(const metadata::Node& node) const;
  const metadata::Listener* Reach(NodeId node) const;

  // visit(const metadata::Node&, const metadata::Listener&) for all that can be reached.
  template <class Visit>
  void ForEachNode(Visit visit) const {
    for (const auto& [id, node] : image_.nodes) {
      if (const metadata::Listener* listener = Reach(node)) visit(node, *listener);
    }
  }

  // LEADER_NOT_AVAILABLE where nobody leads, LISTENER_NOT_FOUND where these clients cannot reach
  // who does.
  ErrorCode HealthOf(const metadata::Partition& partition) const;
  // -1 unless they can reach it.
  int32_t LeaderOf(const metadata::Partition& partition) const;

  const metadata::Image& image() const { return image_; }

 private:
  const metadata::Image& image_;
  const std::string_view listener_;
};

// Adds where `node` is to an answer's list of nodes (any API's), once.
template <class Endpoints>
void AddNode(const ClusterView& view, NodeId node, Endpoints* endpoints) {
  for (const auto& known : *endpoints) {
    if (known.node_id == node.value()) return;
  }
  const metadata::Listener* listener = view.Reach(node);
  if (listener == nullptr) return;
  endpoints->push_back({.node_id = node.value(), .host = listener->host, .port = listener->port});
  const std::string& rack = view.image().nodes.Find(node)->rack;
  if (!rack.empty()) endpoints->back().rack = rack;
}

// Numbers of nodes.
std::vector<int32_t> ReplicasOf(const metadata::Partition& partition);
std::vector<int32_t> NumbersOf(const std::vector<NodeId>& nodes);
// Replicas on nodes that are fenced or gone, or in data folders that do not work.
std::vector<int32_t> OfflineReplicasOf(const metadata::Image& image,
                                       const metadata::Partition& partition);

// By its name or its id, whichever the client has given: UNKNOWN_TOPIC_OR_PARTITION,
// UNKNOWN_TOPIC_ID, or INVALID_TOPIC_EXCEPTION.
Answer<const metadata::Topic*> FindTopic(const metadata::Image& image,
                                         std::optional<std::string_view> name, const Uuid& id);

}  // namespace weir::kafka
