// SPDX-License-Identifier: Apache-2.0
#include <cstdint>
#include <utility>

#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

// Of one partition, or of several of a topic.
struct TrafficSums {
  traffic::Traffic::Total produced;
  traffic::Traffic::Total fetched;
  int64_t repeated = 0;

  void Add(const std::pair<const PartitionId, traffic::Traffic::OfPartition>& partition) {
    const auto& counted = partition.second;
    produced.Add(counted.produced.records(), static_cast<size_t>(counted.produced.bytes()));
    fetched.Add(counted.fetched.records(), static_cast<size_t>(counted.fetched.bytes()));
    repeated += counted.repeated;
  }
};

// Sums of offsets could overflow an integer.
struct ReplicaSums {
  uint64_t bytes = 0;
  bool leads = false;
  double high_watermarks = 0;
  double starts = 0;
  double unstable = 0;

  void Add(const ReplicaReading& replica) {
    bytes += replica.bytes;
    if (!replica.leads) return;
    leads = true;
    high_watermarks += static_cast<double>(replica.high_watermark.value());
    starts += static_cast<double>(replica.start.value());
    unstable += static_cast<double>(replica.high_watermark.value() - replica.stable_end.value());
  }
};

void PutSums(Sheet& sheet, const TrafficSums& sums, const Labels& labels) {
  sheet.Counter("weir_produced_records_total",
                "Records that it has acknowledged to producers, each once.", sums.produced.records,
                labels);
  sheet.Counter("weir_produced_bytes_total", "Bytes of produced batches, as producers sent them.",
                sums.produced.bytes, labels);
  sheet.Counter("weir_fetched_records_total",
                "Offsets that it has served to consumers; followers do not count.",
                sums.fetched.records, labels);
  sheet.Counter("weir_fetched_bytes_total", "Bytes of batches served to consumers.",
                sums.fetched.bytes, labels);
  sheet.Counter("weir_repeated_records_total",
                "Duplicate records from producer retries, which were not appended again.",
                sums.repeated, labels);
}

void PutSums(Sheet& sheet, const ReplicaSums& sums, const Labels& labels) {
  // A follower's counters stand at 0, so that a rate has all that it is sent when it takes over.
  PutSums(sheet, TrafficSums(), labels);
  sheet.Gauge("weir_log_size_bytes",
              "The size of this node's replicas, both leaders and followers.", sums.bytes, labels);
  if (!sums.leads) return;
  sheet.Gauge("kafka_topic_partition_current_offset",
              "High watermarks of the partitions that it leads.", sums.high_watermarks, labels);
  sheet.Gauge("kafka_topic_partition_oldest_offset",
              "Log start offsets of the partitions that it leads.", sums.starts, labels);
  sheet.Gauge("weir_unstable_records",
              "Offsets between the last stable offset and the high watermark.", sums.unstable,
              labels);
}

void PutRackFlows(Sheet& sheet, const traffic::RackFlows& flows, const metadata::Image& image) {
  constexpr const char* kCauses[] = {"replication", "reassignment", "produce", "fetch"};
  for (const auto& [key, flow] : flows) {
    const metadata::Topic* topic = image.topics.Find(key.topic);
    if (topic == nullptr) continue;
    const Labels labels = {{"topic", topic->name},
                           {"cause", kCauses[std::to_underlying(key.cause)]}};
    if (key.locality == traffic::Locality::kOtherRack) {
      sheet.Counter("weir_cross_rack_bytes_total",
                    "Bytes of batches sent to followers and consumers in other racks, or received "
                    "from producers there.",
                    flow.bytes(), labels);
    } else {
      sheet.Counter("weir_unknown_rack_bytes_total",
                    "Bytes of batches exchanged with clients or followers whose rack is not known.",
                    flow.bytes(), labels);
    }
  }
}

// Neighbors with the same labels are added up first, which costs far less than a sheet's lookups.
template <class Sums, class Partitions, class IdOf>
void PutPartitions(Sheet& sheet, const Partitions& partitions, IdOf id_of,
                   const metadata::Image& image, Detail detail) {
  for (auto at = partitions.begin(); at != partitions.end();) {
    const PartitionId id = id_of(*at);
    Sums sums;
    sums.Add(*at);
    while (++at != partitions.end() && detail == Detail::kTopics && id_of(*at).topic == id.topic) {
      sums.Add(*at);
    }
    if (const metadata::Topic* topic = image.topics.Find(id.topic)) {
      PutSums(sheet, sums, WithPartition({{"topic", topic->name}}, id.index, detail));
    }
  }
}

}  // namespace

void PutTopics(Sheet& sheet, const NodeReading& node, Detail detail) {
  const metadata::Image& image = node.standing.image;
  for (const ShardReading& shard : node.shards) {
    PutPartitions<TrafficSums>(
        sheet, shard.traffic.partitions, [](const auto& each) { return each.first; }, image,
        detail);
    PutPartitions<ReplicaSums>(
        sheet, shard.replicas, [](const auto& each) { return each.id; }, image, detail);
    PutRackFlows(sheet, shard.rack_flows, image);
  }
}

}  // namespace weir::metrics
