// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "common/api/caveats.h"
#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

void PutLatencies(Sheet& sheet, const traffic::Traffic& traffic) {
  using traffic::Latencies;
  sheet.Latency("weir_produce_seconds",
                "From a produce request's arrival until its acknowledgement goes to the network.",
                traffic.produce.whole);
  sheet.Latency("weir_fetch_seconds",
                "From when there are records for a fetch until they go to the network.",
                traffic.fetch.whole);
  for (const auto& [name, stage] : {std::pair("queue", &Latencies::queue),
                                    {"disk", &Latencies::disk},
                                    {"replication", &Latencies::replication},
                                    {"answer", &Latencies::answer}}) {
    sheet.Latency("weir_produce_stage_seconds",
                  "Parts of weir_produce_seconds: queue, disk, replication, answer.",
                  traffic.produce.*stage, {{"stage", name}});
    if (stage == &Latencies::replication) continue;
    sheet.Latency("weir_fetch_stage_seconds", "Parts of weir_fetch_seconds: queue, disk, answer.",
                  traffic.fetch.*stage, {{"stage", name}});
  }
}

// Those that somebody alerts on are there from the start: no rate shows a series' first value.
std::map<ErrorCode, int64_t> WithUsual(std::map<ErrorCode, int64_t> refusals,
                                       std::initializer_list<ErrorCode> usual) {
  for (ErrorCode code : usual) refusals.try_emplace(code, 0);
  return refusals;
}

void PutRefusals(Sheet& sheet, const traffic::Traffic& traffic) {
  using enum ErrorCode;
  for (const auto& [code, count] : WithUsual(
           traffic.refused_appends, {kKafkaStorageError, kNotEnoughReplicas, kRequestTimedOut})) {
    sheet.Counter("weir_produce_errors_total", "Rejected batches, by Kafka error name.", count,
                  {{"error", std::string(NameOf(code))}});
  }
  for (const auto& [code, count] :
       WithUsual(traffic.refused_fetches, {kKafkaStorageError, kOffsetOutOfRange})) {
    sheet.Counter("weir_fetch_errors_total", "Rejected partition reads, by Kafka error name.",
                  count, {{"error", std::string(NameOf(code))}});
  }
}

void PutFolder(Sheet& sheet, const FolderReading& folder) {
  const Labels labels = {{"folder", folder.path}};
  sheet.Gauge("weir_disk_failed",
              "1 if the data directory has failed; it stays offline until the node restarts.",
              !folder.works, labels);
  if (!folder.works || folder.room.total == 0) {
    sheet.Caveat("weir_disk_free_bytes", api::kUnknown, labels);
    return;
  }
  sheet.Gauge("weir_disk_size_bytes", "The size of the data directory's file system.",
              folder.room.total, labels);
  sheet.Gauge("weir_disk_free_bytes", "Free space on the data directory's file system.",
              folder.room.free, labels);
  sheet.Gauge("weir_disk_reserved_bytes",
              "Reserved space: produce requests are rejected while less is free.", folder.room.kept,
              labels);
  sheet.Gauge("weir_disk_full", "1 while produce requests are rejected for lack of disk space.",
              folder.room.is_full, labels);
  sheet.Latency("weir_journal_sync_seconds", "The latency of a synced journal write.",
                folder.journal.writes, labels);
  sheet.Counter("weir_journal_written_bytes_total", "Written to the journal.",
                folder.journal.written_bytes, labels);
  sheet.Gauge("weir_journal_used_bytes", "Journal space that cannot be reused yet.",
              folder.journal.held_bytes, labels);
  sheet.Gauge("weir_journal_size_bytes", "The journal's capacity; producers wait while it is full.",
              folder.journal.bytes_max, labels);
}

void PutMemory(Sheet& sheet, const NodeReading& node) {
  for (const auto& [name, room] :
       {std::pair("append", &Rooms::append), {"read", &Rooms::read}, {"kafka", &Rooms::kafka}}) {
    sheet.Gauge("weir_memory_budget_bytes",
                "The memory budget for append, read or kafka; clients wait while it is used up.",
                node.standing.rooms.*room, {{"budget", name}});
    for (const ShardReading& shard : node.shards) {
      sheet.Gauge("weir_memory_used_bytes", "Memory in use, by budget.", shard.taken.*room,
                  {{"budget", name}});
    }
  }
}

