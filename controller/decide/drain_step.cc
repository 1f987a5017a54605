// SPDX-License-Identifier: Apache-2.0
// The next step of emptying nodes, and data folders that have failed for good: what the nodes lead
// moves first, then the replicas, a bounded number of partitions at a time.
#include <algorithm>
#include <optional>
#include <set>
#include <sstream>

#include "common/metadata/placement.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/move.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Node;
using metadata::Partition;
using metadata::Replica;

class Step {
 public:
  Step(const Image& tip, const DrainStep& command) : tip_(tip), command_(command), draft_(tip) {
    for (const auto& [id, node] : tip.nodes) {
      if (node.is_draining()) draining_.insert(id);
      // One that is back meanwhile keeps what it has.
      for (const DirectoryId& directory : node.failed_directories) {
        if (!std::ranges::count(command.given_up, directory)) continue;
        given_up_.insert(directory);
        refilling_.insert(id);
      }
    }
  }

  Decision Run() && {
    if (draining_.empty() && given_up_.empty()) return {std::nullopt, outcome_};
    if (!HandOver()) return std::move(draft_).Finish(DecidedInPart{});
    std::vector<PartitionId> waiting = Count();
    for (const PartitionId& id : waiting) {
      if (outcome_.moving >= command_.moving_max || draft_.is_full()) break;
      MoveOff(id);
    }
    return std::move(draft_).Finish(std::move(outcome_));
  }

 private:
  // It is to lie elsewhere.
  bool MustLeave(const Replica& replica) const {
    return draining_.contains(replica.node) || given_up_.contains(replica.directory);
  }
  // It was given another folder of its node, and has yet to catch up there.
  bool IsRefilled(const Partition& partition, const Replica& replica) const {
    if (!refilling_.contains(replica.node) || partition.IsInSync(replica.node)) return false;
    const Node& node = *tip_.nodes.Find(replica.node);
    return node.is_active() && node.Offers(replica.directory);
  }

  // False if some are left for the next part.
  bool HandOver() {
    for (const auto& [id, known] : tip_.partitions) {
      if (!draining_.contains(known.leader)) continue;
      if (draft_.is_full()) return false;
      draft_.Change(id, Elect(known, draft_.RulesFor(id, known)));
    }
    return true;
  }

  // Fills in the outcome; the partitions that are yet to move.
  std::vector<PartitionId> Count() {
    std::vector<PartitionId> waiting;
    for (const auto& [id, known] : tip_.partitions) {
      bool waits = false;
      bool leaves = false;
      for (const Replica& replica : known.replicas) {
        leaves = leaves || IsRefilled(known, replica);
        if (!MustLeave(replica)) continue;
        ++outcome_.replicas_left;
        (known.IsLeaving(replica.node) ? leaves : waits) = true;
      }
      if (waits) {
        waiting.push_back(id);
      } else if (leaves && CanArrive(known)) {
        ++outcome_.moving;
      }
    }
    return waiting;
  }

  // Who waits for a node that is away takes nobody's turn.
  bool CanArrive(const Partition& partition) const {
    return partition.leader != kNoNode && std::ranges::all_of(partition.adding, [&](NodeId id) {
             const metadata::Node* node = tip_.nodes.Find(id);
             return node && node->is_active();
           });
  }

  void MoveOff(const PartitionId& id) {
    const Partition known = *draft_.image().partitions.Find(id);
    if (known.leader == kNoNode)
      return Stuck(id, "it has no leader, so no other node can catch up");
    if (!relocation_) relocation_.emplace(tip_);
    std::vector<Replica> target = TargetOf(known);
    std::vector<Replica> kept = target;
    std::erase_if(kept, [&](const Replica& replica) { return MustLeave(replica); });
    bool moves = false;
    for (Replica& replica : target) {
      if (!MustLeave(replica)) continue;
      auto other = relocation_->Next(id, known, replica.node, kept);
      if (!other) continue;
      replica = *other;
      kept.push_back(*other);
      moves = true;
    }
    if (!moves) {
      return Stuck(id, "every node that is active and not draining has a replica of it already");
    }
    auto moved = Moved(draft_.image(), id, known, std::move(target));
    if (!moved) return Stuck(id, moved.error().message);
    draft_.Change(id, *std::move(moved));
    ++outcome_.moving;
  }

  void Stuck(const PartitionId& id, const std::string& why) {
    if (outcome_.stuck++ > 0) return;
    std::ostringstream words;
    words << tip_.topics.Find(id.topic)->name << '/' << id.index << ": " << why;
    outcome_.why_stuck = words.str();
  }

  const Image& tip_;
  const DrainStep& command_;
  Draft draft_;
  std::set<NodeId> draining_;
  std::set<DirectoryId> given_up_;
  // The nodes of those.
  std::set<NodeId> refilling_;
  std::optional<metadata::Relocation> relocation_;
  DrainStepped outcome_;
};

}  // namespace

Decision Decide(const Image& tip, const DrainStep& command, Now) {
  return Step(tip, command).Run();
}

}  // namespace weir::decide
