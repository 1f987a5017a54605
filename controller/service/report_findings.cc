// SPDX-License-Identifier: Apache-2.0
#include "controller/service/report_findings.h"

#include <iomanip>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>

#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

constexpr size_t kMissingTopicsMax = 20;
constexpr size_t kOutdatedClientsMax = 20;
constexpr size_t kClientsNamedMax = 3;
// A mirror's problem names the source's error, and its next step has whole commands.
constexpr size_t kMirrorWordsMax = 1000;

void Add(Findings& findings, Finding::Severity severity, const char* reason,
         const std::string& subject, const std::ostringstream& message) {
  Finding& finding = findings.emplace_back();
  finding.set_severity(severity);
  finding.set_reason(reason);
  finding.set_subject(subject);
  finding.set_message(message.str());
}

// For text that a client chose: it can neither end its quotes nor control a terminal.
std::string Quoted(const std::string& text) {
  std::ostringstream out;
  out << std::quoted(Legible(text));
  return out.str();
}

std::string ResourceName(const decide::PartitionName& partition) {
  return "topics/" + partition.topic + "/partitions/" + std::to_string(partition.index.value());
}

// Nothing where the partition is gone, or has another leader than the node that reported it.
template <class Entry>
std::optional<decide::PartitionName> LedPartition(const metadata::Image& image,
                                                  const HealthReport& report, const Entry& entry) {
  const auto topic = TopicId::FromBytes(entry.topic_id());
  if (!topic) return std::nullopt;
  const PartitionIndex index(entry.partition());
  const metadata::Partition* partition = image.partitions.Find({*topic, index});
  if (partition == nullptr || partition->leader != NodeId(report.node_id())) return std::nullopt;
  return decide::PartitionName{image.topics.Find(*topic)->name, index};
}

void AddHanging(const decide::PartitionName& partition,
                const HealthReport::HangingTransaction& hanging, Findings& findings) {
  std::ostringstream message;
  message << "read_committed consumers of " << partition << " cannot read past offset "
          << hanging.first_offset() << ": a transaction of producer " << hanging.producer_id();
  if (!hanging.transactional_id().empty()) {
    message << " (transactional.id " << Quoted(hanging.transactional_id()) << ")";
  }
  message << " is open there, and no coordinator will end it. Abort it in this "
          << "partition with weir transaction abort --partition " << partition;
  Add(findings, Finding::SEVERITY_UNHEALTHY, "hanging_transaction", ResourceName(partition),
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
  Add(findings, Finding::SEVERITY_UNHEALTHY, "last_stable_offset_stuck", ResourceName(partition),
      message);
}

void AddStuckRoute(const HealthReport::StuckRoute& stuck, Findings& findings) {
  std::ostringstream message;
  message << "route " << stuck.route() << " is stuck";
  if (stuck.partition() >= 0) {
    message << " in partition " << stuck.partition() << " of its source";
    if (stuck.partition_count() > 1)
      message << ", and in " << stuck.partition_count() - 1 << " more";
  }
  message << ": " << Legible(stuck.reason()) << ". " << Legible(stuck.next_step());
  Add(findings, Finding::SEVERITY_WARNING, "route_stuck", "routes/" + stuck.route(), message);
}

void AddStalledQueue(const decide::PartitionName& partition, int32_t node_id,
                     const node::v1::StalledQueue& stall, Findings& findings) {
  using node::v1::StalledQueue;
  const bool holds_dead_letters = stall.cause() == StalledQueue::CAUSE_DEAD_LETTERS;
  std::ostringstream message;
  message << "queue " << Quoted(stall.group_id());
  if (holds_dead_letters) {
    message << " keeps " << stall.waiting_count() << " records of " << partition
            << " until their dead letters can be written, or the topic's retention deletes them: "
            << Legible(stall.error());
  } else {
    message << " reads no further in " << partition << ", where " << stall.waiting_count()
            << " records wait for a delay, a retry or their key. ";
    if (stall.cause() == StalledQueue::CAUSE_MEMORY) {
      message << "Raise --queue_memory_mib of node " << node_id;
    } else {
      message << "Raise the group's weir.share.partition.max.waiting.records";
    }
    message << ", or find out with weir queue describe what they wait for";
  }
  Add(findings, Finding::SEVERITY_WARNING,
      holds_dead_letters ? "dead_letters_held" : "queue_stalled", ResourceName(partition), message);
}

void AddMirrorProblem(const node::v1::MirrorReport& problem, Findings& findings) {
  const int32_t count = problem.partition_count();
  const bool is_written = problem.cause() == admin::v1::MirrorProblem::CAUSE_SOURCE_WRITTEN;
  const bool is_stuck = count > 0 && !is_written;
  std::ostringstream message;
  message << "mirror " << problem.mirror();
  if (is_stuck) message << " is stuck in " << count << (count == 1 ? " partition" : " partitions");
  message << ": " << Legible(problem.message(), kMirrorWordsMax);
  if (!problem.next_step().empty()) {
    message << ". Next step: " << Legible(problem.next_step(), kMirrorWordsMax);
  }
  const std::string subject = "mirrors/" + problem.mirror();
  if (is_stuck) return Add(findings, Finding::SEVERITY_UNHEALTHY, "mirror_stuck", subject, message);
  Add(findings, Finding::SEVERITY_WARNING,
      is_written ? "mirror_source_written" : "mirror_not_copied", subject, message);
}

void PutFirstFew(const std::set<std::string>& items, std::ostringstream& message) {
  const char* separator = " ";
  for (const std::string& item : items | std::views::take(kClientsNamedMax)) {
    message << std::exchange(separator, ", ") << item;
  }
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
  message << "client " << Quoted(client_id) << " at";
  PutFirstFew(requests.hosts, message);
  message << " is disconnected, because it uses protocol versions that Kafka 4 has removed:";
  PutFirstFew(requests.versions, message);
  message << ". Set the Kafka version in its configuration to 2.1.0 or later, or upgrade its "
          << "client library";
  Add(findings, Finding::SEVERITY_WARNING, "outdated_client", "", message);
}

void AddMissing(const std::string& topic, const std::set<std::string>& clients,
                Findings& findings) {
  std::ostringstream message;
  message << "topic " << topic << " does not exist, and automatic creation is off; it was "
          << "requested by";
  PutFirstFew(clients, message);
  message << ". Create it with weir topic create " << topic
          << ", or let clients create topics with weir config set auto.create.topics.enable=true";
  Add(findings, Finding::SEVERITY_WARNING, "missing_topic", "topics/" + topic, message);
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
      Add(findings, Finding::SEVERITY_UNHEALTHY, "handover_slow", ResourceName(*partition),
          message);
    }
  }
}

