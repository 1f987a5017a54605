// SPDX-License-Identifier: Apache-2.0
#include "controller/recovery/plan.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "common/era/era.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"
#include "common/metadata/route.h"
#include "common/metadata/tiering.h"
#include "controller/decide/leaderless.h"

namespace weir::recovery {
namespace {

using era::Era;
using metadata::Image;
using metadata::Partition;

Result<void> CheckLost(const Evidence& evidence) {
  for (const auto& [id, witness] : evidence.witnesses) {
    if (witness.active_controller.empty()) continue;
    return Fail(
        Error::Kind::kInUse,
        "the quorum is not lost: node " + std::to_string(id.value()) +
            " has a session with the controller at " + witness.active_controller +
            ". Replace a single controller with 'weir quorum remove' and 'weir quorum add'");
  }
  if (evidence.running.empty()) return {};
  const metadata::Voter& other = evidence.running.front();
  return Fail(Error::Kind::kInUse, "controller " + std::to_string(other.id.value()) + " runs at " +
                                       other.endpoint +
                                       " with the folder that it had. If a majority has its "
                                       "folders, start them, and nothing needs "
                                       "to be recovered; otherwise stop all controllers first");
}

// What a node has applied is committed. A longer log that lacks it ends with what never was.
bool Covers(const Survivor& survivor, const Image& image) {
  const auto term = survivor.terms.find(image.index);
  return image.index <= survivor.snapshot ||
         (term != survivor.terms.end() && term->second == image.term);
}

bool Remembers(const Evidence& evidence, NodeId node) {
  const auto witness = evidence.witnesses.find(node);
  return witness != evidence.witnesses.end() && witness->second.applied > LogIndex(0);
}

bool AllRemember(const Evidence& evidence, const Image& known) {
  return !known.nodes.empty() && std::ranges::all_of(known.nodes, [&](const auto& each) {
    return Remembers(evidence, each.first);
  });
}

// Each may have been deleted, replaced or promoted since, and would then write what nobody wants.
void PauseRoutesAndMirrors(const Image& known, Image& image) {
  for (auto [name, route] : known.routes) {
    route.is_paused = true;
    image.routes.Set(name, std::move(route));
  }
  for (auto [name, mirror] : known.mirrors) {
    mirror.is_paused = mirror.is_paused || !mirror.is_finished;
    image.mirrors.Set(name, std::move(mirror));
  }
}

Era NextEra(const Evidence& evidence, const Image& known) {
  int64_t epoch = std::max(evidence.survivor.term, known.term).value();
  for (const auto& [id, partition] : known.partitions) {
    epoch = std::max<int64_t>(
        {epoch, partition.leader_epoch.value(), partition.partition_epoch.value()});
  }
  LogIndex index = std::max(known.index, evidence.survivor.image.index);
  for (const auto& [id, witness] : evidence.witnesses) index = std::max(index, witness.mark);
  // A restored cluster has the producer ids of its predecessor's eras.
  index = std::max(index, LogIndex(known.producer_ids.next.value()));
  return std::max(era::Of(index), Era(epoch / era::kEpochs)) + 1;
}

// Its record holds if none of its replicas can have acted upon a later one.
bool IsInDoubt(const Evidence& evidence, const Image& known, const Partition& partition) {
  if (decide::WaitsForConsent(partition)) return era::AwaitsLongestLog(known, partition);
  return !std::ranges::all_of(partition.replicas, [&](const metadata::Replica& replica) {
    return Remembers(evidence, replica.node);
  });
}

Partition Renewed(Partition partition, Era era, bool is_in_doubt) {
  partition.partition_epoch = PartitionEpoch(era::FirstEpoch(era));
  partition.leader_epoch = LeaderEpoch(era::FirstEpoch(era) + (is_in_doubt ? 0 : 1));
  if (!is_in_doubt) return partition;
  partition.leader = partition.last_known_leader = kNoNode;
  partition.isr.clear();
  partition.eligible_leaders.clear();
  partition.recovering = partition.awaits_last_leader = false;
  return partition;
}

bool CanSearchBucket(const Image& image) {
  return !image.bucket.origin.is_nil() && std::ranges::any_of(image.nodes, [](const auto& each) {
    return metadata::HasBucket(each.second);
  });
}

// Its topic may have been tiered since. With an active remote log, the leader takes back what the
// bucket has, and then goes on as when tiering is turned off.
void ActivateRemoteLog(Image& image, const PartitionId& id) {
  const metadata::RemoteLog* found = image.remote_logs.Find(id);
  metadata::RemoteLog log = found != nullptr ? *found : metadata::RemoteLog();
  if (log.is_active || metadata::IsInternalTopic(image.topics.Find(id.topic)->name)) return;
  ++log.generation;
  log.is_active = true;
  image.remote_logs.Set(id, std::move(log));
}

std::optional<metadata::Voter> VoterIn(const Image& image, ControllerId id) {
  const auto voter = std::ranges::find(image.voters, id, &metadata::Voter::id);
  return voter == image.voters.end() ? std::nullopt : std::optional(*voter);
}

std::string Contents(const Image& image) {
  std::ostringstream out;
  out << "up to entry " << image.index << " of term " << image.term
      << " (nodes: " << image.nodes.size() << ", topics: " << image.topics.size()
      << ", partitions: " << image.partitions.size() << ")";
  return out.str();
}

std::string Standing(const Evidence& evidence, NodeId node) {
  const auto witness = evidence.witnesses.find(node);
  if (witness == evidence.witnesses.end())
    return "does not answer; if it runs elsewhere, name it with --nodes";
  if (!Remembers(evidence, node)) return "has started since, and knows no metadata";
  return "knows the metadata up to entry " + std::to_string(witness->second.applied.value());
}

}  // namespace

Result<Plan> PlanRecovery(const Evidence& evidence, DirectoryId directory) {
  if (auto lost = CheckLost(evidence); !lost) return std::unexpected(lost.error());
  const Survivor& survivor = evidence.survivor;
  const bool is_new = !survivor.new_endpoint.empty();
  if (is_new && !evidence.nodes_image) {
    return Fail(
        Error::Kind::kUnavailable,
        "no node that answers knows the metadata, because each has started since the quorum "
        "was lost: name others with --nodes, recover a copy of a controller's directory, "
        "or restore the cluster from its bucket");
  }
  Plan plan;
  plan.is_from_nodes = evidence.nodes_image && !Covers(survivor, *evidence.nodes_image);
  plan.known = plan.is_from_nodes ? *evidence.nodes_image : survivor.image;
  auto self = VoterIn(plan.known, survivor.id);
  if (!self) self = VoterIn(survivor.image, survivor.id);
  if (is_new) self = metadata::Voter{survivor.id, directory, survivor.new_endpoint};
  if (!self) {
    return Fail(Error::Kind::kInvalid,
                "controller " + std::to_string(survivor.id.value()) +
                    " was no member of the quorum: name the folder of one that was");
  }
  const Era era = NextEra(evidence, plan.known);
  if (era > era::kLast)
    return Fail(Error::Kind::kInvalid,
                "this cluster has no leader epochs left for another recovery");

  Image& image = plan.recovered = plan.known;
  image.index = era::FirstIndex(era);
  image.term = Term(era::FirstEpoch(era));
  image.voters = {{survivor.id, directory, self->endpoint}};
  image.producer_ids = {.first = ProducerId(image.index.value() - 1),
                        .next = ProducerId(image.index.value())};
  for (const auto& [id, partition] : plan.known.partitions) {
    const bool is_in_doubt = IsInDoubt(evidence, plan.known, partition);
    if (is_in_doubt) ++plan.doubted;
    if (is_in_doubt && CanSearchBucket(plan.known)) ActivateRemoteLog(image, id);
    image.partitions.Set(id, Renewed(partition, era, is_in_doubt));
  }
  if (!AllRemember(evidence, plan.known)) PauseRoutesAndMirrors(plan.known, image);
  return plan;
}

std::string Explain(const Evidence& evidence, const Plan& plan) {
  std::ostringstream out;
  out << "Controller " << evidence.survivor.id << " of cluster " << plan.known.cluster_id;
  if (evidence.survivor.new_endpoint.empty()) {
    out << "\n  holds the metadata " << Contents(evidence.survivor.image) << ".\n";
  } else {
    out << " is new, and holds no metadata.\n";
  }
  for (const auto& [id, node] : plan.known.nodes) {
    out << "Node " << id << ' ' << Standing(evidence, id) << ".\n";
  }
  out << "\nIt becomes the only voter, at " << plan.recovered.voters.front().endpoint << ", with "
      << (plan.is_from_nodes ? "the nodes'" : "its own") << " metadata\n  " << Contents(plan.known)
      << ".\n\n";
  const std::string& address = plan.recovered.voters.front().endpoint;
  if (std::ranges::count(plan.known.voters, address, &metadata::Voter::endpoint) == 0) {
    out << "That address is new. Once this controller runs, restart each node with it in\n"
           "--controllers, unless that flag or --controller_seeds leads there already.\n\n";
  }
  if (AllRemember(evidence, plan.known)) {
    out << "No record is lost. A metadata change after entry " << plan.known.index
        << " is lost if no node received it.\n";
    return out.str();
  }
  out << "MAY BE LOST: all metadata changes after entry " << plan.known.index << ".\n"
      << "  - Later topics, partitions and reassignments are unknown. Their records are not\n"
         "    served: each node moves them to set-aside/ in its data directory, and logs that.\n"
         "    That can split a transaction. Records that later topics and partitions have only\n"
         "    in a bucket are lost, unless weir topic restore finds them in a backup.\n"
         "  - A partition that was reassigned since can start again at a lower offset. Before\n"
         "    producers start, move each group that is beyond its end back with weir group seek,\n"
         "    or the group can skip the new records.\n"
         "  - Routes and mirrors revert, and come back PAUSED: resume those that you still want.\n"
         "    A route that was replaced since would repeat its successor's copies: create it "
         "again.\n"
         "    A topic that was promoted since is read-only until you run weir mirror failover.\n"
         "  - Settings revert to that entry, including retention. Topics deleted since return.\n"
         "  - Users, passwords, ACLs and quotas revert too. A user deleted since can log in "
         "again.\n"
      << (CanSearchBucket(plan.known)
              ? "  - Partitions take their later uploads back, so each needs the bucket before it "
                "leads.\n"
                "    A topic that was not tiered yet downloads them, unless you tier it again.\n"
              : "  - A topic that was tiered since takes its uploads back only if you tier it "
                "again\n"
                "    within weir.remote.backup.retention.ms, and if one of its replicas has "
                "stayed.\n"
                "    Otherwise they are lost.\n")
      << "  - In tiered topics, records that a trim or a tombstone has deleted since can return.\n"
      << "  - The in-sync replicas of " << plan.doubted
      << " partitions are unknown. In each, the replica with the\n"
         "    longest log will lead once enough replicas are online, and the others copy it.\n";
  return out.str();
}

}  // namespace weir::recovery
