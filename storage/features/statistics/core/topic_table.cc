// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/core/topic_table.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"

namespace weir::statistics {
namespace {

constexpr std::array<std::string_view, 7> kTopicOrders = {"name",
                                                          "partition_count",
                                                          "size_bytes",
                                                          "remote_size_bytes",
                                                          "in_bytes_per_second",
                                                          "out_bytes_per_second",
                                                          "cross_rack"};

constexpr std::string_view kNotReported =
    "Sizes and rates lack the replicas that are offline, or whose nodes did not respond.";

// A partition that is missing from its leader's report is newer than that, and empty.
Unreported UnreportedOf(const PartitionLoads& loads, const PartitionId& id,
                        const metadata::Partition& partition) {
  const bool lacks_leader = !loads.HasReportOf(partition.leader);
  const auto is_silent = [&](const auto& replica) { return !loads.HasReportOf(replica.node); };
  return {
      .sizes = lacks_leader && loads.Find(id) == nullptr ? 1 : 0,
      .replica_sizes = lacks_leader || std::ranges::any_of(partition.replicas, is_silent) ? 1 : 0,
      .rates = lacks_leader ? 1 : 0};
}

// Marks a field that is a sum over `all` partitions.
template <class Message>
void MarkUnreported(Message& message, std::string_view field, int32_t unreported, int32_t all) {
  if (unreported == 0) return;
  api::AddCaveat(message, field, unreported == all ? api::kUnknown : api::kPartial, kNotReported);
}

template <class Message>
void MarkLoad(Message& message, const Unreported& unreported, int32_t all) {
  MarkUnreported(message, "size_bytes", unreported.sizes, all);
  MarkUnreported(message, "in_bytes_per_second", unreported.rates, all);
  MarkUnreported(message, "out_bytes_per_second", unreported.rates, all);
}

TopicRow RowOf(const metadata::Image& image, const PartitionLoads& loads,
               const metadata::Topic& topic) {
  TopicRow row{.name = topic.name, .cross_rack = loads.CrossRackRatesOf(topic.id)};
  if (image.IsMirrored(topic.id)) row.mirror = image.mirrored_topics.Find(topic.id)->mirror;
  image.ForEachPartition(topic.id, [&](const PartitionId& id, const metadata::Partition& each) {
    if (row.partition_count++ == 0) {
      row.replication_factor = static_cast<int32_t>(each.replicas.size() - each.adding.size());
    }
    row.under_replicated_count += each.is_under_replicated() ? 1 : 0;
    row.offline_count += each.leader == kNoNode ? 1 : 0;
    if (const Load* load = loads.Find(id)) row.load += *load;
    row.unreported += UnreportedOf(loads, id, each);
    if (const metadata::RemoteLog* remote = image.remote_logs.Find(id)) {
      row.remote_size_bytes += remote->bytes;
      row.is_tiered = row.is_tiered || remote->is_active;
    }
  });
  return row;
}

TopicRow SumOf(const std::vector<TopicRow>& rows) {
  TopicRow sum;
  for (const TopicRow& row : rows) {
    sum.partition_count += row.partition_count;
    sum.under_replicated_count += row.under_replicated_count;
    sum.offline_count += row.offline_count;
    sum.load += row.load;
    sum.unreported += row.unreported;
    sum.cross_rack += row.cross_rack;
    sum.remote_size_bytes += row.remote_size_bytes;
    sum.is_tiered = sum.is_tiered || row.is_tiered;
  }
  return sum;
}

void PutTopic(const TopicRow& row, admin::v1::TopicStatistics* out) {
  out->set_topic(std::string(row.name));
  out->set_internal(metadata::IsInternalTopic(row.name));
  out->set_partition_count(row.partition_count);
  out->set_replication_factor(row.replication_factor);
  out->set_under_replicated_partition_count(row.under_replicated_count);
  out->set_offline_partition_count(row.offline_count);
  out->set_damaged_partition_count(row.load.damaged_count);
  out->set_size_bytes(row.load.size_bytes);
  out->set_replicated_size_bytes(row.load.replicated_size_bytes);
  out->set_remote_size_bytes(row.remote_size_bytes);
  out->set_tiered(row.is_tiered);
  out->set_mirror(std::string(row.mirror));
  out->set_in_bytes_per_second(row.load.in_bytes_per_second);
  out->set_out_bytes_per_second(row.load.out_bytes_per_second);
  admin::v1::CrossRackTraffic& cross_rack = *out->mutable_cross_rack();
  cross_rack.set_replication_bytes_per_second(row.cross_rack.replication);
  cross_rack.set_reassignment_bytes_per_second(row.cross_rack.reassignment);
  cross_rack.set_produce_bytes_per_second(row.cross_rack.produce);
  cross_rack.set_fetch_bytes_per_second(row.cross_rack.fetch);
  cross_rack.set_unknown_bytes_per_second(row.cross_rack.unknown);
  MarkLoad(*out, row.unreported, row.partition_count);
  MarkUnreported(*out, "cross_rack", row.unreported.rates, row.partition_count);
  if (row.unreported.replica_sizes > 0) {
    const bool has_none = row.unreported.sizes == row.partition_count;
    api::AddCaveat(*out, "replicated_size_bytes", has_none ? api::kUnknown : api::kPartial,
                   kNotReported);
  }
}

std::vector<TopicRow> SortTopics(std::vector<TopicRow> rows, const Paging& paging) {
  auto name = [](const TopicRow& row) { return row.name; };
  auto by = [&](auto key) { return SortedPage(std::move(rows), paging, key, name); };
  if (paging.field == "name") return by(name);
  if (paging.field == "partition_count") {
    return by([](const TopicRow& row) { return row.partition_count; });
  }
  if (paging.field == "remote_size_bytes") {
    return by([](const TopicRow& row) { return row.remote_size_bytes; });
  }
  if (paging.field == "cross_rack") {
    return by([](const TopicRow& row) { return row.cross_rack.total(); });
  }
  int64_t Load::* figure = &Load::size_bytes;
  if (paging.field == "in_bytes_per_second") figure = &Load::in_bytes_per_second;
  if (paging.field == "out_bytes_per_second") figure = &Load::out_bytes_per_second;
  return by([figure](const TopicRow& row) { return row.load.*figure; });
}

}  // namespace

Load& Load::operator+=(const Load& other) {
  size_bytes += other.size_bytes;
  replicated_size_bytes += other.replicated_size_bytes;
  in_bytes_per_second += other.in_bytes_per_second;
  out_bytes_per_second += other.out_bytes_per_second;
  damaged_count += other.damaged_count;
  return *this;
}

CrossRackRates& CrossRackRates::operator+=(const CrossRackRates& other) {
  replication += other.replication;
  reassignment += other.reassignment;
  produce += other.produce;
  fetch += other.fetch;
  unknown += other.unknown;
  return *this;
}

Unreported& Unreported::operator+=(const Unreported& other) {
  sizes += other.sizes;
  replica_sizes += other.replica_sizes;
  rates += other.rates;
  return *this;
}

PartitionLoads::PartitionLoads(const std::vector<node::v1::GetLoadResponse>& reports) {
  std::vector<Entry> replicas;
  for (const node::v1::GetLoadResponse& report : reports) {
    nodes_.insert(NodeId(report.node_id()));
    for (const node::v1::ReplicaLoad& replica : report.replicas()) {
      const auto topic = TopicId::FromBytes(replica.topic_id());
      if (!topic) continue;
      replicas.push_back(
          {{*topic, PartitionIndex(replica.partition())},
           {replica.size_bytes(), replica.size_bytes(), replica.in_bytes_per_second(),
            replica.out_bytes_per_second(), replica.is_damaged() ? 1 : 0}});
    }
    for (const node::v1::RackLoad& load : report.rack_loads()) {
      const admin::v1::CrossRackTraffic& rates = load.traffic();
      cross_rack_[TopicId::FromBytes(load.topic_id()).value_or(TopicId())] +=
          {rates.replication_bytes_per_second(), rates.reassignment_bytes_per_second(),
           rates.produce_bytes_per_second(), rates.fetch_bytes_per_second(),
           rates.unknown_bytes_per_second()};
    }
  }
  std::ranges::sort(replicas, {}, &Entry::id);
  for (const Entry& replica : replicas) {
    if (entries_.empty() || entries_.back().id != replica.id) entries_.push_back({replica.id, {}});
    Load& load = entries_.back().load;
    // The largest replica stands for the partition, so the size is known while no node leads it.
    const int64_t largest = std::max(load.size_bytes, replica.load.size_bytes);
    load += replica.load;
    load.size_bytes = largest;
    load.damaged_count = std::min(load.damaged_count, 1);
  }
}

const Load* PartitionLoads::Find(const PartitionId& id) const {
  const auto found = std::ranges::lower_bound(entries_, id, {}, &Entry::id);
  return found != entries_.end() && found->id == id ? &found->load : nullptr;
}

CrossRackRates PartitionLoads::CrossRackRatesOf(const TopicId& topic) const {
  const auto found = cross_rack_.find(topic);
  return found != cross_rack_.end() ? found->second : CrossRackRates();
}

Answer<Paging> ParseTopicPaging(const admin::v1::ListTopicStatisticsRequest& request) {
  return ParsePaging({.fields = kTopicOrders, .page_size_default = 100, .page_size_max = 1000},
                     request.order_by(), request.skip(), request.page_size());
}

std::vector<TopicRow> SelectTopics(const metadata::Image& image, const PartitionLoads& loads,
                                   const admin::v1::ListTopicStatisticsRequest& request) {
  std::vector<TopicRow> rows;
  auto add = [&](const metadata::Topic& topic) {
    if (!ContainsIgnoringCase(topic.name, request.search())) return;
    rows.push_back(RowOf(image, loads, topic));
  };
  if (!request.topic().empty()) {
    if (const metadata::Topic* topic = image.TopicNamed(request.topic())) add(*topic);
    return rows;
  }
  for (const auto& [id, topic] : image.topics) {
    if (request.include_internal() || !metadata::IsInternalTopic(topic.name)) add(topic);
  }
  return rows;
}

SortedTopics::SortedTopics(std::vector<TopicRow> selected, const Paging& paging)
    : totals(SumOf(selected)), rows(SortTopics(std::move(selected), paging.Whole())) {}

admin::v1::ListTopicStatisticsResponse TopicPage(const SortedTopics& topics, const Paging& paging) {
  admin::v1::ListTopicStatisticsResponse response;
  response.set_total_size(static_cast<int32_t>(topics.rows.size()));
  PutTopic(topics.totals, response.mutable_totals());
  for (const TopicRow& row : paging.PageOf(topics.rows)) PutTopic(row, response.add_topics());
  return response;
}

void AddPartitionLoads(const metadata::Image& image, const PartitionLoads& loads,
                       admin::v1::TopicStatistics& topic) {
  const TopicId* topic_id = image.topic_ids.Find(topic.topic());
  if (topic_id == nullptr) return;
  image.ForEachPartition(*topic_id, [&](const PartitionId& id, const metadata::Partition& each) {
    const Load* reported = loads.Find(id);
    const Load load = reported != nullptr ? *reported : Load{.size_bytes = -1};
    admin::v1::TopicStatistics::Partition* out = topic.add_partitions();
    out->set_partition(id.index.value());
    out->set_size_bytes(load.size_bytes);
    if (const metadata::RemoteLog* remote = image.remote_logs.Find(id)) {
      out->set_remote_size_bytes(remote->bytes);
    }
    out->set_in_bytes_per_second(load.in_bytes_per_second);
    out->set_out_bytes_per_second(load.out_bytes_per_second);
    MarkLoad(*out, UnreportedOf(loads, id, each), 1);
  });
}

void MarkTotalsPartial(admin::v1::ListTopicStatisticsResponse& response, std::string_view reason) {
  api::AddCaveat(response, "", api::kPartial, reason);
  api::AddCaveat(*response.mutable_totals(), "", api::kPartial, reason);
}

void MarkStatesStale(admin::v1::ListTopicStatisticsResponse& response, Duration age) {
  const int64_t age_ms = std::chrono::duration_cast<std::chrono::milliseconds>(age).count();
  const auto mark = [age_ms](admin::v1::TopicStatistics& topic) {
    for (const char* field : {"offline_partition_count", "under_replicated_partition_count"}) {
      api::MarkStale(topic, field, age_ms,
                     "This node has no controller, so it does not learn of failed replicas.");
    }
  };
  mark(*response.mutable_totals());
  std::ranges::for_each(*response.mutable_topics(), mark);
}

}  // namespace weir::statistics
