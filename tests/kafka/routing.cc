// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/routing.h"

#include <algorithm>
#include <utility>

namespace weir::kafka {

Routing::Routing(host::Host host, std::vector<host::Endpoint> nodes, std::string topic,
                 std::function<void()> learned)
    : host_(host),
      first_nodes_(std::move(nodes)),
      topic_(std::move(topic)),
      learned_(std::move(learned)) {}

Line& Routing::LineTo(const host::Endpoint& endpoint) {
  auto& line = lines_[endpoint];
  if (!line) line = std::make_unique<Line>(host_, endpoint);
  return *line;
}

void Routing::Refresh() {
  if (std::exchange(is_asking_, true)) return;
  const Instant at = std::max(host_.clock.Now(), next_ask_);
  host_.strand.RunAt(at, lifetime_.Bind([this] { Ask(); }));
}

void Routing::Ask() {
  next_ask_ = host_.clock.Now() + kRetryBackOff;
  MetadataRequest request;
  request.topics.emplace().push_back({.name = topic_});
  request.allow_auto_topic_creation = false;
  const host::Endpoint& any = first_nodes_[host_.random.Next() % first_nodes_.size()];
  const int newest = ApiWithKey(MetadataRequest::kMessage.api_key)->served().last;
  LineTo(any).Ask<MetadataApi>(request, newest, [this](const MetadataResponse* response) {
    is_asking_ = false;
    if (response == nullptr) return Refresh();
    Told(*response);
  });
}

void Routing::Told(const MetadataResponse& response) {
  for (const auto& node : response.brokers) Meet(node.node_id, node.host, node.port);
  // A node may not have heard of the topic yet.
  if (response.topics.size() != 1 || response.topics[0].error_code != 0) return Refresh();
  const auto& topic = response.topics[0];
  // The leader epochs of a recreated topic start again.
  if (std::exchange(topic_id_, topic.topic_id) != topic.topic_id) partitions_.clear();
  partitions_.resize(std::max(partitions_.size(), topic.partitions.size()));
  for (const auto& partition : topic.partitions) {
    Adopt(partition.partition_index, partition.leader_id, partition.leader_epoch);
  }
  learned_();
}

void Routing::Meet(int32_t node, std::string_view host, int32_t port) {
  nodes_[NodeId(node)] = std::string(host) + ":" + std::to_string(port);
}

// Nodes hear of changes one after another: what is older than what is known is not believed.
void Routing::Adopt(int32_t partition, int32_t leader, int32_t epoch) {
  client::PartitionRoute& known = partitions_.at(static_cast<size_t>(partition));
  const bool is_reachable = nodes_.contains(NodeId(leader));
  if (LeaderEpoch(epoch) < known.epoch) return;
  known = {is_reachable ? NodeId(leader) : client::PartitionRoute().leader, LeaderEpoch(epoch)};
}

}  // namespace weir::kafka
