// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/kept_replicas.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::broker {

void KeptReplicas::Learn(const metadata::Image& image) {
  if (image.configs != image_.configs || image.topics != image_.topics) known_config_.reset();
  image_ = image;
}

Directory* KeptReplicas::HomeOf(const PartitionId& id) const {
  const metadata::Partition* record = image_.partitions.Find(id);
  const metadata::Replica* mine = record ? record->ReplicaOn(self_) : nullptr;
  if (!mine) return nullptr;
  auto home = std::ranges::find(directories_, mine->directory, [](auto* d) { return d->id(); });
  return home != directories_.end() && (*home)->shard().Owns(id) ? *home : nullptr;
}

// Partition after partition of one topic asks for it.
const metadata::TopicConfig& KeptReplicas::ConfigOf(const TopicId& topic) {
  if (!known_config_ || known_config_->first != topic) {
    known_config_.emplace(topic, metadata::TopicConfigOf(image_, topic));
  }
  return known_config_->second;
}

const KeptReplica* KeptReplicas::Find(const PartitionId& id) const {
  const auto found = index_.find(id);
  return found == index_.end() ? nullptr : found->second;
}

const ReplicaMove* KeptReplicas::MoveOf(const PartitionId& id) const {
  const auto found = moves_.find(id);
  return found == moves_.end() ? nullptr : &found->second;
}

void KeptReplicas::SetMove(const PartitionId& id, std::optional<ReplicaMove> move) {
  moves_.erase(id);
  if (move) moves_.emplace(id, *move);
}

partition::Partition& KeptReplicas::Add(const PartitionId& id, KeptReplica replica) {
  CHECK(!leaving_.contains(id)) << id;
  auto [added, is_new] = here_.emplace(id, std::move(replica));
  CHECK(is_new) << id;
  index_.emplace(id, &added->second);
  return *added->second.partition;
}

partition::Partition& KeptReplicas::Leave(const PartitionId& id) {
  index_.erase(id);
  auto left = leaving_.insert(here_.extract(id));
  CHECK(left.inserted) << id;
  return *left.position->second.partition;
}

Directory& KeptReplicas::Closed(const PartitionId& id) {
  KeptReplica& left = leaving_.at(id);
  left.partition = nullptr;
  return *left.directory;
}

}  // namespace weir::broker