void PutStanding(Sheet& sheet, const Standing& standing) {
  const Tally& tally = standing.tally;
  sheet.Gauge("weir_metadata_index",
              "The last entry of the cluster's metadata that it has applied.",
              standing.image.index.value());
  sheet.Gauge("weir_session_open", "1 while it has a session with the active controller.",
              standing.has_session);
  sheet.Counter("weir_sessions_total", "Sessions that it has opened with a controller.",
                standing.sessions);
  sheet.Gauge("weir_kafka_connections", "Open connections of Kafka's clients.",
              standing.connections);
  sheet.Counter("weir_kafka_connections_refused_total",
                "Connections rejected by a connection limit.", standing.turned_away);
  sheet.Counter("weir_leader_changes_total",
                "Times that this node became the leader of a partition.", tally.leaderships);
  sheet.Counter("weir_isr_shrinks_total",
                "Replicas that have left the ISR of a partition that it leads.", tally.isr_shrinks);
  sheet.Counter("weir_isr_expands_total",
                "Replicas that have joined the ISR of a partition that it leads.",
                tally.isr_expands);
  if (tally.clock_ahead_ms) {
    sheet.Gauge("weir_clock_offset_seconds",
                "How far this node's clock is ahead of the majority of clocks; absent while no "
                "majority agrees.",
                std::chrono::milliseconds(*tally.clock_ahead_ms));
  }
  for (const std::string& path : standing.unusable) PutFolder(sheet, {.path = path});
}

const char* LabelOf(security::QuotaType type) {
  switch (type) {
    case security::QuotaType::kProduce:
      return "produce";
    case security::QuotaType::kFetch:
      return "fetch";
    case security::QuotaType::kRequestTime:
      return "request";
    case security::QuotaType::kMutation:
      return "mutation";
    case security::QuotaType::kConnectionRate:
      return "connection";
  }
  return "";
}

void PutThrottling(Sheet& sheet, const access::ThrottleCounts& counts) {
  for (const auto& [type, count] : counts) {
    sheet.Counter("weir_quota_throttled_total",
                  "Requests and connections that a client quota has delayed or refused.",
                  count.requests, {{"quota", LabelOf(type)}});
    sheet.Counter("weir_quota_throttled_seconds_total",
                  "The delays, by quota: produce, fetch, request, mutation or connection.",
                  count.time, {{"quota", LabelOf(type)}});
  }
}

}  // namespace

void PutNode(Sheet& sheet, const NodeReading& node) {
  PutStanding(sheet, node.standing);
  PutMemory(sheet, node);
  for (const ShardReading& shard : node.shards) {
    PutLatencies(sheet, shard.traffic);
    PutRefusals(sheet, shard.traffic);
    PutThrottling(sheet, shard.throttled);
    for (const FolderReading& folder : shard.folders) PutFolder(sheet, folder);
    for (const compaction::Cleaner::Totals& cleaning : shard.cleaning) {
      sheet.Counter("weir_compactions_total", "Runs of compaction.", cleaning.runs);
      sheet.Counter("weir_compaction_failures_total", "Runs of compaction that failed.",
                    cleaning.failed);
    }
    for (const auto& [api, count] : shard.requests) {
      sheet.Counter("weir_kafka_requests_total",
                    "Requests of Kafka's clients: Produce, Fetch and so on.", count,
                    {{"api", api}});
    }
    sheet.Gauge("weir_replicas", "Replicas whose logs are open here.", shard.replicas.size());
    sheet.Gauge("weir_leaders", "Partitions that it leads.",
                std::ranges::count_if(shard.replicas, &ReplicaReading::leads));
    sheet.Gauge("weir_damaged_replicas", "Replicas with corruption that is not yet repaired.",
                std::ranges::count_if(shard.replicas, &ReplicaReading::is_damaged));
    sheet.Counter("weir_scrubbed_bytes_total", "Bytes read by background checksum verification.",
                  shard.scrubbed_bytes);
    sheet.Counter("weir_mended_bytes_total",
                  "Bytes copied from other replicas to repair corruption.", shard.mended_bytes);
  }
}

}  // namespace weir::metrics
