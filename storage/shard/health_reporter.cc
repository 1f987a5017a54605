// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/health_reporter.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "common/edge/methods.h"
#include "storage/partition/proto_ids.h"
#include "storage/shard/failed_compactions.h"

namespace weir::storage {
namespace {

using node::v1::HealthReport;

constexpr Duration kTickInterval = std::chrono::seconds(1);
// A third of the time for which the controller keeps a report.
constexpr Duration kRepeatInterval = std::chrono::seconds(10);
// Of each kind. The others are reported when these are dealt with.
constexpr size_t kPartitionsMax = 20;
// Each can have 2 KiB of text, and the controller refuses a report above 64 KiB.
constexpr int kMirrorReportsMax = 16;

void AddStableOffsets(const coordinator::StableOffsetMonitor& monitor, HealthReport& report) {
  const auto hanging = monitor.Hanging();
  for (const auto& [open, transactional_id] : hanging | std::views::take(kPartitionsMax)) {
    HealthReport::HangingTransaction* out = report.add_hanging_transactions();
    partition::PutId(open.partition, out);
    out->set_producer_id(open.producer.id.value());
    out->set_first_offset(open.first.value());
    out->set_transactional_id(transactional_id);
  }
  std::map<PartitionId, Offset> unexplained = monitor.Stuck();
  for (const auto& each : hanging) unexplained.erase(each.open.partition);
  for (const auto& [id, offset] : unexplained | std::views::take(kPartitionsMax)) {
    HealthReport::StuckPartition* out = report.add_stuck_partitions();
    partition::PutId(id, out);
    out->set_last_stable_offset(offset.value());
  }
}

void AddDamagedReplicas(const HealthReporter::Sources& sources, HealthReport& report) {
  constexpr size_t kRangesMax = 10;
  for (const PartitionId& id : sources.healer.Unrepaired(kPartitionsMax)) {
    const std::vector<log::Damage>& damages = sources.partitions.Find(id)->log()->damages();
    HealthReport::DamagedReplica* out = report.add_damaged_replicas();
    partition::PutId(id, out);
    out->set_start_offset(damages.front().from.value());
    out->set_end_offset(damages.front().to.value());
    for (const log::Damage& damage : damages | std::views::take(kRangesMax) | std::views::drop(1)) {
      node::v1::OffsetSpan* span = out->add_later_ranges();
      span->set_start_offset(damage.from.value());
      span->set_end_offset(damage.to.value());
    }
    out->set_unlisted_range_count(static_cast<int32_t>(damages.size()) - 1 -
                                  out->later_ranges_size());
  }
}

void AddSuspectedLosses(const HealthReporter::Sources& sources, HealthReport& report) {
  for (const auto& [id, end] : sources.partitions.SuspectedLosses()) {
    HealthReport::SuspectedLoss* out = report.add_suspected_losses();
    partition::PutId(id, out);
    out->set_start_offset(end.value());
    if (std::cmp_equal(report.suspected_losses_size(), kPartitionsMax)) break;
  }
}

std::optional<StallDetector::Position> BusyLeaderPosition(const HealthReporter::Sources& sources,
                                                          const PartitionId& id) {
  const partition::Partition* replica = sources.partitions.Find(id);
  if (replica == nullptr) return std::nullopt;
  const bool serves = replica->leads() && replica->is_open();
  if (serves && replica->high_watermark() >= replica->log()->end()) return std::nullopt;
  const metadata::Partition* record = sources.catalog.image().partitions.Find(id);
  if (record == nullptr || record->leader != sources.node) return std::nullopt;
  if (serves) return StallDetector::Position{record->leader_epoch, replica->high_watermark()};
  return StallDetector::Position{record->leader_epoch, std::nullopt};
}

// The next replicas after `last`, which then names the last of them, or nothing at the end.
std::vector<PartitionId> SampleReplicas(const broker::Partitions& partitions,
                                        std::optional<PartitionId>& last) {
  const auto& replicas = partitions.kept().here();
  std::vector<PartitionId> sample;
  auto next = last ? replicas.upper_bound(*last) : replicas.begin();
  for (; next != replicas.end() && sample.size() < StallDetector::kWatchedMax; ++next) {
    sample.push_back(next->first);
  }
  last = next == replicas.end() ? std::nullopt : std::optional(sample.back());
  return sample;
}

// A slow handover or a suspected loss says more precisely why a leader does not serve.
bool ExplainsStall(const HealthReport& report, const PartitionId& id) {
  const auto is_same = [&](const auto& entry) { return partition::IdOf(entry) == id; };
  return std::ranges::any_of(report.slow_handovers(), is_same) ||
         std::ranges::any_of(report.suspected_losses(), is_same);
}

void AddOutdatedClients(kafka::OutdatedClients& clients, Instant now, HealthReport& report) {
  for (const auto& request : clients.Current(now)) {
    const kafka::Api& api = *kafka::ApiWithKey(request.api_key);
    HealthReport::OutdatedClient* out = report.add_outdated_clients();
    out->set_client_id(request.client_id);
    out->set_client_host(request.client_host);
    out->set_api(api.name);
    out->set_version(request.version);
    out->set_version_min(api.served().first);
  }
}

}  // namespace

HealthReporter::HealthReporter(host::Host host, Sources sources, AskControllers ask)
    : host_(host),
      sources_(sources),
      ask_(std::move(ask)),
      timer_(host.strand, [this] { Tick(); }) {
  TickLater();
}

void HealthReporter::SessionRenewed() {
  repeat_at_ = host_.clock.Now();
  timer_.Set(repeat_at_);
}

void HealthReporter::SetUnreached(const std::string& listener,
                                  std::optional<UnreachedListener> unreached) {
  unreached_listeners_.erase(listener);
  if (unreached) unreached_listeners_.emplace(listener, *std::move(unreached));
}

void HealthReporter::AddStalledPartitions(HealthReport& report) {
  const auto stalled = stalls_.Review(
      SampleReplicas(sources_.partitions, last_sampled_),
      [this](const PartitionId& id) { return BusyLeaderPosition(sources_, id); },
      host_.clock.Now());
  for (const auto& [id, position] : stalled) {
    if (std::cmp_equal(report.stalled_partitions_size(), kPartitionsMax)) break;
    if (ExplainsStall(report, id)) continue;
    HealthReport::StalledPartition* out = report.add_stalled_partitions();
    partition::PutId(id, out);
    out->set_leader_epoch(position.epoch.value());
    out->set_is_serving(position.high_watermark.has_value());
    for (const NodeId node : sources_.partitions.Find(id)->AwaitedReplicas()) {
      out->add_awaited_nodes(node.value());
    }
  }
}

void HealthReporter::TickLater() { timer_.Set(host_.clock.Now() + kTickInterval); }

void HealthReporter::Tick() {
  HealthReport report = Collect();
  std::string entries = report.SerializeAsString();
  const Instant now = host_.clock.Now();
  if (entries == sent_ && (entries.empty() || now < repeat_at_)) return TickLater();
  sent_ = std::move(entries);
  repeat_at_ = now + kRepeatInterval;
  report.set_node_id(sources_.node.value());
  report.set_shard(static_cast<uint32_t>(sources_.shard));
  // A lost withdrawal is not repeated, because the report expires.
  ask_(node::v1::HealthReports::kReport, Join(edge::Encode(report)),
       lifetime_.Bind([this](const host::CallStatus& status, const Pieces&) {
         if (!status.ok()) repeat_at_ = host_.clock.Now();
         TickLater();
       }));
}

HealthReport HealthReporter::Collect() {
  HealthReport report;
  AddStableOffsets(sources_.stable_offsets, report);
  for (const PartitionId& id : sources_.partitions.SlowHandovers()) {
    const metadata::Partition* record = sources_.catalog.image().partitions.Find(id);
    if (record == nullptr || record->leader != sources_.node) continue;
    partition::PutId(id, report.add_slow_handovers());
    if (std::cmp_equal(report.slow_handovers_size(), kPartitionsMax)) break;
  }
  AddDamagedReplicas(sources_, report);
  AddSuspectedLosses(sources_, report);
  AddStalledPartitions(report);
  for (const auto& directory : sources_.directories.all()) {
    AddFailedCompactions(directory->cleaner().failures(), report);
  }
  sources_.features.Review(report);
  while (report.mirrors_size() > kMirrorReportsMax) report.mutable_mirrors()->RemoveLast();
  auto exists = [this](const std::string& topic) {
    return sources_.catalog.image().topic_ids.Contains(topic);
  };
  for (const auto& request : sources_.missing_topics.Current(host_.clock.Now(), exists)) {
    HealthReport::MissingTopic* out = report.add_missing_topics();
    out->set_topic(request.topic);
    out->set_client_id(request.client_id);
    out->set_client_host(request.client_host);
  }
  if (sources_.clients) AddOutdatedClients(sources_.clients->outdated(), host_.clock.Now(), report);
  if (descriptor_shortage_) *report.mutable_descriptor_shortage() = *descriptor_shortage_;
  for (const auto& [name, unreached] : unreached_listeners_) {
    *report.add_unreached_listeners() = unreached;
  }
  return report;
}

}  // namespace weir::storage
