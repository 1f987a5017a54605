// SPDX-License-Identifier: Apache-2.0
#include "controller/service/operations/survey.h"

#include <algorithm>
#include <string>

#include "common/edge/methods.h"
#include "controller/decide/election_configs.h"
#include "controller/decide/move.h"
#include "proto/node/load.pb.h"

namespace weir::service {
namespace {

// Whatever a node says, sums over all replicas stay within their type.
int64_t Believed(int64_t bytes) { return std::clamp<int64_t>(bytes, 0, int64_t{1} << 43); }

Answer<void> AddPartitions(const metadata::Image& image, balance::Layout& layout) {
  layout.partitions.reserve(image.partitions.size());
  for (const auto& [id, known] : image.partitions) {
    balance::Partition& partition = layout.partitions.emplace_back(id);
    partition.is_pinned = known.is_moving() || known.is_under_replicated();
    for (const metadata::Replica& replica : decide::TargetOf(known)) {
      auto node = std::ranges::lower_bound(layout.nodes, replica.node, {}, &balance::Node::id);
      if (node == layout.nodes.end() || node->id != replica.node) {
        const std::string number = std::to_string(replica.node.value());
        return Refuse(ErrorCode::kOperationNotAttempted,
                      "node " + number +
                          " holds replicas, and is away or has no disk that works: bring it back, "
                          "or run 'weir node decommission " +
                          number + "' once other nodes can take its replicas, and rebalance then");
      }
      partition.seats.push_back(static_cast<balance::Seat>(node - layout.nodes.begin()));
    }
  }
  return {};
}

void AddLeaderRacks(const metadata::Image& image, const std::map<std::string, size_t>& racks,
                    balance::Layout& layout) {
  decide::ElectionConfigs configs;
  for (balance::Partition& partition : layout.partitions) {
    const metadata::LeaderRacks& preferred = configs.Of(image, partition.id.topic).leader_racks;
    for (const auto& [name, number] : racks) {
      if (preferred.Contains(name)) partition.leader_racks.push_back(number);
    }
  }
}

// Traffic is summed, for it was served by whichever replica led, or stood nearest to a consumer.
void Weigh(const node::v1::ReplicaLoad& replica, balance::Layout& layout) {
  const PartitionId id{TopicId::FromBytes(replica.topic_id()).value_or(TopicId()),
                       PartitionIndex(replica.partition())};
  auto partition = std::ranges::lower_bound(layout.partitions, id, {}, &balance::Partition::id);
  if (partition == layout.partitions.end() || partition->id != id) return;
  const int64_t size = Believed(replica.size_bytes());
  const int64_t copied =
      std::max(partition->copy_bytes(), size - Believed(replica.uploaded_bytes()));
  partition->size_bytes = std::max(partition->size_bytes, size);
  partition->uploaded_bytes = partition->size_bytes - copied;
  partition->produced = Believed(partition->produced + Believed(replica.in_bytes_per_second()));
  partition->consumed = Believed(partition->consumed + Believed(replica.out_bytes_per_second()));
}

}  // namespace

Answer<balance::Layout> LayoutOf(const Survey& survey) {
  balance::Layout layout;
  std::map<std::string, size_t> racks;
  for (const auto& [id, node] : survey.nodes) {
    const size_t rack =
        racks.try_emplace(survey.image.nodes.Find(id)->rack, racks.size()).first->second;
    layout.nodes.push_back({id, rack, node.room_bytes});
  }
  if (auto added = AddPartitions(survey.image, layout); !added)
    return std::unexpected(added.error());
  AddLeaderRacks(survey.image, racks, layout);
  for (const auto& [id, node] : survey.nodes) {
    node::v1::GetLoadResponse load;
    if (!edge::Decode(node.load, &load) || load.node_id() != id.value()) {
      return Refuse(ErrorCode::kOperationNotAttempted,
                    "another process answers at the internal address of node " +
                        std::to_string(id.value()) +
                        ": see to the address that this node advertises");
    }
    for (const node::v1::ReplicaLoad& replica : load.replicas()) Weigh(replica, layout);
  }
  return layout;
}

}  // namespace weir::service
