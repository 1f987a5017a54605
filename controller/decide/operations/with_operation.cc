// SPDX-License-Identifier: Apache-2.0
// Moves, drains and upgrades are decided without a thought of operations. Here they get theirs.
#include <utility>

#include "controller/decide/move.h"
#include "controller/decide/operations/decisions.h"
#include "controller/decide/operations/drains.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::kNoOperation;
using metadata::OperationId;
using metadata::OperationKind;

// What an earlier operation wanted of the partition is over, one way or the other.
void Overtake(Ledger& ledger, const Image& tip, const PartitionId& id) {
  const metadata::Move* earlier = tip.moves.Find(id);
  if (!earlier) return;
  const metadata::Partition& was = *tip.partitions.Find(id);
  const bool has_arrived = !was.is_moving() && NodesOf(was.replicas) == earlier->target;
  ledger.Close(id, has_arrived ? Fate::kDone : Fate::kSkipped);
}

OperationId Track(Ledger& ledger, const Image& tip, const Reassign& command) {
  const PartitionId first = *Find(tip, command.moves.front().partition);
  if (ledger.draft().empty()) {
    const metadata::Move* same = tip.moves.Find(first);
    return same && same->has_begun ? same->operation : kNoOperation;
  }
  const size_t more = command.moves.size() - 1;
  metadata::Operation& operation = ledger.Begin(
      OperationKind::kMove,
      "move " + NameIn(tip, first) + (more > 0 ? " and " + std::to_string(more) + " more" : ""));
  for (const Reassign::Move& move : command.moves) {
    const PartitionId id = *Find(tip, move.partition);
    Overtake(ledger, tip, id);
    ledger.draft().Add(
        metadata::ToRecord(id, metadata::Move{.operation = operation.id,
                                              .origin = NodesOf(OriginOf(*tip.partitions.Find(id))),
                                              .target = move.replicas,
                                              .has_begun = true}));
    ++operation.total;
  }
  return operation.id;
}

OperationId Track(Ledger& ledger, const Image& tip, const DrainNode& command) {
  return ledger.draft().empty() ? DrainOf(tip, command.node) : FollowDrains(ledger, command.node);
}

OperationId Track(Ledger& ledger, const Image&, const UndrainNode&) { return FollowDrains(ledger); }

// A level holds from its entry on: there is nothing to wait for.
OperationId Track(Ledger& ledger, const Image&, const UpgradeFeature& command) {
  if (ledger.draft().empty()) return kNoOperation;
  return ledger
      .Begin(OperationKind::kUpgrade,
             "raise feature '" + command.name + "' to level " + std::to_string(command.level))
      .id;
}

template <class C>
concept Tracked =
    requires(Ledger& ledger, const Image& tip, const C& command) { Track(ledger, tip, command); };

template <Tracked C>
void Amend(Decision& decision, const Image& tip, const C& command, Now now) {
  if (!decision.answer || !std::holds_alternative<Decided>(*decision.answer)) return;
  Ledger ledger(tip, now.wall);
  if (decision.entry) {
    for (const auto& record : decision.entry->records()) ledger.draft().Add(record);
  }
  const OperationId operation = Track(ledger, tip, command);
  decision = std::move(ledger).Finish(operation);
}

}  // namespace

Decision WithOperation(const Image& tip, const Command& command, Decision decision, Now now) {
  std::visit(
      [&]<class C>(const C& each) {
        if constexpr (Tracked<C>) Amend(decision, tip, each, now);
      },
      command);
  return decision;
}

}  // namespace weir::decide
