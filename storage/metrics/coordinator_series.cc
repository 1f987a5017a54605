// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/streams/task_partitions.h"
#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

namespace group = coordinator::group;
namespace streams = coordinator::streams;
namespace txn = coordinator::txn;

// The committed offset of each partition that a group reads.
using Positions = std::map<PartitionId, Offset>;
constexpr Offset kNotCommitted{-1};

void AddAssigned(const group::Generation& generation, const metadata::Image& image,
                 Positions& positions) {
  if (generation.protocol_type != group::kConsumerType) return;
  for (const auto& [id, member] : generation.members) {
    const auto assignment = group::ReadAssignment(member.assignment);
    if (!assignment) continue;
    for (const PartitionId& partition : group::IdsOf(image, assignment->partitions)) {
      positions.emplace(partition, kNotCommitted);
    }
  }
}

void AddAssigned(const group::Consumers& consumers, const metadata::Image& image,
                 Positions& positions) {
  for (const auto& [partition, holders] : consumers.holders) {
    if (image.partitions.Contains(partition)) positions.emplace(partition, kNotCommitted);
  }
}

void AddAssigned(const streams::GroupState& application, const metadata::Image& image,
                 Positions& positions) {
  for (const auto& [id, assignment] : application.assignments) {
    for (const PartitionId& partition :
         streams::ActivePartitionsOf(application, assignment.tasks(), image)) {
      positions.emplace(partition, kNotCommitted);
    }
  }
}

void AddCommitted(const group::Offsets& offsets, const metadata::Image& image,
                  Positions& positions) {
  for (const auto& [name, committed] : offsets) {
    const bool is_subscription = name.index == group::kSubscriptionIndex;
    const auto id =
        (is_subscription ? coordinator::TopicPartition{name.topic, 0} : name).IdIn(image);
    if (!id || (!committed.topic.is_nil() && committed.topic != id->topic)) continue;
    if (is_subscription) positions.emplace(*id, kNotCommitted);
    if (committed.offset >= Offset(0)) positions[*id] = committed.offset;
  }
}

void AddOtherPartitions(const metadata::Image& image, Positions& positions) {
  std::set<TopicId> topics;
  for (const auto& [id, committed] : positions) topics.insert(id.topic);
  for (const TopicId& topic : topics) {
    for (PartitionId id{topic, {}}; image.partitions.Contains(id); ++id.index)
      positions.emplace(id, kNotCommitted);
  }
}

// By group, all partitions of the topics in which it has an assignment, a subscription or an
// offset.
std::map<std::string, Positions> PositionsIn(const group::State& state,
                                             const metadata::Image& image) {
  std::map<std::string, Positions> all;
  for (const auto& [id, each] : state.classic) AddAssigned(each, image, all[id]);
  for (const auto& [id, each] : state.consumers) AddAssigned(each, image, all[id]);
  for (const auto& [id, each] : state.streams) AddAssigned(each, image, all[id]);
  for (const auto& [id, each] : state.offsets) AddCommitted(each, image, all[id]);
  for (auto& [id, positions] : all) AddOtherPartitions(image, positions);
  return all;
}

std::map<std::string, Positions> ByTopic(const Positions& positions, const metadata::Image& image) {
  std::map<std::string, Positions> all;
  for (const auto& position : positions) {
    all[image.topics.Find(position.first.topic)->name].insert(position);
  }
  return all;
}

