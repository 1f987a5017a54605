// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/status/tier_series.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "common/metadata/tiering.h"
#include "common/telemetry/partition_label.h"

namespace weir::tier {
namespace {

using telemetry::Detail;
using telemetry::Labels;
using telemetry::Sheet;

void PutStoreUsage(Sheet& sheet, const TopicUsage& usage, const std::string& topic) {
  for (size_t i = 0; i < kStoreOperationNames.size(); ++i) {
    const Labels labels = {{"topic", topic}, {"operation", std::string(kStoreOperationNames[i])}};
    sheet.Counter("weir_remote_requests_total",
                  "Requests to the bucket, without retries: put, get, list, delete. The topic is "
                  "empty for backups, checks and deleted topics.",
                  usage.requests[i], labels);
    sheet.Counter("weir_remote_request_failures_total",
                  "Requests to the bucket that failed, after their retries.", usage.failures[i],
                  labels);
  }
  sheet.Counter("weir_remote_uploaded_bytes_total", "Bytes stored in the bucket.",
                usage.uploaded_bytes, {{"topic", topic}});
  sheet.Counter("weir_remote_downloaded_bytes_total", "Bytes read from the bucket.",
                usage.downloaded_bytes, {{"topic", topic}});
}

void PutCacheLookups(Sheet& sheet, const ReadCounts& reads, const std::string& topic) {
  for (const auto& [result, count] :
       {std::pair("hit", reads.cache_hits), std::pair("miss", reads.cache_misses)}) {
    sheet.Counter("weir_remote_cache_lookups_total",
                  "Lookups of a block of records in the cache of remote reads: hit, miss.", count,
                  {{"topic", topic}, {"result", result}});
  }
}

void PutTierTraffic(Sheet& sheet, const Reading& shard, const metadata::Image& image) {
  PutStoreUsage(sheet, {}, "");
  for (const auto& [id, usage] : shard.usage.topics) {
    const metadata::Topic* topic = image.topics.Find(id);
    if (topic != nullptr || id.is_nil()) PutStoreUsage(sheet, usage, topic ? topic->name : "");
  }
  // A counter that appeared only with its first lookup would have no rate for that lookup.
  auto topics = shard.status.reads;
  for (const auto& [id, upload] : shard.status.uploads) topics.try_emplace(id.topic);
  for (const auto& [id, reads] : topics) {
    if (const auto* topic = image.topics.Find(id)) PutCacheLookups(sheet, reads, topic->name);
  }
  for (size_t i = 0; i < kStoreOperationNames.size(); ++i) {
    sheet.Latency("weir_remote_request_seconds",
                  "How long requests to the bucket took, with their retries.",
                  shard.usage.latencies[i], {{"operation", std::string(kStoreOperationNames[i])}});
  }
  for (const auto& [purpose, bytes] : {std::pair("cache", shard.status.cache_bytes),
                                       std::pair("upload", shard.status.upload_memory_bytes)}) {
    sheet.Gauge("weir_remote_memory_bytes", "Memory that tiered storage uses: cache, upload.",
                bytes, {{"purpose", purpose}});
  }
}

// Of one partition, or of several of a topic.
struct UploadSums {
  int64_t remote_bytes = 0;
  int64_t pending_bytes = 0;
  Duration lag{};
};

void PutUploads(Sheet& sheet, const std::vector<Reading>& shards, const metadata::Image& image,
                Detail detail) {
  std::map<PartitionId, UploadSums> sums;
  for (const Reading& shard : shards) {
    for (const auto& [id, upload] : shard.status.uploads) {
      UploadSums& sum =
          sums[detail == Detail::kPartitions ? id : PartitionId{id.topic, PartitionIndex(0)}];
      if (const auto* remote = image.remote_logs.Find(id)) sum.remote_bytes += remote->bytes;
      sum.pending_bytes += upload.pending_bytes;
      sum.lag = std::max(sum.lag, UploadLag(upload, shard.at));
    }
  }
  for (const auto& [id, sum] : sums) {
    const metadata::Topic* topic = image.topics.Find(id.topic);
    if (topic == nullptr) continue;
    const Labels labels = telemetry::WithPartition({{"topic", topic->name}}, id.index, detail);
    sheet.Gauge("weir_remote_size_bytes",
                "Bytes of batches in the bucket, of the partitions that it leads.",
                sum.remote_bytes, labels);
    sheet.Gauge("weir_remote_upload_lag_bytes",
                "Bytes that are not in the bucket yet, of the partitions that it leads.",
                sum.pending_bytes, labels);
    sheet.Gauge("weir_remote_upload_lag_seconds",
                "How long the oldest record that is not in the bucket has waited for its upload.",
                sum.lag, labels);
  }
}

}  // namespace

void PutTiering(Sheet& sheet, const std::vector<Reading>& shards, const metadata::Image& image,
                Detail detail) {
  bool is_owned = false;
  bool is_unchecked = false;
  std::set<std::string> damaged;
  for (const Reading& shard : shards) {
    const Status& status = shard.status;

    is_owned = is_owned || (status.claim && status.claim->state == ClaimState::kOwned);
    for (const auto& [key, object] : status.damaged) damaged.insert(key);
    is_unchecked = is_unchecked || CannotCheckBucket(shard);
    PutTierTraffic(sheet, shard, image);
    if (!shard.backup_age) continue;
    sheet.Gauge("weir_remote_backup_age_seconds",
                "The age of the newest backup in the bucket, on the node that makes backups.",
                *shard.backup_age);
  }

  PutUploads(sheet, shards, image, detail);
  sheet.Gauge("weir_remote_bucket_owned", "1 if it has verified that its cluster owns the prefix.",
              is_owned);
  if (is_unchecked) {
    sheet.Caveat("weir_remote_damaged_objects", damaged.empty() ? "unknown" : "partial");
  }
  if (!is_unchecked || !damaged.empty()) {
    sheet.Gauge("weir_remote_damaged_objects",
                "Objects that its scrub or its reads have found missing or corrupt.",
                damaged.size());
  }
  sheet.Gauge("weir_remote_loss_window_seconds", "The setting weir.remote.loss.window.ms.",
              metadata::LossWindowOf(image));
}

}  // namespace weir::tier
