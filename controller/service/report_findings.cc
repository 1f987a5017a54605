// SPDX-License-Identifier: Apache-2.0
#include "controller/service/report_findings.h"

#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <string>

#include "common/base/strings.h"
#include "common/consent/plan.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/mirror.h"
#include "common/metadata/topic_name.h"
#include "controller/service/losses/assessment.h"
#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

constexpr size_t kMissingTopicsMax = 20;
constexpr size_t kOutdatedClientsMax = 20;
constexpr size_t kClientsNamedMax = 3;
constexpr size_t kErrorBytesMax = 300;

// Nothing where the node that reported it no longer has a replica of the partition.
template <class Entry>
std::optional<decide::PartitionName> HostedPartition(const metadata::Image& image,
                                                     const HealthReport& report,
                                                     const Entry& entry) {
  const auto topic = TopicId::FromBytes(entry.topic_id());
  if (!topic) return std::nullopt;
  const PartitionIndex index(entry.partition());
  const metadata::Partition* partition = image.partitions.Find({*topic, index});
  if (partition == nullptr || partition->ReplicaOn(NodeId(report.node_id())) == nullptr)
    return std::nullopt;
  return decide::PartitionName{image.topics.Find(*topic)->name, index};
}

void AddHanging(const decide::PartitionName& partition,
                const HealthReport::HangingTransaction& hanging, Findings& findings) {
  std::ostringstream message;
  message << "read_committed consumers of " << partition << " cannot read past offset "
          << hanging.first_offset() << ": a transaction of producer " << hanging.producer_id();
  if (!hanging.transactional_id().empty()) {
    message << " (transactional.id " << QuotedText(hanging.transactional_id()) << ")";
  }
  message << " is open there, and no coordinator will end it. Abort it in this "
          << "partition with weir transaction abort --partition " << partition;
  AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "hanging_transaction", ResourceName(partition),
             message);
}

void AddStuck(const metadata::Image& image, const decide::PartitionName& partition,
              const HealthReport::StuckPartition& stuck, Findings& findings) {
  std::ostringstream message;
  message << "read_committed consumers of " << partition << " cannot read past offset "
          << stuck.last_stable_offset() << ": the last stable offset has not moved for longer than "
          << "transaction.max.timeout.ms. ";
  if (const TopicId topic = *TopicId::FromBytes(stuck.topic_id()); image.IsMirrored(topic)) {
    const std::string& mirror = image.mirrored_topics.Find(topic)->mirror;
    message << "Check with weir mirror describe " << mirror << " that the partition is being "
            << "copied. If it is, end the transaction that is open at the source";
  } else {
    message << "Look for a transaction that cannot complete with weir transaction list, and for "
            << "corrupt batches in the log of the partition's leader";
  }
  AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "last_stable_offset_stuck",
             ResourceName(partition), message);
}

void PutFirstFew(const std::set<std::string>& items, std::ostringstream& message) {
  if (!items.empty()) message << " " << Joined(items | std::views::take(kClientsNamedMax), ", ");
  if (items.size() > kClientsNamedMax) message << " and others";
}

// What the clients with one client.id have sent, and from where.
struct OutdatedRequests {
  std::set<std::string> hosts;
  std::set<std::string> versions;
};

void AddOutdated(const std::string& client_id, const OutdatedRequests& requests,
                 Findings& findings) {
  std::ostringstream message;
  message << "client " << QuotedText(client_id) << " at";
  PutFirstFew(requests.hosts, message);
  message << " is disconnected, because it uses protocol versions that Kafka 4 has removed:";
  PutFirstFew(requests.versions, message);
  message << ". Set the Kafka version in its configuration to 2.1.0 or later, or upgrade its "
          << "client library";
  AddFinding(findings, Finding::SEVERITY_WARNING, "outdated_client", "", message);
}

void AddMissing(const std::string& topic, const std::set<std::string>& clients,
                Findings& findings) {
  std::ostringstream message;
  message << "topic " << topic << " does not exist, and automatic creation is off; it was "
          << "requested by";
  PutFirstFew(clients, message);
  message << ". Create it with weir topic create " << topic
          << ", or let clients create topics with weir config set auto.create.topics.enable=true";
  AddFinding(findings, Finding::SEVERITY_WARNING, "missing_topic", "topics/" + topic, message);
}

