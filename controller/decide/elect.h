// SPDX-License-Identifier: Apache-2.0
// Who leads a partition: Kafka's rules, with eligible leader replicas (KIP-966), and with the ends
// of the replicas' logs where the record alone cannot tell. ChooseLeader chooses every leader.
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/log_report.h"
#include "common/metadata/topic.h"

namespace weir::decide {

struct ElectionRules {
  // The replica's node is active, and has the replica's directory.
  std::function<bool(const metadata::Replica&)> may_lead;
  // It is not wanted any more, but still does its work: a node that is stopping in order.
  std::function<bool(const metadata::Replica&)> may_stay;
  // Its node is being emptied, or is degraded: it leads only what nobody else can.
  std::function<bool(NodeId)> is_draining = [](NodeId) { return false; };
  // These replicas are marked as slow, hung or isolated.
  std::vector<NodeId> degraded = {};
  // min(min.insync.replicas, number of replicas).
  int32_t min_insync = 1;
  bool may_be_unclean = false;
  // A leader acknowledges acks=1 without the replicas that have left the ISR, so they wait for it.
  bool awaits_last_leader = false;
  // These replicas come before the others in the order of preference.
  std::vector<NodeId> in_leader_racks = {};
  // The preferred replica leads if it may. Otherwise nothing changes.
  bool wants_preferred = false;
  // Of the nodes' present registrations, where they are known. A partition without a leader has
  // them only after a recovery of the quorum, and all of them are among the followers.
  const metadata::LogReport* logs = nullptr;
  // The log start offset is in the metadata, so a successor need not adopt the leader's.
  bool is_tiered = false;
  // The topic has weir.durability=cache, so a crash has cost every replica its eligibility.
  bool is_cached = false;
};

struct LeaderChoice {
  enum class Reason : uint8_t {
    // The record stays as it is.
    kUnchanged,
    // The leader has compared its log with enough others, and may serve.
    kConfirmed,
    kInSync,
    kEligible,
    // The leader's log lacks records, or is blocked by a corrupt range, and it leaves the ISR.
    kBetterLog,
    // It may lack committed records.
    kUnclean,
    // Nobody leads.
    kAwaitsLastLeader,
    kNoCandidate,
  };
  NodeId leader;
  Reason reason;
};

LeaderChoice ChooseLeader(const metadata::Partition& partition, const ElectionRules& rules);

// `partition` after ChooseLeader, with any loss that the logs show. The leader epoch grows only if
// another leader was chosen. The partition epoch is the caller's.
metadata::Partition Elect(metadata::Partition partition, const ElectionRules& rules);
metadata::Partition ElectPreferred(metadata::Partition partition, ElectionRules rules);

// Another in-sync replica may lead: a leader that stops can hand over.
bool HasSuccessor(const metadata::Partition& partition, const ElectionRules& rules);

// `partition` with `leaving` out of its ISR: those that leave an ISR that is then below its minimum
// become eligible leaders, unless `keeps_log` is false (an unclean stop: its tail may be gone).
// Epochs are not touched. Elect must follow, and decides whether an emptied ISR really waits.
metadata::Partition WithoutInSync(metadata::Partition partition, NodeId leaving, int32_t min_insync,
                                  bool keeps_log);

// `partition` where nothing counts that `node` has of it, not even as the best guess. `others`: the
// rules without it.
metadata::Partition WithoutLogOf(NodeId node, const metadata::Partition& partition,
                                 const ElectionRules& others);

}  // namespace weir::decide
