// SPDX-License-Identifier: Apache-2.0
// Moves partitions to other nodes, and back. A request is decided as a whole, or refused.
#include <set>

#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/move.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Partition;
using metadata::Replica;

// A replica on `node`: the one that is there, or a new one, which can begin to copy at once.
Answer<Replica> ReplicaOn(const Image& image, const PartitionId& id, const Partition& known,
                          NodeId node) {
  if (const Replica* held = known.ReplicaOn(node)) return *held;
  auto replica = NewReplica(image, id, node);
  if (!replica) return replica;
  const metadata::Node& registered = *image.nodes.Find(node);
  if (registered.is_active()) return replica;
  return Refuse(ErrorCode::kInvalidReplicaAssignment,
                "node " + std::to_string(node.value()) + " is " +
                    std::string(NameOf(registered.state)) + ": start it, or name another");
}

Answer<std::vector<Replica>> TargetIn(const Image& image, const PartitionId& id,
                                      const Partition& known, const Reassign::Move& move) {
  if (auto fits = CheckNodes(move.replicas); !fits) return std::unexpected(fits.error());
  std::set<NodeId> nodes(move.replicas.begin(), move.replicas.end());
  std::vector<Replica> target;
  for (NodeId node : move.replicas) {
    auto replica = ReplicaOn(image, id, known, node);
    if (!replica) return std::unexpected(replica.error());
    target.push_back(*replica);
  }
  for (const Replica& replica : OriginOf(known)) nodes.insert(replica.node);
  if (nodes.size() > kReplicasMax) {
    return Refuse(ErrorCode::kInvalidReplicaAssignment,
                  "with those that are leaving it would have " + std::to_string(nodes.size()) +
                      " replicas, and " + std::to_string(kReplicasMax) + " are the most");
  }
  return target;
}

// Whoever has not asked for more replicas, or fewer, does not get them by a slip.
Answer<void> CheckKept(const Partition& known, const Reassign::Move& move) {
  const size_t held = TargetOf(known).size();
  if (move.replicas.size() == held) return {};
  return Refuse(ErrorCode::kInvalidReplicationFactor,
                "it has " + std::to_string(held) + " replicas, and is to keep as many: " +
                    std::to_string(move.replicas.size()) + " nodes are named");
}

// A refusal of one of several, with its name.
Decision RefuseFor(const PartitionName& name, Refusal refusal) {
  return RefuseDecision(refusal.code, name.topic + "/" + std::to_string(name.index.value()) + ": " +
                                          refusal.message + " (nothing was changed)");
}

}  // namespace

Decision Decide(const Image& tip, const Reassign& command, Now) {
  std::vector<PartitionName> names;
  for (const auto& move : command.moves) names.push_back(move.partition);
  if (auto fits = CheckNamed(names); !fits) return {std::nullopt, std::unexpected(fits.error())};
  Draft draft(tip);
  for (const Reassign::Move& move : command.moves) {
    auto id = Find(tip, move.partition);
    if (!id) return {std::nullopt, std::unexpected(id.error())};
    const Partition known = *draft.image().partitions.Find(*id);
    auto target = TargetIn(tip, *id, known, move);
    if (!target) return RefuseFor(move.partition, target.error());
    if (auto kept = CheckKept(known, move); command.keeps_replication && !kept) {
      return RefuseFor(move.partition, kept.error());
    }
    auto moved = Moved(tip, *id, known, *target);
    if (!moved) return RefuseFor(move.partition, moved.error());
    draft.Change(*id, Rehomed(tip, *id, *std::move(moved)));
  }
  if (draft.exceeds_bytes()) {
    return RefuseDecision(
        ErrorCode::kPolicyViolation,
        "these reassignments do not fit in one entry of the metadata log: ask for fewer at a time");
  }
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const Image& tip, const CancelReassign& command, Now) {
  if (auto fits = CheckNamed(command.partitions); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  Draft draft(tip);
  for (const PartitionName& name : command.partitions) {
    auto id = Find(tip, name);
    if (!id) return {std::nullopt, std::unexpected(id.error())};
    const Partition known = *draft.image().partitions.Find(*id);
    if (!known.is_moving()) {
      return RefuseFor(name, {ErrorCode::kNoReassignmentInProgress,
                              "it is not moving; its replicas are " + ListOf(known.replicas)});
    }
    auto moved = Moved(tip, *id, known, OriginOf(known));
    if (!moved) return RefuseFor(name, moved.error());
    draft.Change(*id, *std::move(moved));
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