void PutLag(Sheet& sheet, const std::string& id, const std::string& topic,
            const Positions& positions, const LagSurvey& lags, Detail detail) {
  const Labels ours = {{"group", id}, {"topic", topic}};
  const Labels theirs = {{"consumergroup", id}, {"topic", topic}};
  const auto unknown = std::ranges::count_if(
      positions, [&](const auto& each) { return !lags.ranges.contains(each.first); });
  sheet.Gauge("weir_group_lag_unknown_partitions",
              "Partitions whose high watermark is unknown; meanwhile the topic has no lag sum.",
              unknown, ours);
  for (const auto& [partition, committed] : positions) {
    const Labels labels = WithPartition(theirs, partition.index, detail);
    if (committed != kNotCommitted) {
      sheet.Gauge("kafka_consumergroup_current_offset", "The group's committed offset.",
                  committed.value(), labels);
      sheet.Gauge("kafka_consumergroup_current_offset_sum",
                  "The sum of the group's committed offsets over all partitions.",
                  committed.value(), theirs);
    }
    const Lag measured = lags.LagOf({partition, committed, Isolation::kUnknown});
    const Labels our_labels = WithPartition(ours, partition.index, detail);
    if (!measured.kind().empty()) {
      sheet.Caveat("weir_group_lag_records", measured.kind(), our_labels);
    }
    // A sum that lacks a part would tell an autoscaler that the group has caught up.
    if (detail == Detail::kTopics ? unknown > 0 : !measured.is_known()) continue;
    const int64_t lag = measured.records;
    sheet.Gauge("weir_group_lag_records", "Records that the group has yet to read.", lag,
                our_labels);
    sheet.Gauge("kafka_consumergroup_lag", "As weir_group_lag_records.", lag, labels);
    if (unknown == 0)
      sheet.Gauge("kafka_consumergroup_lag_sum", "As weir_group_lag_records, over all partitions.",
                  lag, theirs);
  }
}

void PutMembers(Sheet& sheet, const std::string& id, size_t members, int32_t epoch) {
  sheet.Gauge("weir_group_members",
              "Members of the group; for a classic group, those of its last generation.", members,
              {{"group", id}});
  sheet.Gauge("weir_group_epoch", "Its generation or epoch, which grows with each rebalance.",
              epoch, {{"group", id}});
  sheet.Gauge("kafka_consumergroup_members", "As weir_group_members.", members,
              {{"consumergroup", id}});
}

void PutGroups(Sheet& sheet, const group::State& state, const NodeReading& node, Detail detail) {
  for (const auto& [id, each] : state.classic)
    PutMembers(sheet, id, each.members.size(), each.number);
  for (const auto& [id, each] : state.consumers)
    PutMembers(sheet, id, each.members.size(), each.epoch);
  for (const auto& [id, each] : state.streams) {
    PutMembers(sheet, id, each.members.size(), each.epoch);
  }
  for (const auto& [id, all] : PositionsIn(state, node.standing.image)) {
    // Some have offsets, and never had a member.
    PutMembers(sheet, id, 0, 0);
    for (const auto& [topic, positions] : ByTopic(all, node.standing.image)) {
      PutLag(sheet, id, topic, positions, node.lags, detail);
    }
  }
}

void PutTransactions(Sheet& sheet, const NodeReading& node) {
  int64_t open = 0;
  WallTime oldest = node.at;
  for (const ShardReading& shard : node.shards) {
    for (const txn::State& state : shard.transactions) {
      for (const auto& [id, transaction] : state) {
        if (transaction.status != txn::Status::kOngoing && !transaction.is_ending()) continue;
        ++open;
        if (transaction.began_at.ms >= 0) oldest = std::min(oldest, transaction.began_at);
      }
    }
  }
  sheet.Gauge("weir_transactions_open", "Open transactions that this node coordinates.", open);
  sheet.Gauge(
      "weir_transaction_oldest_seconds",
      "The age of the oldest open transaction that this node coordinates; 0 if there is none.",
      std::chrono::milliseconds(node.at.ms - oldest.ms));
}

}  // namespace

std::set<Reader> ReadersOfGroups(const NodeReading& node) {
  std::set<Reader> readers;
  for (const ShardReading& shard : node.shards) {
    for (const group::State& state : shard.groups) {
      for (const auto& [id, positions] : PositionsIn(state, node.standing.image)) {
        for (const auto& [partition, committed] : positions)
          readers.insert({partition, committed, Isolation::kUnknown});
      }
    }
  }
  return readers;
}

void PutCoordinators(Sheet& sheet, const NodeReading& node, Detail detail) {
  for (const ShardReading& shard : node.shards) {
    for (const group::State& state : shard.groups) PutGroups(sheet, state, node, detail);
  }
  PutTransactions(sheet, node);
}

}  // namespace weir::metrics
