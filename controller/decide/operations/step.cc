// SPDX-License-Identifier: Apache-2.0
// The next step of all operations. It reads nothing but the image, so a controller that has just
// become active takes it as the last one would have.
#include <algorithm>
#include <map>
#include <utility>

#include "controller/decide/move.h"
#include "controller/decide/operations/decisions.h"
#include "controller/decide/operations/drains.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Move;
using metadata::Operation;
using metadata::OperationId;
using metadata::Partition;
using metadata::Replica;

// Of one step. Each begun move may cost clients a leader; the others bound the entry.
constexpr int kBegunMax = 50;
constexpr int kClosedMax = 500;
constexpr size_t kNotesMax = 100;
constexpr size_t kForgottenMax = 1'000;

bool Joins(const Move& move, NodeId node) { return std::ranges::count(move.origin, node) == 0; }

class Step {
 public:
  Step(const Image& tip, const OperationStep& command, Now now)
      : tip_(tip), command_(command), ledger_(tip, now.wall) {}

  Decision Run() && {
    ForgetOld();
    FollowDrains(ledger_);
    GiveUpUnrecorded();
    for (const auto& [id, move] : tip_.moves) {
      if (move.has_begun && closed_ < kClosedMax) Follow(id, move);
    }
    for (const auto& [id, move] : tip_.moves) {
      if (begun_ >= kBegunMax || closed_ >= kClosedMax) break;
      if (!move.has_begun) Consider(id, move);
    }
    WriteNotes();
    return std::move(ledger_).Finish();
  }

 private:
  void ForgetOld() {
    const OperationId last = LastOperation(tip_);
    std::vector<std::pair<WallTime, OperationId>> ended;
    for (const auto& [id, operation] : tip_.operations) {
      if (operation.has_ended())
        ended.emplace_back(id == last ? WallTime{INT64_MAX} : operation.ended_at, id);
    }
    std::ranges::sort(ended);
    for (size_t i = 0; i + kEndedOperationsMax < ended.size() && i < kForgottenMax; ++i) {
      ledger_.draft().Add(metadata::ToRemoveOperationRecord(ended[i].second));
    }
  }

  void GiveUpUnrecorded() {
    const Operation* known = tip_.operations.Find(tip_.rebalance);
    if (!known || known->unrecorded == 0 || known->planned_in == tip_.opened_term) return;
    Operation& rebalance = ledger_.Open(known->id);
    rebalance.failed += std::exchange(rebalance.unrecorded, 0);
    rebalance.note =
        "the active controller changed before all of the plan was written: rebalance again for the "
        "rest";
  }

  void Follow(const PartitionId& id, const Move& move) {
    const Partition* partition = tip_.partitions.Find(id);
    if (!partition || NodesOf(TargetOf(*partition)) != move.target)
      return Close(id, Fate::kSkipped);
    if (!partition->is_moving()) return Arrive(id, move, *partition);
    if (IsCancelled(move)) {
      if (CallBack(id, move, *partition)) Close(id, Fate::kSkipped);
    } else if (auto lost = LostAmong(partition->adding); lost && move.operation == tip_.rebalance) {
      if (CallBack(id, move, *partition)) FailFor(id, move, *lost);
    } else {
      const std::string why = WhyStalled(tip_, id, *partition);
      if (!why.empty()) notes_.try_emplace(move.operation, why);
      Occupy(move, why.empty());
    }
  }

  void Arrive(const PartitionId& id, const Move& move, const Partition& partition) {
    if (move.operation == tip_.rebalance && partition.leader != kNoNode) {
      ledger_.draft().Change(id, ElectPreferred(partition, RulesFor(tip_, id, partition)));
    }
    Close(id, Fate::kDone);
  }

  // False where that would lose records: it is tried again.
  bool CallBack(const PartitionId& id, const Move& move, const Partition& partition) {
    std::vector<Replica> origin = OriginOf(partition);
    std::ranges::sort(origin, {}, [&](const Replica& replica) {
      return std::ranges::find(move.origin, replica.node);
    });
    auto back = Moved(tip_, id, partition, std::move(origin));
    if (back) {
      ledger_.draft().Change(id, *back);
    } else {
      notes_.try_emplace(move.operation, NameIn(tip_, id) + ": " + back.error().message);
    }
    return back.has_value();
  }

