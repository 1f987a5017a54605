// SPDX-License-Identifier: Apache-2.0
// A topic and one of its partitions, as the cluster's metadata knows them. Values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::metadata {

struct Topic {
  TopicId id;
  std::string name;
  WallTime created_at;
  // Its default for remote.storage.enable. A setting of the topic or the cluster overrides it.
  bool is_tiered_by_default = false;
  bool operator==(const Topic&) const = default;
};

// Where a copy of a partition lies. It counts only while its node has this directory.
struct Replica {
  NodeId node;
  DirectoryId directory;
  bool operator==(const Replica&) const = default;
};

// Offsets whose acknowledged records may be lost, and that were given out again.
struct SuspectedLoss {
  Offset from;
  // Exclusive. Nothing: it is not known.
  std::optional<Offset> to = {};
  bool operator==(const SuspectedLoss&) const = default;
};

struct Partition {
  static constexpr size_t kSuspectedLossesMax = 8;

  // In order of preference: the first should lead. One a node.
  std::vector<Replica> replicas;
  // Ascending. Invariant: among the replicas; holds the leader, if there is one.
  std::vector<NodeId> isr;
  // Moving: joining and leaving the replicas, ascending. Invariant: among the replicas, none of
  // them both, and not all of them leaving.
  std::vector<NodeId> adding;
  std::vector<NodeId> removing;
  // Ascending. They left an ISR that was below min.insync.replicas, and have all that was committed
  // (KIP-966). Invariant: among the replicas, none of them in the ISR.
  std::vector<NodeId> eligible_leaders;
  // Ascending. Their data folders are older copies, in which anything may be missing, and they have
  // not caught up yet. Invariant: among the replicas, none of them in the ISR or eligible.
  std::vector<NodeId> outdated;
  // kNoNode: nobody leads.
  NodeId leader = kNoNode;
  // Grows when the leader is chosen, even if it is the same one.
  LeaderEpoch leader_epoch;
  // Grows with each change.
  PartitionEpoch partition_epoch;
  // Who led last, while nobody leads; else kNoNode.
  NodeId last_known_leader = kNoNode;
  // The leader was elected uncleanly, and has not yet said that it took over.
  bool recovering = false;
  // The last leader may have acknowledged records with acks=1 that the other eligible leaders lack,
  // so an election waits for it.
  bool awaits_last_leader = false;
  // The leader epoch that began with the latest unclean election, if there was one.
  LeaderEpoch unclean_epoch = kNoLeaderEpoch;
  // Oldest first, until an operator accepts them. None is recorded below kSuspectedLossLevel.
  std::vector<SuspectedLoss> suspected_losses = {};

  bool operator==(const Partition&) const = default;

  // A loss is listed once. If the list is full, its last entry grows to cover this one too.
  void AddSuspectedLoss(Offset from, std::optional<Offset> to) {
    if (std::ranges::count(suspected_losses, SuspectedLoss{from, to}) > 0) return;
    if (suspected_losses.size() < kSuspectedLossesMax) {
      suspected_losses.push_back({from, to});
      return;
    }
    SuspectedLoss& last = suspected_losses.back();
    last = {std::min(last.from, from), last.to && to ? std::max(last.to, to) : std::nullopt};
  }

  // Null if `node` has no replica.
  const Replica* ReplicaOn(NodeId node) const {
    auto found = std::ranges::find(replicas, node, &Replica::node);
    return found == replicas.end() ? nullptr : &*found;
  }
  // A replica that is at home here is not in sync; who is only joining is not missed yet.
  bool is_under_replicated() const {
    return std::ranges::any_of(replicas, [this](const Replica& replica) {
      return !IsInSync(replica.node) && !IsJoining(replica.node);
    });
  }
  bool has_unclean_leader() const { return unclean_epoch == leader_epoch; }
  bool is_moving() const { return !adding.empty() || !removing.empty(); }
  bool IsJoining(NodeId node) const { return std::ranges::binary_search(adding, node); }
  bool IsLeaving(NodeId node) const { return std::ranges::binary_search(removing, node); }
  bool IsInSync(NodeId node) const { return std::ranges::binary_search(isr, node); }
  bool IsEligible(NodeId node) const { return std::ranges::binary_search(eligible_leaders, node); }
  bool IsOutdated(NodeId node) const { return std::ranges::binary_search(outdated, node); }
};

}  // namespace weir::metadata
