// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

namespace group = coordinator::group;
namespace txn = coordinator::txn;

using Positions = std::vector<std::pair<PartitionId, Offset>>;

// By topic, of the partitions that are still there.
std::map<std::string, Positions> PositionsIn(const group::Offsets& offsets,
                                             const metadata::Image& image) {
  std::map<std::string, Positions> all;
  for (const auto& [name, committed] : offsets) {
    const auto id = name.IdIn(image);
    if (!id || committed.offset < Offset(0)) continue;
    if (committed.topic.is_nil() || committed.topic == id->topic)
      all[name.topic].emplace_back(*id, committed.offset);
  }
  return all;
}

void PutLag(Sheet& sheet, const std::string& id, const std::string& topic,
            const Positions& positions, const HighWatermarks& ends, Detail detail) {
  const Labels ours = {{"group", id}, {"topic", topic}};
  const Labels theirs = {{"consumergroup", id}, {"topic", topic}};
  const auto unknown = std::ranges::count_if(
      positions, [&](const auto& each) { return !ends.contains(each.first); });
  sheet.Gauge(
      "weir_group_lag_unknown_partitions",
      "Partitions of which no leader has told the end; meanwhile the topic has no sum of lag.",
      unknown, ours);
  for (const auto& [partition, committed] : positions) {
    const Labels labels = WithPartition(theirs, partition.index, detail);
    sheet.Gauge("kafka_consumergroup_current_offset", "What the group has committed.",
                committed.value(), labels);
    sheet.Gauge("kafka_consumergroup_current_offset_sum",
                "What the group has committed, over all partitions.", committed.value(), theirs);
    // A sum that lacks a part would tell an autoscaler that the group has caught up.
    if (detail == Detail::kTopics ? unknown > 0 : !ends.contains(partition)) continue;
    const int64_t lag = std::max<int64_t>(0, ends.at(partition).value() - committed.value());
    sheet.Gauge("weir_group_lag_records",
                "Offsets between what the group has committed and the high watermark.", lag,
                WithPartition(ours, partition.index, detail));
    sheet.Gauge("kafka_consumergroup_lag", "As weir_group_lag_records.", lag, labels);
    if (unknown == 0)
      sheet.Gauge("kafka_consumergroup_lag_sum", "As weir_group_lag_records, over all partitions.",
                  lag, theirs);
  }
}

void PutMembers(Sheet& sheet, const std::string& id, size_t members, int32_t epoch) {
  sheet.Gauge("weir_group_members",
              "Its members; of a classic group, those of its last generation.", members,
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
  for (const auto& [id, offsets] : state.offsets) {
    // Some have offsets, and never had a member.
    PutMembers(sheet, id, 0, 0);
    for (const auto& [topic, positions] : PositionsIn(offsets, node.standing.image)) {
      PutLag(sheet, id, topic, positions, node.ends, detail);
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
  sheet.Gauge("weir_transactions_open", "Transactions that it coordinates and that are not over.",
              open);
  sheet.Gauge("weir_transaction_oldest_seconds", "The age of the oldest of those; 0: none.",
              std::chrono::milliseconds(node.at.ms - oldest.ms));
}

}  // namespace

std::map<NodeId, std::set<PartitionId>> ReadByGroups(const NodeReading& node) {
  const metadata::Image& image = node.standing.image;
  std::map<NodeId, std::set<PartitionId>> by_leader;
  auto add = [&](const group::Offsets& offsets) {
    for (const auto& [name, committed] : offsets) {
      if (const auto id = name.IdIn(image))
        by_leader[image.partitions.Find(*id)->leader].insert(*id);
    }
  };
  for (const ShardReading& shard : node.shards) {
    for (const group::State& state : shard.groups) {
      for (const auto& [id, offsets] : state.offsets) add(offsets);
    }
  }
  by_leader.erase(kNoNode);
  return by_leader;
}

void PutCoordinators(Sheet& sheet, const NodeReading& node, Detail detail) {
  for (const ShardReading& shard : node.shards) {
    for (const group::State& state : shard.groups) PutGroups(sheet, state, node, detail);
  }
  PutTransactions(sheet, node);
}

}  // namespace weir::metrics