void FindStuckRoutes(const HealthFacts& facts, Findings& findings) {
  std::map<std::string, HealthReport::StuckRoute> by_route;
  for (const HealthReport& report : facts.reports) {
    for (const auto& stuck : report.stuck_routes()) {
      const metadata::Route* route = facts.image.routes.Find(stuck.route());
      if (route == nullptr || route->is_paused) continue;
      if (route->created_in != LogIndex(stuck.route_created_in())) continue;
      const auto [known, is_first] = by_route.try_emplace(route->name, stuck);
      if (is_first) continue;
      const int32_t count = known->second.partition_count() + stuck.partition_count();
      if (stuck.partition() < known->second.partition()) known->second = stuck;
      known->second.set_partition_count(count);
    }
  }
  for (const auto& [name, stuck] : by_route) AddStuckRoute(stuck, findings);
}

void FindStalledQueues(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& stall : report.stalled_queues()) {
      if (const auto partition = LedPartition(facts.image, report, stall)) {
        AddStalledQueue(*partition, report.node_id(), stall, findings);
      }
    }
  }
}

void FindSchemaRegistryProblems(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    const node::v1::SchemaRegistryReport& registry = report.schema_registry();
    const std::string node = std::to_string(report.node_id());
    if (!registry.read_failure().empty()) {
      std::ostringstream message;
      message << "node " << node << " cannot read " << metadata::kSchemasTopic
              << ", so it serves only the schemas that it has: "
              << Legible(registry.read_failure());
      Add(findings, Finding::SEVERITY_UNHEALTHY, "schema_registry_unavailable", "nodes/" + node,
          message);
    }
    for (const auto& [topic, gap] :
         std::map(registry.validation_gaps().begin(), registry.validation_gaps().end())) {
      std::ostringstream message;
      message << Legible(gap)
              << ". weir schema register --dry-run tells why. Register a corrected version and "
                 "delete this one, or set weir.schema.validation.scope=id";
      Add(findings, Finding::SEVERITY_WARNING, "schema_validation_incomplete", "topics/" + topic,
          message);
    }
    if (registry.bytes() > 0) {
      std::ostringstream message;
      message << "schemas take " << (registry.bytes() >> 10) << " of the "
              << (registry.bytes_max() >> 10) << " KiB that node " << node
              << " has for them, and new ones are rejected beyond that. Raise "
              << "--schema_registry_memory_mib on every node, or delete schemas permanently";
      Add(findings, Finding::SEVERITY_WARNING, "schema_registry_full", "nodes/" + node, message);
    }
  }
}

void FindMirrorProblems(const HealthFacts& facts, Findings& findings) {
  // By mirror and cause, and by whether it holds up records.
  std::map<std::tuple<std::string, int32_t, bool>, node::v1::MirrorReport> problems;
  for (const HealthReport& report : facts.reports) {
    for (const auto& problem : report.mirrors()) {
      const metadata::Mirror* mirror = facts.image.mirrors.Find(problem.mirror());
      if (mirror == nullptr || mirror->created_in != LogIndex(problem.mirror_created_in())) {
        continue;
      }
      const int32_t count = problem.partition_count();
      const auto [known, is_first] =
          problems.try_emplace({mirror->name, problem.cause(), count > 0}, problem);
      if (!is_first) known->second.set_partition_count(known->second.partition_count() + count);
    }
  }
  for (const auto& [key, problem] : problems) AddMirrorProblem(problem, findings);
}

void FindMissingTopics(const HealthFacts& facts, Findings& findings) {
  if (metadata::CreatesTopicsOnFirstUse(facts.image)) return;
  std::map<std::string, std::set<std::string>> clients_by_topic;
  for (const HealthReport& report : facts.reports) {
    for (const auto& missing : report.missing_topics()) {
      const std::string& topic = missing.topic();
      // The name becomes part of a command that somebody may paste into a shell.
      if (!metadata::ValidateTopicName(topic) || facts.image.topic_ids.Contains(topic)) continue;
      clients_by_topic[topic].insert("client " + Quoted(missing.client_id()) + " at " +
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
  Add(findings, Finding::SEVERITY_WARNING, "missing_topic", "", message);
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
  Add(findings, Finding::SEVERITY_WARNING, "outdated_client", "", message);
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
    Add(findings, Finding::SEVERITY_WARNING, "open_files_low", "nodes/" + node, message);
  }
}

}  // namespace weir::service
