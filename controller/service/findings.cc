// SPDX-License-Identifier: Apache-2.0
#include "controller/service/findings.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/planted_bug.h"
#include "common/base/strings.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/leaderless.h"
#include "controller/decide/levels.h"
#include "controller/service/address_findings.h"
#include "controller/service/half_failure_findings.h"
#include "controller/service/report_findings.h"
#include "controller/service/security_findings.h"
#include "controller/service/stall_findings.h"

namespace weir::service {
namespace {

using admin::v1::Finding;

constexpr Finding::Severity kUnhealthy = Finding::SEVERITY_UNHEALTHY;
constexpr Finding::Severity kWarning = Finding::SEVERITY_WARNING;

// With less than this many times what is kept, a disk is soon full.
constexpr int64_t kLowShare = 2;
// Compacting the metadata log takes free space, too.
constexpr int64_t kControllerFreeBytesMin = int64_t{512} << 20;
constexpr int64_t kControllerFreeShareMin = 5;
constexpr size_t kWordsMost = 200;
constexpr size_t kFindingsMost = 1000;

void Add(Findings& findings, Finding::Severity severity, const char* reason, std::string subject,
         std::string message) {
  Finding& finding = findings.emplace_back();
  finding.set_severity(severity);
  finding.set_reason(reason);
  finding.set_subject(std::move(subject));
  finding.set_message(std::move(message));
}

std::string Counted(size_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string Megabytes(int64_t bytes) { return std::to_string(bytes >> 20) + " MiB"; }

// A process that has just exited has not been silent for long, but it has failed to respond. A
// rolling restart must not go on to the next one then.
bool IsAway(const HealthFacts& facts, const quorum::Quorum::VoterDescription& known) {
  const auto asked =
      std::ranges::find(facts.others, known.voter.id.controller, &decide::ControllerFeatures::id);
  return known.silence >= kAway || (asked != facts.others.end() && !asked->supported);
}

// How many voters may fail before nothing can be decided any more.
int SpareVoters(const HealthFacts& facts) {
  int voters = 0;
  int answering = 0;
  for (const auto& known : facts.quorum.voters) {
    if (known.voter.is_learner) continue;
    ++voters;
    answering += IsAway(facts, known) ? 0 : 1;
  }
  return answering - (voters / 2 + 1);
}

void FindAwayController(const HealthFacts& facts, const quorum::Quorum::VoterDescription& known,
                        const std::string& name, Findings& findings) {
  const std::string id = std::to_string(known.voter.id.controller.value());
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(known.silence).count();
  const std::string silent = seconds == 0
                                 ? " does not respond"
                                 : " has not responded for " + std::to_string(seconds) + " s";
  // Silence does not tell a dead process from one that is frozen or cut off.
  std::string words =
      facts.controller_disks.contains(known.voter.id.controller)
          ? name +
                " is running, but does not take part in the quorum. Check its log, and that it can "
                "reach the other controllers. If it has lost its data directory"
          : name + silent +
                ". If its process has ended, start it. Otherwise check its log, its machine and "
                "its network. If it is permanently lost";
  words += ", run weir quorum remove " + id + " and add another controller";
  if (!known.voter.is_learner && SpareVoters(facts) <= 0) {
    words += ". If one more fails, the quorum loses its majority";
  }
  Add(findings, kUnhealthy, "controller_away", "controllers/" + id, std::move(words));
}

void FindControllerDisk(const node::v1::ControllerDisk& disk, const std::string& subject,
                        const std::string& name, Findings& findings) {
  const std::string room = disk.total_bytes() > 0 ? " (" + Megabytes(disk.free_bytes()) + " of " +
                                                        Megabytes(disk.total_bytes()) + " are free)"
                                                  : "";
  if (disk.is_full()) {
    Add(findings, kUnhealthy, "controller_disk_full", subject,
        "the disk of " + name + " is full" + room +
            ", so it stores no metadata. Free up space there, without deleting files of its data "
            "directory. It then goes on by itself");
  } else if (disk.free_bytes() <
             std::min(kControllerFreeBytesMin, disk.total_bytes() / kControllerFreeShareMin)) {
    Add(findings, kWarning, "controller_disk_low", subject,
        "the disk of " + name + " is almost full" + room +
            ". Free up space before it stops storing metadata");
  }
}

void FindControllers(const HealthFacts& facts, Findings& findings) {
  for (const auto& known : facts.quorum.voters) {
    const ControllerId controller = known.voter.id.controller;
    const std::string subject = "controllers/" + std::to_string(controller.value());
    const std::string name =
        "controller " + std::to_string(controller.value()) + " at " + known.voter.endpoint;
    if (const auto disk = facts.controller_disks.find(controller);
        disk != facts.controller_disks.end()) {
      FindControllerDisk(disk->second, subject, name, findings);
      if (disk->second.is_full()) continue;
    }
    // The active one goes on leading with a hung disk, because the others make a majority.
    const bool is_active = facts.quorum.leader && facts.quorum.leader->id == controller;
    if (is_active && known.match >= facts.settled) continue;
    // Of whom the active one has not heard in its term, nothing is known.
    const bool is_behind = known.match == LogIndex(0) || known.match < facts.settled;
    if (!is_active && IsAway(facts, known)) {
      FindAwayController(facts, known, name, findings);
    } else if (is_behind && known.voter.is_learner) {
      Add(findings, kWarning, "controller_joining", subject,
          name +
              " is catching up with the metadata log and does not vote yet. If this persists, "
              "check its log");
    } else if (is_behind) {
      Add(findings, kUnhealthy, "controller_behind", subject,
          name +
              " is lagging behind the metadata log. If it does not catch up, check its log for a "
              "full or slow disk");
    }
  }
}

// Whether each of the node's replicas could go to an active node that has none of its partition.
bool HasReplacement(const metadata::Image& image, NodeId away) {
  std::vector<NodeId> places;
  for (const auto& [id, node] : image.nodes) {
    if (id != away && node.is_active() && !node.is_draining()) places.push_back(id);
  }
  return std::ranges::all_of(image.partitions, [&](const auto& each) {
    const auto is_free = [&](NodeId id) { return each.second.ReplicaOn(id) == nullptr; };
    return each.second.ReplicaOn(away) == nullptr || std::ranges::any_of(places, is_free);
  });
}

void FindAwayNode(const HealthFacts& facts, const metadata::Node& node, bool has_session,
                  bool is_empty, Findings& findings) {
  const std::string id = std::to_string(node.id.value());
  const std::string subject = "nodes/" + id;
  if (node.state == metadata::NodeState::kStopping && has_session) {
    Add(findings, kUnhealthy, "nodes_down", subject, "node " + id + " is in a controlled shutdown");
  } else if (facts.registering.contains(node.id) || (has_session && IsMetadataStalled(facts))) {
    Add(findings, kUnhealthy, "nodes_down", subject,
        "node " + id + " is running, and cannot serve until the controllers have committed its " +
            "registration. If this persists, follow the findings about the controllers");
  } else if (has_session) {
    Add(findings, kUnhealthy, "nodes_down", subject,
        "node " + id + " is starting and still opening its replicas. If this persists, " +
            "check its log");
  } else if (is_empty && node.duty == metadata::NodeDuty::kDecommissioning) {
    Add(findings, kWarning, "node_gone", subject,
        "node " + id + " is decommissioned, empty and stopped. Remove it with weir node remove " +
            id);
  } else if (PLANTED_BUG("health: an offline node is taken for ended")) {
    Add(findings, kUnhealthy, "nodes_down", subject, "node " + id + " is offline. Start it");
  } else {
    Add(findings, kUnhealthy, "nodes_down", subject,
        "node " + id + " is offline. If its process has ended, start it. Otherwise check its " +
            "log, its machine, and its network path to the controllers. If it is permanently " +
            "lost, " + (HasReplacement(facts.image, node.id) ? "" : "add a node first, and then ") +
            "rebuild its replicas on other nodes with weir node decommission " + id);
  }
}

void FindNodes(const HealthFacts& facts, Findings& findings) {
  if (facts.image.nodes.empty()) {
    Add(findings, kUnhealthy, "no_nodes", "",
        "no storage node has registered yet. If none is running, start one. Otherwise check its "
        "log and its --controllers");
  }
  std::set<NodeId> holding;
  for (const auto& [id, partition] : facts.image.partitions) {
    for (const metadata::Replica& replica : partition.replicas) holding.insert(replica.node);
  }
  for (const auto& [id, node] : facts.image.nodes) {
    const bool has_session = facts.disks.contains(id);
    const bool is_empty = !holding.contains(id);
    const std::string number = std::to_string(id.value());
    if (!has_session || !node.is_active()) {
      FindAwayNode(facts, node, has_session, is_empty, findings);
    } else if (node.is_draining() && is_empty) {
      const bool returns = node.duty == metadata::NodeDuty::kDraining;
      Add(findings, kWarning, "node_drained", "nodes/" + number,
          "node " + number + " is drained and gets no new replicas. " +
              (returns ? "To return it to service, run weir node undrain " + number
                       : "Stop its process, then run weir node remove " + number));
    }
  }
  if (facts.draining.stuck > 0) {
    Add(findings, kWarning, "drain_stuck", "",
        Counted(static_cast<size_t>(facts.draining.stuck), "partition") +
            " cannot be reassigned away from a draining node or a failed disk: " +
            facts.draining.why_stuck);
  }
}

void FindDisk(const metadata::Node& node, const node::v1::Disk& disk, Findings& findings) {
  const std::string id = std::to_string(node.id.value());
  const std::string subject = "nodes/" + id;
  const std::string folder =
      disk.path().empty() ? "a data directory" : "data directory " + Legible(disk.path());
  const std::string room = Megabytes(disk.free_bytes()) + " of " + Megabytes(disk.total_bytes()) +
                           " are free, and " + Megabytes(disk.reserved_bytes()) + " are reserved";
  if (!disk.failure().empty()) {
    Add(findings, kUnhealthy, "disk_failed", subject,
        folder + " of node " + id + " has failed (" + Legible(disk.failure()) +
            "). If the disk is healthy, restart the node. Otherwise replace the disk or remove it "
            "from " +
            "--data");
  } else if (disk.full()) {
    Add(findings, kUnhealthy, "disk_full", subject,
        folder + " of node " + id + " is full: " + room +
            ". Produce requests to it are rejected. " +
            "Shorten retention, or reassign partitions to other nodes");
  } else if (disk.free_bytes() < kLowShare * disk.reserved_bytes()) {
    Add(findings, kWarning, "disk_low", subject,
        folder + " of node " + id + " is almost full: " + room +
            ". Free up space before produce requests are rejected");
  }
}

void FindDisks(const HealthFacts& facts, Findings& findings) {
  for (const auto& [id, disks] : facts.disks) {
    const metadata::Node* node = facts.image.nodes.Find(id);
    if (!node) continue;
    std::vector<DirectoryId> unsaid = node->failed_directories;
    for (const node::v1::Disk& disk : disks) {
      FindDisk(*node, disk, findings);
      if (!disk.failure().empty()) std::erase(unsaid, DirectoryId::FromBytes(disk.directory_id()));
    }
    // The node may not have reported why yet.
    for (const DirectoryId& directory : unsaid) {
      node::v1::Disk failed;
      failed.set_directory_id(directory.ToBytes());
      failed.set_failure("see the node's log");
      FindDisk(*node, failed, findings);
    }
  }
}

void FindOutdatedControllers(const HealthFacts& facts, Findings& findings) {
  const std::string current = Joined(facts.image.voters, ",", &metadata::Voter::endpoint);
  for (const NodeId id : facts.with_outdated_controllers) {
    const std::string number = std::to_string(id.value());
    Add(findings, kWarning, "controllers_outdated", "nodes/" + number,
        "node " + number +
            " would not find the quorum after a restart, because all of its --controllers have "
            "been replaced. Restart it with --controllers=" +
            current);
  }
}

void FindClocks(const HealthFacts& facts, Findings& findings) {
  if (!facts.clocks.differ) return;
  // Without a time that is agreed on, nobody deletes.
  const std::string where = facts.clocks.agreed_ahead_ms ? " on that node" : "";
  for (const auto& [id, ahead_ms] : facts.clocks.nodes_ahead_ms) {
    if (!decide::Clocks::IsOff(ahead_ms)) continue;
    const std::string number = std::to_string(id.value());
    Add(findings, kWarning, "clocks_differ", "nodes/" + number,
        "the clock of node " + number + " is " + facts.clocks.Apart(ahead_ms) +
            ". Synchronize its clock. Time-based retention is paused" + where + " until then");
  }
  if (decide::Clocks::IsOff(facts.clocks.own_ahead_ms)) {
    Add(findings, kWarning, "clocks_differ", "",
        "the active controller's clock is " + facts.clocks.Apart(facts.clocks.own_ahead_ms) +
            ". Synchronize its clock");
  }
}

// Partitions with one complaint: how many, and who the first are.
class Complaint {
 public:
  explicit Complaint(const metadata::Image& image) : image_(image) {}

  void Add(const PartitionId& id) {
    if (++count_ > kNamed) return;
    const metadata::Topic* topic = image_.topics.Find(id.topic);
    names_ += (names_.empty() ? "" : ", ") + (topic ? topic->name : id.topic.ToString()) + "/" +
              std::to_string(id.index.value());
  }
  bool empty() const { return count_ == 0; }
  // "2 partitions (orders/0, orders/1) have".
  std::string ToString() const {
    return Counted(count_, "partition") + " (" + names_ + (count_ > kNamed ? ", ..." : "") + ")" +
           (count_ == 1 ? " has" : " have");
  }

 private:
  static constexpr size_t kNamed = 3;

  const metadata::Image& image_;
  size_t count_ = 0;
  std::string names_;
};

void FindPartitions(const HealthFacts& facts, Findings& findings) {
  Complaint leaderless(facts.image);
  Complaint awaiting(facts.image);
  Complaint refusing(facts.image);
  Complaint lacking(facts.image);
  TopicId topic;
  metadata::ElectionConfig config;
  for (const auto& [id, partition] : facts.image.partitions) {
    if (id.topic != std::exchange(topic, id.topic)) {
      config = metadata::ElectionConfigOf(facts.image, topic);
    }
    const int32_t least = metadata::EffectiveMinInsync(config, partition);
    const bool is_led = partition.leader != kNoNode;
    const bool needs_consent = decide::WaitsForConsent(partition);
    if (needs_consent) awaiting.Add(id);
    if (!is_led && !needs_consent) leaderless.Add(id);
    if (is_led && static_cast<int32_t>(partition.isr.size()) < least) refusing.Add(id);
    if (partition.is_under_replicated()) lacking.Add(id);
  }
  if (!leaderless.empty()) {
    Add(findings, kUnhealthy, "leaderless_partitions", "",
        leaderless.ToString() + " no leader and cannot be read or written. Bring back the " +
            "nodes and disks of the last in-sync replicas. weir partition list says what each "
            "waits for, and how to end a wait for its last leader");
  }
  if (!awaiting.empty()) {
    Add(findings, kUnhealthy, "partitions_awaiting_consent", "",
        awaiting.ToString() +
            " no leader, and no replica is known to have all acknowledged records. " +
            "Run weir partition list for the reason. To accept the possible data loss, run " +
            "weir partition elect --unclean");
  }
  if (!refusing.empty()) {
    Add(findings, kUnhealthy, "partitions_below_min_insync", "",
        refusing.ToString() +
            " fewer in-sync replicas than min.insync.replicas, so produce requests with " +
            "acks=all are rejected. Bring back the replicas that weir partition list shows out of "
            "sync");
  }
  if (!lacking.empty()) {
    Add(findings, kUnhealthy, "under_replicated_partitions", "",
        lacking.ToString() +
            " replicas that are not in sync. If they do not catch up, check that " +
            "their nodes are running and have free disk space");
  }
}

void FindMisplacedLeaders(const HealthFacts& facts, Findings& findings) {
  Complaint outside(facts.image);
  for (const auto& [topic, named] : facts.image.topics) {
    const metadata::LeaderRacks racks(facts.image, topic);
    if (racks.empty()) continue;
    facts.image.ForEachPartition(topic, [&](const PartitionId& id, const auto& partition) {
      if (racks.NodesAmong(facts.image, partition.replicas).empty()) outside.Add(id);
    });
  }
  if (outside.empty()) return;
  Add(findings, kWarning, "no_replica_in_leader_racks", "",
      outside.ToString() +
          " no replica in the racks of weir.leader.racks. Run weir cluster rebalance, or change "
          "the "
          "setting if those racks have no node in service");
}

void FindFeatures(const HealthFacts& facts, Findings& findings) {
  for (const metadata::FeatureRange& ours : facts.features) {
    const int32_t* known = facts.image.features.Find(ours.name);
    const int32_t level = known ? *known : 0;
    const decide::CommonLevels common = decide::CommonLevelsOf(facts.image, ours, facts.others);
    const std::string subject = "features/" + ours.name;
    if (common.max_level > level) {
      Add(findings, kWarning, "feature_behind", subject,
          "feature " + ours.name + " is at level " + std::to_string(level) +
              ", and all processes support " + std::to_string(common.max_level) +
              ". Run weir feature upgrade " + ours.name + " " + std::to_string(common.max_level) +
              " once you are sure that you will not downgrade");
    } else if (!common.behind.empty()) {
      const std::string who = Joined(common.behind, ", ");
      Add(findings, kWarning, "feature_behind", subject,
          "feature " + ours.name + " stays at level " + std::to_string(level) + " because of " +
              Excerpt(who, kWordsMost) +
              ", which may be offline or run an older version. Check with weir version");
    }
  }
}

// The length of the character that `text` begins with; 0: it is no UTF-8.
size_t CharacterAt(std::string_view text) {
  const auto first = static_cast<unsigned char>(text.front());
  if (first < 0x80) return 1;
  const size_t length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < length) return 0;
  uint32_t code = first & (0xFF >> (length + 1));
  for (size_t i = 1; i < length; ++i) {
    const auto next = static_cast<unsigned char>(text[i]);
    if ((next & 0xC0) != 0x80) return 0;
    code = code << 6 | (next & 0x3F);
  }
  const bool is_short = code < (length == 4 ? 0x10000u : length == 3 ? 0x800u : 0x80u);
  return is_short || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000) ? 0 : length;
}

}  // namespace

