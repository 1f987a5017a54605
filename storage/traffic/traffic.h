// SPDX-License-Identifier: Apache-2.0
// What one shard has told its clients of their records, whichever shard keeps them and however
// often a log is opened. Plain values, on the shard's strand; a scrape takes a copy.
#pragma once

#include <map>
#include <optional>

#include "common/telemetry/histogram.h"
#include "storage/partition/outcomes.h"
#include "storage/traffic/flow.h"
#include "storage/traffic/rack_traffic.h"

namespace weir::traffic {

// Of requests, until their answers go to the network. The stages add up to the whole.
struct Latencies {
  telemetry::Histogram whole;
  telemetry::Histogram queue;
  telemetry::Histogram disk;
  telemetry::Histogram replication;
  telemetry::Histogram answer;

  void Observe(const partition::Passage& passage, Instant answered);
};

// A request is timed by the partition that has taken longest.
void KeepSlower(std::optional<partition::Passage>& slowest, const partition::Passage& passage);

struct Traffic {
  struct OfPartition {
    Flow produced;
    Flow fetched;
    // Records that were sent again, and that the log had already.
    int64_t repeated = 0;
  };
  struct Total {
    int64_t records = 0;
    int64_t bytes = 0;

    void Add(int64_t more_records, size_t more_bytes) {
      records += more_records;
      bytes += static_cast<int64_t>(more_bytes);
    }
  };

  // Each returns the way of the records, if there were any.
  std::optional<partition::Passage> Appended(const PartitionId& id, Locality client, size_t bytes,
                                             Instant arrived,
                                             const partition::AppendAnswer& answer);
  std::optional<partition::Passage> Fetched(const PartitionId& id, Locality client, Offset from,
                                            const Answer<partition::FetchOutcome>& answer);
  // It was deleted.
  void Forget(const TopicId& topic);

  std::map<PartitionId, OfPartition> partitions;
  // Of all partitions, deleted ones included, so that they never decrease.
  Total produced;
  Total fetched;
  Latencies produce;
  Latencies fetch;
  std::map<ErrorCode, int64_t> refused_appends;
  std::map<ErrorCode, int64_t> refused_fetches;
  RackTraffic racks = {};
};

}  // namespace weir::traffic
