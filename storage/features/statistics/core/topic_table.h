// SPDX-License-Identifier: Apache-2.0
// Joins the metadata of topics with the sizes and rates that the nodes report. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include <map>
#include "common/metadata/image.h"
#include "proto/admin/statistics.pb.h"
#include "proto/node/load.pb.h"
#include "storage/features/statistics/core/listing.h"

namespace weir::statistics {

struct Load {
  int64_t size_bytes = 0;
  int64_t replicated_size_bytes = 0;
  int64_t in_bytes_per_second = 0;
  int64_t out_bytes_per_second = 0;
  int32_t damaged_count = 0;

  Load& operator+=(const Load& other);
};

// In bytes per second, as admin::v1::CrossRackTraffic.
struct CrossRackRates {
  int64_t replication = 0;
  int64_t reassignment = 0;
  int64_t produce = 0;
  int64_t fetch = 0;
  int64_t unknown = 0;

  int64_t total() const { return replication + reassignment + produce + fetch + unknown; }
  CrossRackRates& operator+=(const CrossRackRates& other);
};

// The load of each partition of which some node has reported a replica.
class PartitionLoads {
 public:
  explicit PartitionLoads(const std::vector<node::v1::GetLoadResponse>& reports);

  // Null if no replica was reported.
  const Load* Find(const PartitionId& id) const;
  CrossRackRates CrossRackRatesOf(const TopicId& topic) const;
  bool HasReportOf(NodeId node) const { return nodes_.contains(node); }
  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    PartitionId id;
    Load load;
  };
  // Invariant: sorted by id, one for each.
  std::vector<Entry> entries_;
  std::map<TopicId, CrossRackRates> cross_rack_;
  std::set<NodeId> nodes_;
};

// How many partitions lack each figure, because nodes have not reported it.
struct Unreported {
  int32_t sizes = 0;
  int32_t replica_sizes = 0;
  int32_t rates = 0;

  Unreported& operator+=(const Unreported& other);
};

struct TopicRow {
  // Points into the image.
  std::string_view name;
  int32_t partition_count = 0;
  int32_t replication_factor = 0;
  int32_t under_replicated_count = 0;
  int32_t offline_count = 0;
  Load load = {};
  int64_t remote_size_bytes = 0;
  bool is_tiered = false;
  // Points into the image too. Empty unless the topic is read-only.
  std::string_view mirror = {};
  CrossRackRates cross_rack = {};
  Unreported unreported = {};
};

Answer<Paging> ParseTopicPaging(const admin::v1::ListTopicStatisticsRequest& request);

// The topics that the request selects, in no order.
std::vector<TopicRow> SelectTopics(const metadata::Image& image, const PartitionLoads& loads,
                                   const admin::v1::ListTopicStatisticsRequest& request);

struct SortedTopics {
  SortedTopics(std::vector<TopicRow> selected, const Paging& paging);

  TopicRow totals;
  std::vector<TopicRow> rows;
};

// One page of the rows, with the totals of all of them.
admin::v1::ListTopicStatisticsResponse TopicPage(const SortedTopics& topics, const Paging& paging);

void AddPartitionLoads(const metadata::Image& image, const PartitionLoads& loads,
                       admin::v1::TopicStatistics& topic);

// For a caller from whom topics may be hidden.
void MarkTotalsPartial(admin::v1::ListTopicStatisticsResponse& response, std::string_view reason);
// For a node whose metadata was last current so long ago.
void MarkStatesStale(admin::v1::ListTopicStatisticsResponse& response, Duration age);

}  // namespace weir::statistics
