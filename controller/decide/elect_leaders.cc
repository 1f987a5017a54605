// SPDX-License-Identifier: Apache-2.0
// Elections that somebody asked for: of preferred replicas, or of whoever is there.
#include <algorithm>

#include "common/base/concat.h"
#include "common/era/era.h"
#include "common/metadata/mirror.h"
#include "common/metadata/placement.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/move.h"
#include "controller/decide/partitions.h"

namespace weir::decide {
namespace {

using metadata::Partition;
using Election = LeadersElected::Election;

Election Left(const PartitionName& name, const Partition& partition, ErrorCode code,
              std::string message) {
  return {name, code, partition.leader, false, std::move(message)};
}

Election ElectPreferred(Draft& draft, const PartitionName& name, const PartitionId& id,
                        const Partition& known) {
  const ElectionRules rules = draft.RulesFor(id, known);
  const NodeId preferred = metadata::PreferredLeaderAmong(rules.in_leader_racks, known);
  std::string node = "node " + std::to_string(preferred.value());
  if (known.leader == preferred) {
    return Left(name, known, ErrorCode::kElectionNotNeeded, node + " leads it already");
  }
  Partition elected = ElectPreferred(known, rules);
  if (elected.leader != preferred) {
    std::string why = known.IsInSync(preferred) ? " is not active, or is draining"
                                                : " is not in sync: wait until it has caught up";
    return Left(name, known, ErrorCode::kPreferredLeaderNotAvailable,
                "the preferred replica on " + node + why);
  }
  draft.Change(id, std::move(elected));
  return {name, ErrorCode::kNone, preferred, false, ""};
}

// Who has all that was committed, and is not there.
std::string WhoHadAll(const Partition& partition) {
  std::vector<NodeId> nodes = partition.isr;
  nodes.insert(nodes.end(), partition.eligible_leaders.begin(), partition.eligible_leaders.end());
  if (nodes.empty()) return "";
  return "; the nodes " + ListOf(nodes) + " have all of it, and will cut it off when they return";
}

// If the disks of all replicas were replaced, there is no log left to wait for.
Partition OnReplacedDisks(const metadata::Image& image, const PartitionId& id,
                          const Partition& known) {
  Partition partition = known;
  for (metadata::Replica& replica : partition.replicas) {
    const metadata::Node* node = image.nodes.Find(replica.node);
    if (node == nullptr) continue;
    if (std::ranges::count(node->directories, replica.directory) > 0) return known;
    replica.directory = metadata::DirectoryFor(*node, id).value_or(replica.directory);
  }
  partition.isr.clear();
  partition.eligible_leaders.clear();
  return partition;
}

Election ElectUncleanly(Draft& draft, const PartitionName& name, const PartitionId& id,
                        const Partition& known) {
  if (known.leader != kNoNode) {
    return Left(name, known, ErrorCode::kElectionNotNeeded,
                "node " + std::to_string(known.leader.value()) + " leads it");
  }
  ElectionRules rules = draft.RulesFor(id, known);
  rules.may_be_unclean = true;
  const Partition candidates = OnReplacedDisks(draft.image(), id, known);
  Partition elected = Elect(candidates, rules);
  if (elected.leader == kNoNode) {
    return Left(name, known, ErrorCode::kEligibleLeadersNotAvailable,
                "none of the nodes " + ListOf(known.replicas) +
                    " is active with the replica's directory: start one of them");
  }
  Election election{name, ErrorCode::kNone, elected.leader, elected.recovering, ""};
  if (candidates != known) {
    election.message =
        Concat("UNCLEAN: node ", elected.leader,
               " leads on a new disk; all records that are not in a bucket are lost");
  } else if (elected.recovering) {
    election.message = "UNCLEAN: node " + std::to_string(elected.leader.value()) +
                       " was not in sync; what it lacks of what was acknowledged is lost" +
                       WhoHadAll(known);
  } else if (known.awaits_last_leader && elected.leader != known.last_known_leader) {
    election.is_unclean = true;
    election.message = Concat("UNCLEAN: node ", elected.leader,
                              " has every committed record, but those that were acknowledged with "
                              "acks=1 since it fell behind are lost; node ",
                              known.last_known_leader, " led last");
  }
  draft.Change(id, Rehomed(draft.image(), id, std::move(elected)));
  return election;
}

// A mirror can raise an epoch by any amount, so the lost metadata may have had one beyond the era.
LeaderEpoch EpochBeyond(LeaderEpoch last_in_log, LeaderEpoch elected) {
  if (last_in_log < elected) return elected;
  constexpr int32_t kRaise = 2 * metadata::kMirrorEpochMargin;
  return std::min(last_in_log, LeaderEpoch::Max() - 2 * kRaise) + kRaise;
}

}  // namespace

Decision Decide(const metadata::Image& tip, const ElectLeaders& command, Now) {
  if (auto fits = CheckNamed(command.partitions); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  Draft draft(tip);
  LeadersElected outcome;
  for (const PartitionName& name : command.partitions) {
    auto id = Find(tip, name);
    if (!id) {
      outcome.elections.push_back(
          {name, id.error().code, kNoNode, false, std::move(id.error().message)});
      continue;
    }
    const Partition known = *draft.image().partitions.Find(*id);
    outcome.elections.push_back(command.unclean ? ElectUncleanly(draft, name, *id, known)
                                                : ElectPreferred(draft, name, *id, known));
  }
  return std::move(draft).Finish(std::move(outcome));
}

Decision Decide(const metadata::Image& tip, const BalanceLeaders& command, Now) {
  Draft draft(tip);
  for (const PartitionId& id : command.partitions) {
    const Partition* known = draft.image().partitions.Find(id);
    if (!known || known->leader == kNoNode) continue;
    if (draft.is_full()) return std::move(draft).Finish(DecidedInPart{});
    draft.Change(id, ElectPreferred(*known, draft.RulesFor(id, *known)));
  }
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const metadata::Image& tip, const GiveUpLastLeaders&, Now) {
  Draft draft(tip);
  for (const auto& [id, known] : tip.partitions) {
    if (!known.awaits_last_leader || known.leader != kNoNode) continue;
    if (draft.is_full()) return std::move(draft).Finish(DecidedInPart{});
    ElectionRules rules = draft.RulesFor(id, known);
    rules.awaits_last_leader = false;
    // A marked replica would cost those records, and might not even take new ones.
    rules.may_lead = [&tip, is_online = rules.may_lead](const metadata::Replica& replica) {
      return is_online(replica) && !tip.nodes.Find(replica.node)->IsDegraded(replica.directory);
    };
    Partition elected = Elect(known, rules);
    if (elected.leader != kNoNode) draft.Change(id, Rehomed(draft.image(), id, std::move(elected)));
  }
  return std::move(draft).Finish(Decided{});
}

Decision Decide(const metadata::Image& tip, const ElectLongest& command, Now) {
  Draft draft(tip);
  for (const auto& [id, leader] : command.leaders) {
    const Partition* known = draft.image().partitions.Find(id);
    if (!known || !era::AwaitsLongestLog(tip, *known) || !known->ReplicaOn(leader)) continue;
    if (draft.is_full()) return std::move(draft).Finish(DecidedInPart{});
    Partition elected = *known;
    elected.eligible_leaders = {leader};
    elected = Elect(std::move(elected), draft.RulesFor(id, *known));
    const auto last = command.last_epochs.find(id);
    if (elected.leader != kNoNode && last != command.last_epochs.end()) {
      elected.leader_epoch = EpochBeyond(last->second, elected.leader_epoch);
    }
    draft.Change(id, Rehomed(draft.image(), id, std::move(elected)));
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