std::string Legible(const std::string& bytes, size_t bytes_max) {
  std::string legible;
  for (std::string_view rest = bytes; !rest.empty();) {
    const size_t length = CharacterAt(rest);
    const bool prints = length > 1 || (length == 1 && rest.front() >= ' ' && rest.front() != 0x7F);
    legible += prints ? std::string(rest.substr(0, length)) : "?";
    rest.remove_prefix(std::max<size_t>(length, 1));
  }
  return Excerpt(legible, bytes_max);
}

Findings Examine(const HealthFacts& facts, const std::vector<FindProblems>& of_features) {
  Findings found;
  for (auto* find : {FindStalledMetadata,
                     FindControllers,
                     FindNodes,
                     FindHalfFailures,
                     FindDisks,
                     FindClocks,
                     FindPartitions,
                     FindStalledPartitions,
                     FindSharedAddresses,
                     FindUnreachedListeners,
                     FindMisplacedLeaders,
                     FindSlowHandovers,
                     FindDamagedReplicas,
                     FindUnacceptedLosses,
                     FindSuspectedLosses,
                     FindFailedCompactions,
                     FindStuckStableOffsets,
                     FindFeatures,
                     FindMissingTopics,
                     FindSecurityProblems}) {
    find(facts, found);
  }
  for (const FindProblems find : of_features) find(facts, found);
  for (auto* find : {FindOutdatedClients, FindDescriptorShortages, FindOutdatedControllers}) {
    find(facts, found);
  }
  Findings findings;
  for (Finding::Severity severity : {kUnhealthy, kWarning}) {
    for (const Finding& finding : found) {
      if (finding.severity() == severity) findings.push_back(finding);
    }
  }
  if (findings.size() > kFindingsMost) {
    const size_t more = findings.size() - kFindingsMost;
    findings.resize(kFindingsMost);
    Add(findings, kWarning, "more", "",
        Counted(more, "finding") + " not shown. Resolve the ones above first");
  }
  return findings;
}

}  // namespace weir::service