  void Consider(const PartitionId& id, const Move& move) {
    if (IsCancelled(move)) return Close(id, Fate::kSkipped);
    if (!HasTurn(move)) return;
    const Partition* partition = tip_.partitions.Find(id);
    if (!partition || partition->is_moving() || NodesOf(partition->replicas) != move.origin)
      return Close(id, Fate::kSkipped);
    std::vector<Replica> target;
    for (NodeId node : move.target) {
      const Replica* held = partition->ReplicaOn(node);
      const Answer<Replica> replica = held ? *held : NewReplica(tip_, id, node);
      if (!replica) return Fail(id, move, replica.error().message);
      target.push_back(*replica);
    }
    if (auto lost = LostAmong(move.target)) return FailFor(id, move, *lost);
    if (auto lost = LostAmong(move.origin)) return FailFor(id, move, *lost);
    Begin(id, move, *partition, std::move(target));
  }

  void Begin(const PartitionId& id, Move move, const Partition& partition,
             std::vector<Replica> target) {
    // Its throttle would hold back a replica that is missed, too.
    if (partition.is_under_replicated()) {
      notes_.try_emplace(move.operation,
                         NameIn(tip_, id) + " waits until its replicas are in sync");
      return;
    }
    const auto moved = Moved(tip_, id, partition, std::move(target));
    if (!moved) return Fail(id, move, moved.error().message);
    if (const std::string why = WhyStalled(tip_, id, *moved); !why.empty()) {
      notes_.try_emplace(move.operation, why);
      return Occupy(move, false);
    }
    ++begun_;
    if (!moved->is_moving()) return Arrive(id, move, *moved);
    move.has_begun = true;
    ledger_.draft().Change(id, *moved);
    ledger_.draft().Add(metadata::ToRecord(id, move));
    Occupy(move, true);
  }

  bool HasTurn(const Move& move) {
    const int32_t most = tip_.operations.Find(move.operation)->pace.moves_per_node;
    return std::ranges::all_of(move.target, [&](NodeId node) {
      return !Joins(move, node) ||
             (receiving_[node] < most && sending_[move.origin.front()] < most);
    });
  }

  // What stands still takes no turn of its sender's.
  void Occupy(const Move& move, bool is_sent) {
    for (NodeId node : move.target) {
      if (Joins(move, node)) ++receiving_[node];
    }
    if (is_sent) ++sending_[move.origin.front()];
  }

  bool IsCancelled(const Move& move) const {
    return tip_.operations.Find(move.operation)->state == metadata::OperationState::kCancelling;
  }

  std::optional<NodeId> LostAmong(const std::vector<NodeId>& nodes) const {
    auto lost = std::ranges::find_first_of(nodes, command_.given_up);
    return lost == nodes.end() ? std::nullopt : std::optional(*lost);
  }

  void FailFor(const PartitionId& id, const Move& move, NodeId lost) {
    Fail(id, move,
         "node " + std::to_string(lost.value()) +
             " stayed away; start or decommission it, and rebalance again");
  }

  void Fail(const PartitionId& id, const Move& move, const std::string& why) {
    ledger_.Open(move.operation).note = NameIn(tip_, id) + " did not move: " + why;
    Close(id, Fate::kFailed);
  }

  void Close(const PartitionId& id, Fate fate) {
    ledger_.Close(id, fate);
    ++closed_;
  }

  // Why something has failed stays; what is waited for comes and goes.
  void WriteNotes() {
    size_t written = 0;
    for (const auto& [id, known] : tip_.operations) {
      if (known.has_ended() || known.node != kNoNode || known.note == notes_[id]) continue;
      if (++written > kNotesMax) return;
      Operation& operation = ledger_.Open(id);
      if (operation.failed == 0) operation.note = notes_[id];
    }
  }

  const Image& tip_;
  const OperationStep& command_;
  Ledger ledger_;
  // Copies under way, by the preferred leader that they come from and by the node that they go to.
  std::map<NodeId, int32_t> sending_;
  std::map<NodeId, int32_t> receiving_;
  std::map<OperationId, std::string> notes_;
  int begun_ = 0;
  int closed_ = 0;
};

}  // namespace

Decision Decide(const Image& tip, const OperationStep& command, Now now) {
  return Step(tip, command, now).Run();
}

std::optional<size_t> CostOfStep(const Image& image) {
  if (std::ranges::any_of(image.nodes,
                          [](const auto& each) { return each.second.is_draining(); })) {
    return image.moves.size() + image.partitions.size();
  }
  const bool is_idle = image.operations.size() <= kEndedOperationsMax &&
                       std::ranges::all_of(image.operations, [](const auto& each) {
                         return each.second.has_ended();
                       });
  return is_idle ? std::nullopt : std::optional(image.moves.size());
}

}  // namespace weir::decide
