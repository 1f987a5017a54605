// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/elect.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <optional>
#include <tuple>
#include <utility>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/base/time.h"
#include "common/metadata/leader_racks.h"
#include "common/metadata/log_report.h"
#include "common/metadata/topic.h"

namespace weir::decide {
namespace {

using metadata::LogReport;
using metadata::Partition;
using metadata::ReplicaLog;
using Reason = LeaderChoice::Reason;

// A replica on an active node says where its log ends, and adopts a log start offset, within
// moments, unless its own log or disk has failed.
constexpr Duration kActiveAwaited = std::chrono::seconds(10);
constexpr Duration kRepairAwaited = std::chrono::seconds(5);

// A partition's replicas, and what an election asks about each.
struct Candidates {
  const Partition& partition;
  const ElectionRules& rules;

  bool MayLead(NodeId node) const {
    const metadata::Replica* replica = partition.ReplicaOn(node);
    return replica != nullptr && rules.may_lead(*replica);
  }
  bool IsDegraded(NodeId node) const { return std::ranges::count(rules.degraded, node) > 0; }
  // It has every committed record, unless its disk has lost some.
  bool IsElectable(NodeId node) const {
    return partition.IsInSync(node) || partition.IsEligible(node);
  }
  // Of a follower, or null.
  const ReplicaLog* LogOf(NodeId node) const {
    if (node == partition.leader) return nullptr;
    const auto found = std::ranges::find(rules.logs->followers, node, &ReplicaLog::node);
    return found == rules.logs->followers.end() ? nullptr : &*found;
  }
  LeaderChoice Unchanged() const { return {partition.leader, Reason::kUnchanged}; }

