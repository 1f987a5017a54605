// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/operations/drains.h"

#include <algorithm>
#include <map>
#include <string>

#include "common/metadata/placement.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::kNoOperation;
using metadata::Operation;
using metadata::OperationId;
using metadata::OperationKind;

struct Drain {
  OperationId operation = kNoOperation;
  int32_t replicas_left = 0;
  std::string why_stalled;
};

std::map<NodeId, Drain> DrainsIn(const Image& image) {
  std::map<NodeId, Drain> drains;
  for (const auto& [id, node] : image.nodes) {
    if (node.is_draining()) drains.try_emplace(id);
  }
  for (const auto& [id, operation] : image.operations) {
    if (operation.node != kNoNode && !operation.has_ended()) drains[operation.node].operation = id;
  }
  return drains;
}

void CountReplicas(const Image& image, std::map<NodeId, Drain>& drains) {
  const std::vector<NodeId> places = metadata::PlaceableNodes(image);
  for (const auto& [id, partition] : image.partitions) {
    auto holds = [&](NodeId node) { return partition.ReplicaOn(node) != nullptr; };
    for (const metadata::Replica& replica : partition.replicas) {
      auto found = drains.find(replica.node);
      if (found == drains.end()) continue;
      Drain& drain = found->second;
      ++drain.replicas_left;
      if (!drain.why_stalled.empty()) continue;
      const bool has_place =
          partition.IsLeaving(replica.node) || !std::ranges::all_of(places, holds);
      drain.why_stalled = has_place ? WhyStalled(image, id, partition)
                                    : NameIn(image, id) + " has no node to go to: start one more";
    }
  }
}

void Update(Operation& operation, const Drain& drain, const metadata::Node* node) {
  if (node && node->duty == metadata::NodeDuty::kDecommissioning)
    operation.kind = OperationKind::kDecommission;
  operation.description =
      std::string(NameOf(operation.kind)) + " node " + std::to_string(operation.node.value());
  operation.total = std::max(operation.total, drain.replicas_left);
  operation.done = operation.total - drain.replicas_left;
  operation.note = drain.why_stalled;
  if (node && !node->is_draining() && drain.replicas_left > 0)
    operation.state = metadata::OperationState::kCancelled;
}

}  // namespace

OperationId DrainOf(const Image& image, NodeId node) { return DrainsIn(image)[node].operation; }

OperationId FollowDrains(Ledger& ledger, NodeId asked) {
  std::map<NodeId, Drain> drains = DrainsIn(ledger.image());
  if (!drains.empty()) CountReplicas(ledger.image(), drains);
  for (auto& [node, drain] : drains) {
    if (drain.operation == kNoOperation) {
      if (drain.replicas_left == 0 && node != asked) continue;
      Operation& begun = ledger.Begin(OperationKind::kDrain, "");
      begun.node = node;
      drain.operation = begun.id;
    }
    Update(ledger.Open(drain.operation), drain, ledger.image().nodes.Find(node));
  }
  return drains[asked].operation;
}

}  // namespace weir::decide
