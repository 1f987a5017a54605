// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/uploader.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/metadata/topic_config.h"
#include "storage/partition/words.h"

namespace weir::tier {

void Uploader::Publish(const metadata::Image& before, const metadata::Image& after) {
  std::set<TopicId> reconfigured;
  bool is_cluster_reconfigured = false;
  decltype(after.configs)::Diff(
      before.configs, after.configs, [&](const metadata::ConfigKey& key, const auto&...) {
        is_cluster_reconfigured |= key.scope == metadata::ConfigScope::kCluster;
        const auto topic = TopicId::Parse(key.resource);
        if (key.scope == metadata::ConfigScope::kTopic && topic) reconfigured.insert(*topic);
      });
  if (is_cluster_reconfigured) {
    for (const auto& [topic, policy] : policies_) reconfigured.insert(topic);
  }
  // A topic without a policy has no partition that this shard leads.
  for (const TopicId& topic : reconfigured) {
    if (policies_.erase(topic) > 0) SettingsChanged(topic);
  }
  if (!partitions_.empty()) {
    auto changed = [this](const PartitionId& id, const auto&...) {
      if (!partitions_.contains(id)) return;
      if (PartitionUploader* uploader = Reconcile(id)) uploader->Wake();
    };
    decltype(after.partitions)::Diff(before.partitions, after.partitions, changed);
  }
  decltype(after.remote_logs)::Diff(before.remote_logs, after.remote_logs,
                                    [this](const PartitionId& id, const auto&...) {
                                      if (PartitionUploader* uploader = Reconcile(id))
                                        uploader->Wake();
                                    });
  decltype(after.topics)::Diff(
      before.topics, after.topics,
      [this](const TopicId& topic, const metadata::Topic*, const metadata::Topic* left) {
        if (left == nullptr) policies_.erase(topic);
      });
}

void Uploader::SettingsChanged(const TopicId& topic) {
  services_.env.image().ForEachPartition(topic, [this](const PartitionId& id, const auto&) {
    if (PartitionUploader* uploader = Reconcile(id)) uploader->SetPolicy(PolicyFor(id.topic));
  });
}

std::shared_ptr<const TopicPolicy> Uploader::PolicyFor(const TopicId& topic) {
  std::shared_ptr<const TopicPolicy>& policy = policies_[topic];
  if (policy == nullptr) {
    policy = std::make_shared<const TopicPolicy>(PolicyOf(
        metadata::TopicConfigOf(services_.env.image(), topic),
        std::min(services_.memory.capacity(), services_.env.config.maintenance_share_bytes())));
  }
  return policy;
}

// An uploader stays until its epoch ends, even while its log is closed or tiering is off. Only it
// knows which names it has used, and which of them the sweep has yet to hear of.
PartitionUploader* Uploader::Reconcile(const PartitionId& id) {
  const metadata::Image& image = services_.env.image();
  const metadata::Partition* record = image.partitions.Find(id);
  const bool is_leader = record != nullptr && record->leader == services_.env.self;
  if (const auto found = partitions_.find(id); found != partitions_.end()) {
    if (is_leader && found->second.epoch() == record->leader_epoch) return &found->second;
    partitions_.erase(found);
  }
  const partition::Partition* leader = is_leader ? services_.env.find(id) : nullptr;
  if (leader == nullptr || leader->leading() != record->leader_epoch) return nullptr;
  auto policy = PolicyFor(id.topic);
  const metadata::RemoteLog* remote = image.remote_logs.Find(id);
  if (!policy->is_enabled && (remote == nullptr || !remote->is_active)) return nullptr;
  return &partitions_.try_emplace(id, services_, *leader, std::move(policy)).first->second;
}

void Uploader::LeadershipChanged(const PartitionId& id) {
  if (const auto found = partitions_.find(id); found != partitions_.end())
    found->second.Interrupt();
  Reconcile(id);
}

void Uploader::HighWatermarkRaised(const PartitionId& id, Offset high_watermark) {
  const auto found = partitions_.find(id);
  if (found != partitions_.end()) found->second.HighWatermarkRaised(high_watermark);
}

void Uploader::SetBan(std::optional<Error> ban) {
  if (services_.ban == ban) return;
  services_.ban = std::move(ban);
  for (auto& [id, uploader] : partitions_) uploader.Wake();
}

void Uploader::AdvanceStart(const PartitionId& id, Offset start,
                            Callback<void(Answer<void>)> done) {
  if (PartitionUploader* uploader = Reconcile(id)) {
    return uploader->AdvanceStart(start, std::move(done));
  }
  partition::AnswerLater<Answer<void>>(
      services_.env.host.strand, std::move(done),
      Refuse(ErrorCode::kNotLeaderOrFollower,
             "this node does not lead " + services_.NameOf(id) + ", or it is not tiered"));
}

std::shared_ptr<const void> Uploader::UploadExactlyTo(const PartitionId& id, Offset end) {
  PartitionUploader* uploader = Reconcile(id);
  return uploader != nullptr ? uploader->UploadExactlyTo(end) : nullptr;
}

std::shared_ptr<const bool> Uploader::HoldStart(const PartitionId& id) {
  PartitionUploader* uploader = Reconcile(id);
  return uploader != nullptr ? uploader->HoldStart() : nullptr;
}

std::unique_ptr<Rewrite> Uploader::BeginRewrite(const PartitionId& id) {
  PartitionUploader* uploader = Reconcile(id);
  return uploader != nullptr ? uploader->BeginRewrite() : nullptr;
}

std::unique_ptr<Rewrite> Uploader::BeginRepair(const PartitionId& id) {
  PartitionUploader* uploader = Reconcile(id);
  return uploader != nullptr ? uploader->BeginRepair() : nullptr;
}

void Uploader::SetDamaged(const PartitionId& id, OffsetRanges damaged) {
  if (PartitionUploader* uploader = Reconcile(id)) uploader->SetDamaged(std::move(damaged));
}

void Uploader::FinishDraining(const PartitionId& id, int64_t generation) {
  if (PartitionUploader* uploader = Reconcile(id)) uploader->FinishDraining(generation);
}

}  // namespace weir::tier