void AddUnrecordedLoss(const decide::PartitionName& partition, Offset from, Findings& findings) {
  std::ostringstream message;
  message << partition << " may have lost acknowledged records from offset " << from
          << " on, and gives those offsets out again. Until weir cluster upgrade has raised the "
             "feature levels, such a finding is not stored, and a restart can end it";
  AddFinding(findings, Finding::SEVERITY_WARNING, "records_may_be_lost", ResourceName(partition),
             message);
}

std::string CorruptOffsets(const HealthReport::DamagedReplica& damaged) {
  std::vector<CorruptRange> ranges = {
      {Offset(damaged.start_offset()), Offset(damaged.end_offset())}};
  for (const node::v1::OffsetSpan& span : damaged.later_ranges()) {
    ranges.push_back({Offset(span.start_offset()), Offset(span.end_offset())});
  }
  const int more = damaged.unlisted_range_count();
  if (more == 0) return OffsetsText(ranges);
  return OffsetsText(ranges) + " and in " + consent::Counted(more, "more range");
}

}  // namespace

void FindStuckStableOffsets(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& hanging : report.hanging_transactions()) {
      if (const auto partition = LedPartition(facts.image, report, hanging)) {
        AddHanging(*partition, hanging, findings);
      }
    }
    for (const auto& stuck : report.stuck_partitions()) {
      if (const auto partition = LedPartition(facts.image, report, stuck)) {
        AddStuck(facts.image, *partition, stuck, findings);
      }
    }
  }
}

void FindSlowHandovers(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& slow : report.slow_handovers()) {
      const auto partition = LedPartition(facts.image, report, slow);
      if (!partition) continue;
      std::ostringstream message;
      message << *partition << " takes no writes until its next leader, node " << report.node_id()
              << ", has copied the records that were acknowledged with acks=1. If that takes too "
                 "long, give the partition to a replica that has them with weir partition "
                 "transfer-leader";
      AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "handover_slow", ResourceName(*partition),
                 message);
    }
  }
}

void FindDamagedReplicas(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& damaged : report.damaged_replicas()) {
      const auto partition = HostedPartition(facts.image, report, damaged);
      if (!partition) continue;
      std::ostringstream message;
      message << "node " << report.node_id() << " cannot read " << *partition << " at the offsets "
              << CorruptOffsets(damaged)
              << ", because its copy is corrupt. It repairs that from an intact replica, so bring "
                 "back any node that may have one. If none has, give up these records with weir "
                 "partition accept-loss "
              << *partition;
      AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "damaged_replica", ResourceName(*partition),
                 message);
    }
  }
}

void FindSuspectedLosses(const HealthFacts& facts, Findings& findings) {
  for (const auto& [id, from] : facts.unrecorded_losses) {
    const metadata::Topic* topic = facts.image.topics.Find(id.topic);
    if (topic != nullptr) AddUnrecordedLoss({topic->name, id.index}, from, findings);
  }
  for (const HealthReport& report : facts.reports) {
    for (const auto& loss : report.suspected_losses()) {
      const auto partition = LedPartition(facts.image, report, loss);
      if (!partition) continue;
      if (loss.is_given_up()) {
        AddUnrecordedLoss(*partition, Offset(loss.start_offset()), findings);
        continue;
      }
      std::ostringstream message;
      message << *partition << " is unavailable, because node " << report.node_id()
              << " has crashed and must compare its log with the other replicas' before it leads. "
                 "If their nodes are stopped, start them. If they will not return, set the topic's "
                 "min.insync.replicas to 1, which gives up any records from offset "
              << loss.start_offset() << " on that only they have";
      AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "leader_lacks_records",
                 ResourceName(*partition), message);
    }
  }
}