  // In the order of preference, and on a node that is not being emptied if there is one.
  NodeId First(const auto& fits) const {
    const NodeId staying =
        FirstOnAnyNode([&](NodeId node) { return fits(node) && !rules.is_draining(node); });
    return staying != kNoNode ? staying : FirstOnAnyNode(fits);
  }
  NodeId FirstOnAnyNode(const auto& fits) const {
    for (const NodeId node : rules.in_leader_racks) {
      if (fits(node) && MayLead(node)) return node;
    }
    for (const metadata::Replica& replica : partition.replicas) {
      if (fits(replica.node) && MayLead(replica.node)) return replica.node;
    }
    return kNoNode;
  }
  // Of the followers that may lead and whose logs fit, the first with the highest rank, or null.
  const ReplicaLog* BestLog(const auto& fits, const auto& rank) const {
    const ReplicaLog* best = nullptr;
    for (const metadata::Replica& replica : partition.replicas) {
      const ReplicaLog* log = LogOf(replica.node);
      if (log == nullptr || !MayLead(replica.node) || !fits(*log)) continue;
      if (best == nullptr || rank(*log) > rank(*best)) best = log;
    }
    return best;
  }
};

// By the record alone.

bool LeaderStays(const Candidates& all, NodeId first_in_sync) {
  const NodeId leader = all.partition.leader;
  if (leader == kNoNode || !all.partition.IsInSync(leader)) return false;
  // Who is being emptied hands over to somebody who is not, and to nobody else.
  if (all.MayLead(leader)) {
    return !all.rules.is_draining(leader) || all.rules.is_draining(first_in_sync);
  }
  // Better led by a node that stops than by nobody, or by one that lacks something.
  return first_in_sync == kNoNode && all.rules.may_stay(*all.partition.ReplicaOn(leader));
}

LeaderChoice ChooseForEmptyIsr(const Candidates& all) {
  const Partition& partition = all.partition;
  const NodeId last = partition.leader != kNoNode ? partition.leader : partition.last_known_leader;
  if (partition.IsEligible(last) && all.MayLead(last)) return {last, Reason::kEligible};
  // A wait begins only when the last member leaves the ISR.
  const bool may_wait = partition.awaits_last_leader || partition.leader != kNoNode;
  if (may_wait && all.rules.awaits_last_leader && !all.rules.may_be_unclean &&
      partition.IsEligible(last) && partition.eligible_leaders.size() > 1) {
    return {kNoNode, Reason::kAwaitsLastLeader};
  }
  const NodeId eligible = all.First([&](NodeId node) { return partition.IsEligible(node); });
  if (eligible != kNoNode) return {eligible, Reason::kEligible};
  // Nobody is left of whom it is known that all is there, which comes only of acknowledgements from
  // page caches (decision 9): who led last is the best guess, and the only one made without
  // consent.
  if (partition.eligible_leaders.empty() && all.MayLead(partition.last_known_leader)) {
    return {partition.last_known_leader, Reason::kUnclean};
  }
  return {kNoNode, Reason::kNoCandidate};
}

// Who is only just joining may have nothing at all, and an older copy lacks more than one that was
// merely away.
NodeId FirstUnclean(const Candidates& all) {
  const Partition& partition = all.partition;
  NodeId chosen = all.First(
      [&](NodeId node) { return !partition.IsJoining(node) && !partition.IsOutdated(node); });
  if (chosen == kNoNode)
    chosen = all.First([&](NodeId node) { return !partition.IsJoining(node); });
  return chosen != kNoNode ? chosen : all.First([](NodeId) { return true; });
}

LeaderChoice ChooseByRecord(const Candidates& all) {
  const NodeId in_sync = all.First([&](NodeId node) { return all.partition.IsInSync(node); });
  if (LeaderStays(all, in_sync)) return all.Unchanged();
  if (in_sync != kNoNode) return {in_sync, Reason::kInSync};
  const LeaderChoice clean = all.partition.isr.empty()
                                 ? ChooseForEmptyIsr(all)
                                 : LeaderChoice{kNoNode, Reason::kNoCandidate};
  const bool may_be_unclean = all.rules.may_be_unclean || PLANTED_BUG("elect: anybody");
  const NodeId unclean = clean.leader == kNoNode && may_be_unclean ? FirstUnclean(all) : kNoNode;
  return unclean != kNoNode ? LeaderChoice{unclean, Reason::kUnclean} : clean;
}

LeaderChoice ChoosePreferred(const Candidates& all) {
  const NodeId preferred = metadata::PreferredLeaderAmong(all.rules.in_leader_racks, all.partition);
  const bool takes_over = preferred != all.partition.leader && all.partition.IsInSync(preferred) &&
                          all.MayLead(preferred) && !all.rules.is_draining(preferred);
  return takes_over ? LeaderChoice{preferred, Reason::kInSync} : all.Unchanged();
}

// After a recovery of the quorum, the record says nothing of who was in sync. The longest log
// leads, unless the unknown ones are enough to have acknowledged a record among themselves.
LeaderChoice ChooseAfterQuorumRecovery(const Candidates& all) {
  const auto unknown = std::ranges::count_if(all.partition.replicas, [&](const auto& replica) {
    return all.LogOf(replica.node) == nullptr || !all.MayLead(replica.node) ||
           all.partition.IsOutdated(replica.node);
  });
  // Who is only a little late may have what was acknowledged by a leader alone.
  const bool waits =
      unknown >= all.rules.min_insync || (unknown > 0 && all.rules.logs->waited < kActiveAwaited);
  const ReplicaLog* longest =
      all.BestLog([](const ReplicaLog&) { return true; },
                  [](const ReplicaLog& log) { return std::pair(log.last_epoch, log.end); });
  if (waits || longest == nullptr) return all.Unchanged();
  return {longest->node, Reason::kEligible};
}

// For a leader that may have lost its last records.

// A later last epoch alone does not prove that the follower has all of the leader's log.
bool Continues(const ReplicaLog& follower, const LogReport& report) {
  if (PLANTED_BUG("unsure: a divergent log takes over")) return true;
  const ReplicaLog& leader = report.leader;
  // A replica deletes only committed records, and they have superseded all of the leader's.
  if (follower.start >= leader.end) return true;
  // Without an epoch, nothing shows whether the follower diverged in what the leader has deleted.
  if (leader.last_epoch == kNoLeaderEpoch) return leader.end < report.saved_high_watermark;
  return follower.last_epoch == leader.last_epoch ||
         (follower.previous_epoch == leader.last_epoch &&
          follower.previous_epoch_end >= leader.end);
}

bool MayReplaceLeader(const Candidates& all, const ReplicaLog& follower) {
  const LogReport& report = *all.rules.logs;
  const ReplicaLog& leader = report.leader;
  if (!follower.HasMoreThan(leader) || follower.last_epoch > report.leader_epoch) return false;
  const bool is_corrupt = follower.corrupt_end > leader.end;
  if (!leader.is_unsure) {
    return all.IsElectable(follower.node) && !is_corrupt && !all.IsDegraded(follower.node);
  }
  // A successor with corrupt batches passes on those before them, and may then give way in turn.
  // That happens once, or leadership would go back and forth. It never gives way to a log that is
  // known to be short.
  const bool is_short = leader.may_lack_end || leader.end < report.saved_high_watermark;
  if (is_corrupt && report.has_followed && !is_short &&
      !PLANTED_BUG("unsure: leadership bounces")) {
    return false;
  }
  // Nothing speaks for the log of an unclean leader. With `cache`, it may be the last leader's.
  const bool is_unclean = all.partition.has_unclean_leader() && !all.rules.is_cached;
  return all.IsElectable(follower.node) || is_unclean || Continues(follower, report);
}

// Nothing suggests that it lacks a committed record.
bool LooksComplete(const Candidates& all, const ReplicaLog& follower) {
  return all.IsElectable(follower.node) && follower.end >= all.rules.logs->saved_high_watermark &&
         (!follower.may_lack_end || PLANTED_BUG("unsure: a log that may lack its end is enough"));
}

bool ProvesLeaderComplete(const Candidates& all, const ReplicaLog& follower) {
  return (!follower.is_unsure || PLANTED_BUG("unsure: an unsure follower confirms")) &&
         LooksComplete(all, follower) && !MayReplaceLeader(all, follower);
}

bool IsAwaited(const Candidates& all, NodeId node) {
  const LogReport& report = *all.rules.logs;
  const bool is_early = report.waited < kActiveAwaited;
  // A node follows before it is active, but cannot lead yet.
  if (const ReplicaLog* log = all.LogOf(node)) {
    return !all.MayLead(node) && MayReplaceLeader(all, *log) && (all.IsElectable(node) || is_early);
  }
  // The registration that has ended the last eligibility is of a node that is not active yet.
  const bool may_be_running = all.MayLead(node) || all.rules.is_cached;
  if (may_be_running && is_early && !PLANTED_BUG("unsure: active nodes are not awaited")) {
    return true;
  }
  return all.IsElectable(node) && !PLANTED_BUG("unsure: no eligible replica is awaited") &&
         std::ranges::none_of(report.followers,
                              [&](const ReplicaLog& log) { return LooksComplete(all, log); });
}

bool AwaitsMoreLogs(const Candidates& all) {
  const LogReport& report = *all.rules.logs;
  const auto proves = [&](const ReplicaLog& log) { return ProvesLeaderComplete(all, log); };
  if (!report.leader.is_unsure || std::ranges::any_of(report.followers, proves)) return false;
  return std::ranges::any_of(all.partition.replicas, [&](const metadata::Replica& replica) {
    return replica.node != all.partition.leader && IsAwaited(all, replica.node);
  });
}

LeaderChoice ChooseForUnverifiedEnd(const Candidates& all) {
  const LogReport& report = *all.rules.logs;
  if (AwaitsMoreLogs(all)) return all.Unchanged();
  // A log that is not eligible may have a later epoch than one that is, and yet lack committed
  // records. If it does continue the eligible one, an unsure successor gives way to it in turn.
  const auto rank = [&](const ReplicaLog& log) {
    const bool is_electable =
        all.IsElectable(log.node) && !PLANTED_BUG("unsure: the latest epoch always wins");
    return std::tuple(log.end >= report.saved_high_watermark, is_electable, log.last_epoch,
                      log.end);
  };
  const ReplicaLog* best =
      all.BestLog([&](const ReplicaLog& log) { return MayReplaceLeader(all, log); }, rank);
  if (best == nullptr) return {all.partition.leader, Reason::kConfirmed};
  // It first adopts the leader's log start offset, so that deleted records stay deleted.
  if (best->start < report.leader.start && report.waited < kActiveAwaited && !all.rules.is_tiered) {
    return all.Unchanged();
  }
  return {best->node, Reason::kBetterLog};
}

// Both the leader's log and that of `chosen` have been reported.
std::optional<metadata::SuspectedLoss> LossWith(const Candidates& all, NodeId chosen) {
  const LogReport& report = *all.rules.logs;
  const Offset end = chosen == all.partition.leader ? report.leader.end : all.LogOf(chosen)->end;
  // With `cache`, nothing says any more which of the followers were in sync.
  const bool are_all_witnesses = all.rules.is_cached && all.rules.min_insync > 1 &&
                                 report.followers.size() + 1 == all.partition.replicas.size() &&
                                 std::ranges::none_of(report.followers, &ReplicaLog::may_lack_end);
  const bool has_witness = std::ranges::any_of(report.followers, [&](const ReplicaLog& log) {
    return (all.IsElectable(log.node) || are_all_witnesses) && !log.may_lack_end;
  });
  if (report.leader.may_lack_end && !has_witness &&
      !PLANTED_BUG("unsure: a lost end is not recorded")) {
    return metadata::SuspectedLoss{end, std::nullopt};
  }
  if (end < report.saved_high_watermark ||
      PLANTED_BUG("unsure: every crash is reported as a loss")) {
    return metadata::SuspectedLoss{end, report.saved_high_watermark};
  }
  return std::nullopt;
}

// For a leader with a corrupt range.

// Whether no committed record lies beyond the follower's end. The leader's high watermark cannot
// tell, because after a restart it is only a lower bound. A follower that has crashed may have lost
// its last write without a trace, so it counts only once no replica is left that may have more.
bool BoundsCommitted(const Candidates& all, const ReplicaLog& follower) {
  if (!all.IsElectable(follower.node) && !PLANTED_BUG("corrupt range: any follower takes over")) {
    return false;
  }
  if (PLANTED_BUG("corrupt range: a short follower is believed")) return true;
  const bool are_all_heard = std::ranges::all_of(all.partition.replicas, [&](const auto& replica) {
    return replica.node == all.partition.leader || all.LogOf(replica.node) != nullptr;
  });
  return !follower.may_lack_end && (!follower.is_unsure || are_all_heard);
}

// Followers cannot fetch past the range. If it was never committed, and no replica on an active
// node has more, nobody can repair it.
NodeId FirstEndingAt(const Candidates& all, Offset corrupt_start) {
  const bool may_be_repaired = all.FirstOnAnyNode([&](NodeId node) {
    const ReplicaLog* log = all.LogOf(node);
    return node != all.partition.leader && (log == nullptr || log->end > corrupt_start);
  }) != kNoNode;
  if (may_be_repaired && !PLANTED_BUG("corrupt range: an intact copy is not awaited")) {
    return kNoNode;
  }
  return all.First([&](NodeId node) {
    const ReplicaLog* log = all.LogOf(node);
    return log != nullptr && !all.IsDegraded(node) &&
           (log->end == corrupt_start || PLANTED_BUG("corrupt range: the successor lags")) &&
           BoundsCommitted(all, *log);
  });
}

// A replica with any corruption, or on a draining node, would hand leadership back.
bool HasIntactCopy(const Candidates& all, const ReplicaLog& log, Offset corrupt_start) {
  return all.partition.IsInSync(log.node) && !all.rules.is_draining(log.node) &&
         log.start <= corrupt_start && corrupt_start < log.end &&
         (log.corrupt_end == Offset(0) || PLANTED_BUG("corrupt range: leadership bounces"));
}

LeaderChoice ChooseForCorruptRange(const Candidates& all) {
  const LogReport& report = *all.rules.logs;
  if (report.uncommitted_corrupt_start) {
    const NodeId shorter = FirstEndingAt(all, *report.uncommitted_corrupt_start);
    if (shorter != kNoNode) return {shorter, Reason::kBetterLog};
  }
  if (!report.corrupt_start || report.waited < kRepairAwaited) return all.Unchanged();
  const ReplicaLog* intact = all.BestLog(
      [&](const ReplicaLog& log) { return HasIntactCopy(all, log, *report.corrupt_start); },
      [](const ReplicaLog& log) { return log.end; });
  return intact != nullptr ? LeaderChoice{intact->node, Reason::kInSync} : all.Unchanged();
}

void AdmitToIsr(Partition& partition, NodeId node) {
  std::erase(partition.eligible_leaders, node);
  if (partition.IsInSync(node)) return;
  partition.isr.insert(std::ranges::lower_bound(partition.isr, node), node);
}

void AdjustIsr(Partition& partition, const LeaderChoice& choice, int32_t min_insync) {
  if (choice.reason == Reason::kUnclean) {
    partition.isr.clear();
    partition.eligible_leaders.clear();
    partition.recovering = true;
  }
  if (choice.leader != kNoNode) AdmitToIsr(partition, choice.leader);
  if (choice.reason == Reason::kBetterLog) {
    partition = WithoutInSync(partition, partition.leader, min_insync, /*keeps_log=*/true);
  }
  if (std::ssize(partition.isr) >= min_insync &&
      !PLANTED_BUG("elect: once eligible, always eligible")) {
    partition.eligible_leaders.clear();
  }
}

}  // namespace

LeaderChoice ChooseLeader(const Partition& partition, const ElectionRules& rules) {
  const Candidates all{partition, rules};
  if (rules.wants_preferred) return ChoosePreferred(all);
  if (rules.logs == nullptr) return ChooseByRecord(all);
  if (partition.leader == kNoNode) return ChooseAfterQuorumRecovery(all);
  return rules.logs->awaits_confirmation ? ChooseForUnverifiedEnd(all) : ChooseForCorruptRange(all);
}

Partition Elect(Partition partition, const ElectionRules& rules) {
  const LeaderChoice choice = ChooseLeader(partition, rules);
  if (choice.reason == Reason::kUnchanged) return partition;
  if (rules.logs != nullptr && rules.logs->awaits_confirmation) {
    const auto loss = LossWith({partition, rules}, choice.leader);
    if (loss) partition.AddSuspectedLoss(loss->from, loss->to);
  }
  if (choice.reason == Reason::kConfirmed) return partition;
  AdjustIsr(partition, choice, rules.min_insync);
  partition.awaits_last_leader = choice.reason == Reason::kAwaitsLastLeader;
  if (choice.leader == partition.leader) return partition;
  partition.last_known_leader = choice.leader == kNoNode ? partition.leader : kNoNode;
  if (choice.reason == Reason::kUnclean) partition.unclean_epoch = partition.leader_epoch + 1;
  partition.leader = choice.leader;
  if (!PLANTED_BUG("elect: the leader epoch stays")) ++partition.leader_epoch;
  return partition;
}

Partition ElectPreferred(Partition partition, ElectionRules rules) {
  rules.wants_preferred = true;
  return Elect(std::move(partition), rules);
}

bool HasSuccessor(const Partition& partition, const ElectionRules& rules) {
  const Candidates all{partition, rules};
  return std::ranges::any_of(partition.isr, [&](NodeId node) { return all.MayLead(node); });
}

Partition WithoutInSync(Partition partition, NodeId leaving, int32_t min_insync, bool keeps_log) {
  bool was_in_sync = std::erase(partition.isr, leaving) > 0;
  if (was_in_sync && partition.isr.empty()) partition.awaits_last_leader = true;
  if (!keeps_log) std::erase(partition.eligible_leaders, leaving);
  bool is_below = static_cast<int32_t>(partition.isr.size()) < min_insync;
  if (!is_below && !PLANTED_BUG("elect: once eligible, always eligible")) {
    partition.eligible_leaders.clear();
  } else if (was_in_sync && keeps_log) {
    auto at = std::ranges::lower_bound(partition.eligible_leaders, leaving);
    partition.eligible_leaders.insert(at, leaving);
  }
  return partition;
}

Partition WithoutLogOf(NodeId node, const Partition& partition, const ElectionRules& others) {
  Partition left = Elect(WithoutInSync(partition, node, others.min_insync, false), others);
  if (left.last_known_leader == node) left.last_known_leader = kNoNode;
  return left;
}

}  // namespace weir::decide
