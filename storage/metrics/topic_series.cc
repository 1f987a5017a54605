// SPDX-License-Identifier: Apache-2.0
#include <optional>

#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

void PutTraffic(Sheet& sheet, const traffic::Traffic::OfPartition& counted, const Labels& labels) {
  sheet.Counter("weir_produced_records_total",
                "Records that it has acknowledged to producers, each once.",
                counted.produced.records(), labels);
  sheet.Counter("weir_produced_bytes_total", "Bytes of produced batches, as producers sent them.",
                counted.produced.bytes(), labels);
  sheet.Counter("weir_fetched_records_total",
                "Offsets that it has served to consumers; followers do not count.",
                counted.fetched.records(), labels);
  sheet.Counter("weir_fetched_bytes_total", "Bytes of batches served to consumers.",
                counted.fetched.bytes(), labels);
  sheet.Counter("weir_repeated_records_total",
                "Duplicate records from producer retries, which were not appended again.",
                counted.repeated, labels);
}

void PutLed(Sheet& sheet, const ReplicaReading& replica, const Labels& labels) {
  sheet.Gauge("kafka_topic_partition_current_offset",
              "High watermarks of the partitions that it leads.", replica.high_watermark.value(),
              labels);
  sheet.Gauge("kafka_topic_partition_oldest_offset",
              "Log start offsets of the partitions that it leads.", replica.start.value(), labels);
  sheet.Gauge("weir_unstable_records",
              "Offsets between the last stable offset and the high watermark.",
              replica.high_watermark.value() - replica.stable_end.value(), labels);
}

}  // namespace

void PutTopics(Sheet& sheet, const NodeReading& node, Detail detail) {
  auto labels_of = [&](const PartitionId& id) -> std::optional<Labels> {
    const metadata::Topic* topic = node.standing.image.topics.Find(id.topic);
    if (topic == nullptr) return std::nullopt;
    return WithPartition({{"topic", topic->name}}, id.index, detail);
  };
  for (const ShardReading& shard : node.shards) {
    for (const auto& [id, counted] : shard.traffic.partitions) {
      if (const auto labels = labels_of(id)) PutTraffic(sheet, counted, *labels);
    }
    for (const ReplicaReading& replica : shard.replicas) {
      const auto labels = labels_of(replica.id);
      if (!labels) continue;
      // A follower's counters stand at 0, so that a rate has all that it is sent when it takes
      // over.
      PutTraffic(sheet, {}, *labels);
      sheet.Gauge("weir_log_size_bytes",
                  "The size of this node's replicas, both leaders and followers.", replica.bytes,
                  *labels);
      if (replica.leads) PutLed(sheet, replica, *labels);
    }
  }
}

}  // namespace weir::metrics