void FindUnacceptedLosses(const HealthFacts& facts, Findings& findings) {
  // A lost journal can affect thousands, which would crowd out all other findings.
  constexpr int64_t kNamedMax = 20;
  int64_t count = 0;
  for (const auto& [id, record] : facts.image.partitions) {
    if (record.suspected_losses.empty() || ++count > kNamedMax) continue;
    const decide::PartitionName partition{facts.image.topics.Find(id.topic)->name, id.index};
    std::ostringstream message;
    message << partition << " may have lost acknowledged records at the offsets "
            << OffsetsText(record.suspected_losses)
            << ", and gives those offsets out again, so a consumer that had passed them can miss "
               "new records. Produce what is missing again, and then clear this finding with weir "
               "partition accept-loss "
            << partition;
    AddFinding(findings, Finding::SEVERITY_WARNING, "records_may_be_lost", ResourceName(partition),
               message);
  }
  if (count <= kNamedMax) return;
  std::ostringstream message;
  message << consent::Counted(count - kNamedMax, "more partition")
          << " may have lost acknowledged records. List their offsets with weir partition "
             "accept-loss --all --dry-run";
  AddFinding(findings, Finding::SEVERITY_WARNING, "records_may_be_lost", "", message);
}

void FindFailedCompactions(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& failed : report.failed_compactions()) {
      const auto partition = HostedPartition(facts.image, report, failed);
      if (!partition) continue;
      std::ostringstream message;
      message << "node " << report.node_id() << " cannot compact " << *partition
              << ", which grows until a retry succeeds: "
              << Legible(failed.error(), kErrorBytesMax);
      AddFinding(findings, Finding::SEVERITY_WARNING, "compaction_failing",
                 ResourceName(*partition), message);
    }
  }
}

void FindMissingTopics(const HealthFacts& facts, Findings& findings) {
  if (metadata::CreatesTopicsOnFirstUse(facts.image)) return;
  std::map<std::string, std::set<std::string>> clients_by_topic;
  for (const HealthReport& report : facts.reports) {
    for (const auto& missing : report.missing_topics()) {
      const std::string& topic = missing.topic();
      // The name becomes part of a command that somebody may paste into a shell.
      if (!metadata::ValidateTopicName(topic) || facts.image.topic_ids.Contains(topic)) continue;
      clients_by_topic[topic].insert("client " + QuotedText(missing.client_id()) + " at " +
                                     Legible(missing.client_host()));
    }
  }
  for (const auto& [topic, clients] : clients_by_topic | std::views::take(kMissingTopicsMax)) {
    AddMissing(topic, clients, findings);
  }
  if (clients_by_topic.size() <= kMissingTopicsMax) return;
  std::ostringstream message;
  message << "clients have requested more topics that do not exist; only the first "
          << kMissingTopicsMax << " are listed";
  AddFinding(findings, Finding::SEVERITY_WARNING, "missing_topic", "", message);
}

void FindOutdatedClients(const HealthFacts& facts, Findings& findings) {
  std::map<std::string, OutdatedRequests> by_client_id;
  for (const HealthReport& report : facts.reports) {
    for (const auto& client : report.outdated_clients()) {
      OutdatedRequests& requests = by_client_id[client.client_id()];
      requests.hosts.insert(Legible(client.client_host()));
      requests.versions.insert(Legible(client.api()) + " " + std::to_string(client.version()) +
                               " (the oldest is " + std::to_string(client.version_min()) + ")");
    }
  }
  for (const auto& [id, requests] : by_client_id | std::views::take(kOutdatedClientsMax)) {
    AddOutdated(id, requests, findings);
  }
  if (by_client_id.size() <= kOutdatedClientsMax) return;
  std::ostringstream message;
  message << "more clients use protocol versions that Kafka 4 has removed; only the first "
          << kOutdatedClientsMax << " are listed";
  AddFinding(findings, Finding::SEVERITY_WARNING, "outdated_client", "", message);
}

void FindDescriptorShortages(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    if (!report.has_descriptor_shortage()) continue;
    const std::string node = std::to_string(report.node_id());
    std::ostringstream message;
    message << "node " << node << " may open " << report.descriptor_shortage().limit()
            << " files, which is too few for its threads, data directories and peers. It accepts "
            << "few clients, and writes may fail. Raise ulimit -Hn or LimitNOFILE to "
            << report.descriptor_shortage().limit_advised() << " or more, and restart it";
    AddFinding(findings, Finding::SEVERITY_WARNING, "open_files_low", "nodes/" + node, message);
  }
}

}  // namespace weir::service
