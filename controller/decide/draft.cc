// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/draft.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/metadata/topic_config.h"

namespace weir::decide {
namespace {

using metadata::Durability;

ElectionRules RulesUnder(const metadata::ElectionConfig& config, const metadata::Image& image,
                         const metadata::Partition& partition, NodeId leaving) {
  ElectionRules rules;
  rules.may_lead = [&image, leaving](const metadata::Replica& replica) {
    if (replica.node == leaving) return false;
    const metadata::Node* node = image.nodes.Find(replica.node);
    return node != nullptr && node->is_active() && node->Offers(replica.directory);
  };
  rules.may_stay = [&image, leaving](const metadata::Replica& replica) {
    if (replica.node == leaving) return false;
    const metadata::Node* node = image.nodes.Find(replica.node);
    return node != nullptr && node->state != metadata::NodeState::kFenced &&
           node->Offers(replica.directory);
  };
  std::vector<NodeId> degraded;
  for (const metadata::Replica& replica : partition.replicas) {
    const metadata::Node* node = image.nodes.Find(replica.node);
    if (node != nullptr && node->IsDegraded(replica.directory)) degraded.push_back(replica.node);
  }
  // A draining node is a better leader than a marked one.
  const auto is_marked = [&](NodeId id) { return std::ranges::count(degraded, id) > 0; };
  const auto is_fit = [&](NodeId id) {
    const metadata::Replica* replica = partition.ReplicaOn(id);
    return replica != nullptr && rules.may_lead(*replica) && !is_marked(id) &&
           !image.nodes.Find(id)->is_draining();
  };
  const bool avoids_drains = degraded.empty() || std::ranges::any_of(partition.isr, is_fit);
  rules.degraded = degraded;
  rules.is_draining = [&image, avoids_drains, degraded = std::move(degraded)](NodeId id) {
    const metadata::Node* node = image.nodes.Find(id);
    return (avoids_drains && node != nullptr && node->is_draining()) ||
           std::ranges::count(degraded, id) > 0;
  };
  rules.min_insync = metadata::EffectiveMinInsync(config, partition);
  rules.may_be_unclean = config.unclean_leader_election;
  rules.in_leader_racks = config.leader_racks.NodesAmong(image, partition.replicas);
  rules.awaits_last_leader = metadata::FollowerWaitOf(image) > Duration();
  return rules;
}

// The replica's log may lack anything. Where nobody else has all of it, nobody leads.
metadata::Partition WithOutdated(Draft& draft, const PartitionId& id,
                                 const metadata::Partition& known, NodeId node) {
  metadata::Partition left = WithoutLogOf(node, known, draft.RulesFor(id, known, node));
  if (!left.IsOutdated(node)) {
    left.outdated.insert(std::ranges::lower_bound(left.outdated, node), node);
  }
  return left;
}

// A marked replica that is only slow gives its mark up for a shutdown, so those that keep theirs
// are hung or isolated, and could not take over.
bool StopsBesideMarked(const metadata::Image& image, const Leaving& leaving,
                       const metadata::Partition& partition, const ElectionRules& rules) {
  return rules.awaits_last_leader && partition.leader == leaving.node && !leaving.directory &&
         std::ssize(partition.isr) <= rules.min_insync &&
         image.nodes.Find(leaving.node)->state == metadata::NodeState::kStopping &&
         std::ranges::all_of(partition.isr, [&](NodeId id) {
           const metadata::Node* node = image.nodes.Find(id);
           return id == leaving.node ||
                  (node != nullptr && node->IsDegraded(partition.ReplicaOn(id)->directory));
         });
}

// Of nodes that are fenced in turn for one outage, the last has no more records than the others.
bool MayHaveLedAlone(const metadata::Partition* seen, const metadata::Partition& partition) {
  return seen == nullptr || !std::ranges::all_of(partition.eligible_leaders,
                                                 [seen](NodeId id) { return seen->IsInSync(id); });
}

}  // namespace

void Draft::Add(const metadata::v1::Record& record) {
  image_ = metadata::Apply(std::move(image_), record);
  *entry_.add_records() = record;
  bytes_ += record.ByteSizeLong();
}

void Draft::Change(const PartitionId& id, metadata::Partition partition) {
  // Who has caught up, or is elected all the same, has nothing of an older copy any more.
  std::erase_if(partition.outdated, [&](NodeId node) {
    return partition.IsInSync(node) || partition.IsEligible(node) || !partition.ReplicaOn(node);
  });
  const metadata::Partition* known = image_.partitions.Find(id);
  if (known && *known == partition) return;
  if (known) partition.partition_epoch = known->partition_epoch + 1;
  Add(metadata::ToRecord(id, partition));
  ++partitions_;
}

Decision Draft::Finish(Outcome outcome) && {
  if (empty()) return {std::nullopt, std::move(outcome)};
  return {std::move(entry_), std::move(outcome)};
}

ElectionRules Draft::RulesFor(const PartitionId& id, const metadata::Partition& partition,
                              NodeId leaving) {
  return RulesUnder(ConfigOf(id), image_, partition, leaving);
}

ElectionRules RulesFor(const metadata::Image& image, const PartitionId& id,
                       const metadata::Partition& partition) {
  return RulesUnder(metadata::ElectionConfigOf(image, id.topic), image, partition, kNoNode);
}

bool Leave(Draft& draft, const Leaving& leaving) {
  const metadata::Image before = draft.image();
  for (const auto& [id, known] : before.partitions) {
    const metadata::Replica* replica = known.ReplicaOn(leaving.node);
    if (!replica || (leaving.directory && replica->directory != *leaving.directory)) continue;
    if (std::ranges::count(leaving.outdated, replica->directory) > 0) {
      metadata::Partition left = WithOutdated(draft, id, known, leaving.node);
      if (left == known) continue;
      if (draft.is_full()) return false;
      draft.Change(id, std::move(left));
      continue;
    }
    bool in_sync = known.IsInSync(leaving.node);
    if (!in_sync && !known.IsEligible(leaving.node)) continue;
    bool keeps_log = !leaving.loses_cache || draft.ConfigOf(id).durability == Durability::kFlush;
    if (!in_sync && keeps_log) continue;
    ElectionRules rules = draft.RulesFor(id, known, leaving.node);
    const bool is_awaited = keeps_log && StopsBesideMarked(before, leaving, known, rules);
    if (leaving.only_if_others_remain && (is_awaited || !HasSuccessor(known, rules))) continue;
    if (draft.is_full()) return false;
    metadata::Partition left = WithoutInSync(known, leaving.node, rules.min_insync, keeps_log);
    if (is_awaited) {
      for (const NodeId other : known.isr)
        left = WithoutInSync(left, other, rules.min_insync, true);
    }
    if (!is_awaited && !MayHaveLedAlone(leaving.partitions_seen.Find(id), known)) {
      rules.awaits_last_leader = false;
    }
    draft.Change(id, Elect(std::move(left), rules));
  }
  return true;
}

}  // namespace weir::decide
