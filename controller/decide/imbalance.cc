// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/imbalance.h"

#include <algorithm>

namespace weir::decide {
namespace {

bool IsOutOfBalance(const metadata::Image& image, const metadata::ElectionConfig& config,
                    const metadata::Partition& partition) {
  const NodeId preferred = config.leader_racks.PreferredLeaderOf(image, partition);
  return partition.leader != kNoNode && partition.leader != preferred &&
         partition.IsInSync(preferred);
}

}  // namespace

void Imbalance::Activate(const metadata::Image& image, Instant now) {
  deadlines_.clear();
  queue_.clear();
  next_pass_ = now;
  for (const auto& [id, partition] : image.partitions) Changed(image, id, &partition, now);
}

void Imbalance::FollowRacks(const metadata::Image& before, const metadata::Image& after,
                            Instant now) {
  const auto review = [&](const PartitionId& id, const metadata::Partition& partition) {
    Changed(after, id, &partition, now);
  };
  bool affects_all = false;
  const auto config_changed = [&](const metadata::ConfigKey& key, const std::string*,
                                  const std::string*) {
    if (key.key != metadata::kLeaderRacksKey) return;
    affects_all |= key.scope == metadata::ConfigScope::kCluster;
    if (const auto topic = TopicId::Parse(key.resource)) after.ForEachPartition(*topic, review);
  };
  decltype(after.configs)::Diff(before.configs, after.configs, config_changed);
  const auto node_changed = [&](NodeId, const metadata::Node* was, const metadata::Node* is) {
    affects_all |= was != nullptr && is != nullptr && was->rack != is->rack;
  };
  decltype(after.nodes)::Diff(before.nodes, after.nodes, node_changed);
  if (!affects_all) return;
  for (const auto& [id, partition] : after.partitions) review(id, partition);
}

void Imbalance::Changed(const metadata::Image& image, const PartitionId& id,
                        const metadata::Partition* partition, Instant now) {
  auto held = deadlines_.find(id);
  if (partition && IsOutOfBalance(image, topic_configs_.Of(image, id.topic), *partition)) {
    if (held != deadlines_.end()) return;
    deadlines_[id] = now + config_.patience;
    queue_.emplace(now + config_.patience, id);
  } else if (held != deadlines_.end()) {
    queue_.erase({held->second, id});
    deadlines_.erase(held);
  }
}

std::vector<PartitionId> Imbalance::Due(Instant now) {
  std::vector<PartitionId> due;
  if (now < next_pass_) return due;
  while (!queue_.empty() && queue_.begin()->first <= now && due.size() < config_.pass_most) {
    due.push_back(queue_.begin()->second);
    queue_.erase(queue_.begin());
  }
  for (const PartitionId& id : due) {
    deadlines_[id] = now + config_.patience;
    queue_.emplace(now + config_.patience, id);
  }
  if (!due.empty()) next_pass_ = now + config_.pause;
  return due;
}

Instant Imbalance::NextDeadline() const {
  if (queue_.empty()) return Instant::Never();
  return std::max(queue_.begin()->first, next_pass_);
}

}  // namespace weir::decide
