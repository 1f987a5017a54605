// SPDX-License-Identifier: Apache-2.0
// Unfence, fence and stop: a node's way through its states, and its leaderships with it.
#include <algorithm>

#include "controller/decide/decisions.h"
#include "controller/decide/directory_marks.h"
#include "controller/decide/draft.h"
#include "controller/decide/move.h"

namespace weir::decide {
namespace {

using metadata::NodeState;

// The node, if `epoch` is its present registration's.
Answer<metadata::Node> Registered(const metadata::Image& tip, NodeId id, NodeEpoch epoch) {
  const metadata::Node* node = tip.nodes.Find(id);
  if (!node) {
    return Refuse(ErrorCode::kBrokerIdNotRegistered,
                  "node " + std::to_string(id.value()) + " is not registered");
  }
  if (node->epoch != epoch) {
    return Refuse(ErrorCode::kStaleBrokerEpoch,
                  "node " + std::to_string(id.value()) + " has registered again, with epoch " +
                      std::to_string(node->epoch.value()) + "; epoch " +
                      std::to_string(epoch.value()) + " is of an earlier start");
  }
  return *node;
}

void SetState(Draft& draft, metadata::Node node, NodeState state) {
  node.state = state;
  if (node != *draft.image().nodes.Find(node.id)) draft.Add(metadata::ToRecord(node));
}

// Gives leaders to what nobody leads and `node` holds, and another folder to what it has lost;
// false if some are left for the next part.
bool TakeUp(Draft& draft, NodeId node) {
  metadata::Image before = draft.image();
  for (const auto& [id, known] : before.partitions) {
    if (!known.ReplicaOn(node)) continue;
    if (draft.is_full()) return false;
    metadata::Partition changed = known;
    if (known.leader == kNoNode) changed = Elect(known, draft.RulesFor(id, known));
    draft.Change(id, Rehomed(draft.image(), id, std::move(changed)));
  }
  return true;
}

}  // namespace

Decision Decide(const metadata::Image& tip, const UnfenceNode& command, Now) {
  auto node = Registered(tip, command.node, command.epoch);
  if (!node) return {std::nullopt, std::unexpected(node.error())};
  if (command.applied.value() < command.epoch.value()) {
    return RefuseDecision(ErrorCode::kStaleBrokerEpoch,
                          "the node has not yet applied its own registration");
  }
  if (node->state == NodeState::kStopping) {
    return RefuseDecision(ErrorCode::kInvalidRequest, "the node is stopping");
  }
  Draft draft(tip);
  // What the directories show by now they must show when they come back.
  node->mark = MarkToRecord(tip, *node, command.mark);
  SetState(draft, *node, NodeState::kActive);
  if (!TakeUp(draft, command.node)) return std::move(draft).Finish(DecidedInPart{});
  // That may have reassigned the last replica of an absent directory.
  node->mark = MarkToRecord(draft.image(), *node, command.mark);
  SetState(draft, *node, NodeState::kActive);
  return std::move(draft).Finish(Decided{});
}

std::set<NodeId> HalfUnfenced(const metadata::Image& image) {
  std::set<NodeId> nodes;
  Draft draft(image);
  for (const auto& [id, known] : image.partitions) {
    if (known.leader != kNoNode) continue;
    const ElectionRules rules = draft.RulesFor(id, known);
    // Where all are gone, as after a power failure, there is nothing to be elected.
    if (!std::ranges::any_of(known.replicas, rules.may_lead)) continue;
    NodeId leader = Elect(known, rules).leader;
    if (leader != kNoNode) nodes.insert(leader);
  }
  return nodes;
}

Decision Decide(const metadata::Image& tip, const FenceNode& command, Now) {
  auto node = Registered(tip, command.node, command.epoch);
  if (!node) return {std::nullopt, std::unexpected(node.error())};
  Draft draft(tip);
  if (!Leave(draft, {.node = command.node, .partitions_seen = command.partitions_seen})) {
    return std::move(draft).Finish(DecidedInPart{});
  }
  node->mark = MarkToRecord(tip, *node, std::max(node->mark, command.mark));
  SetState(draft, *node, NodeState::kFenced);
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const metadata::Image& tip, const StopNode& command, Now) {
  auto node = Registered(tip, command.node, command.epoch);
  if (!node) return {std::nullopt, std::unexpected(node.error())};
  Draft draft(tip);
  if (node->state == NodeState::kActive) SetState(draft, *node, NodeState::kStopping);
  if (!Leave(draft, {.node = command.node, .only_if_others_remain = true})) {
    return std::move(draft).Finish(DecidedInPart{});
  }
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const metadata::Image& tip, const HandOver& command, Now) {
  Draft draft(tip);
  for (const auto& [id, known] : tip.partitions) {
    if (known.leader != command.node) continue;
    if (draft.is_full()) return std::move(draft).Finish(DecidedInPart{});
    ElectionRules rules = draft.RulesFor(id, known);
    rules.is_draining = [&command, drains = rules.is_draining](NodeId node) {
      return command.waiting.contains(node) || drains(node);
    };
    draft.Change(id, Elect(known, rules));
  }
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const metadata::Image& tip, const MarkDegraded& command, Now) {
  auto node = Registered(tip, command.node, command.epoch);
  if (!node) return {std::nullopt, std::unexpected(node.error())};
  Draft draft(tip);
  node->slow_directories = command.slow_directories;
  node->is_isolated = command.is_isolated;
  SetState(draft, *node, node->state);
  for (const auto& [id, known] : tip.partitions) {
    const metadata::Replica* replica = known.ReplicaOn(node->id);
    if (!replica || !known.IsInSync(node->id) || !node->IsDegraded(replica->directory)) continue;
    if (draft.is_full()) return std::move(draft).Finish(DecidedInPart{});
    const ElectionRules rules = draft.RulesFor(id, known);
    // Slow writes are better than rejected ones, so the ISR never falls below its minimum.
    const metadata::Partition left = WithoutInSync(known, node->id, rules.min_insync, true);
    const bool can_leave = std::ssize(left.isr) >= rules.min_insync && HasSuccessor(left, rules);
    draft.Change(id, Elect(can_leave ? left : known, rules));
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
