// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/shard_tier.h"

#include <optional>
#include <utility>

#include "storage/features/tiering/background_work.h"
#include "storage/features/tiering/claim/claim_monitor.h"
#include "storage/features/tiering/controller_requests.h"
#include "storage/features/tiering/read/bucket_access.h"
#include "storage/features/tiering/replicas/replica_work.h"
#include "storage/features/tiering/upload/uploader.h"

namespace weir::tier {

ShardTier::ShardTier(Parts parts)
    : parts_(std::move(parts)),
      compaction_turns_(std::make_shared<sharding::TurnQueue>(parts_.host.strand)),
      uploader_(std::make_unique<Uploader>(
          UploadEnvironment{parts_.host, *parts_.core.clock, parts_.core.node->node_id(),
                            parts_.core.node->shard_count(), parts_.image, parts_.find,
                            parts_.core.node->AsNode(), parts_.status, parts_.config})) {
  if (parts_.host.objects != nullptr) {
    access_ = std::make_unique<BucketAccess>(
        parts_.host,
        parts_.config.cache_bytes / static_cast<int64_t>(parts_.core.node->shard_count()),
        parts_.image, *uploader_, parts_.status);
    ClaimMonitor::CommitClaim commit;
    if (parts_.core.node->shard() == 0) commit = std::bind_front(&RequestClaim, &parts_.core);
    claim_ = std::make_unique<ClaimMonitor>(parts_.host, &parts_.status, std::move(commit),
                                            [this] { ClaimChanged(); });
  }
  UpdateBan();
}

ShardTier::~ShardTier() = default;

void ShardTier::Publish(const metadata::Image& before, const metadata::Image& after) {
  if (claim_ != nullptr) claim_->Apply(after);
  UpdateBan();
  uploader_->Publish(before, after);
  if (replica_work_ != nullptr) replica_work_->Publish(before, after);
  if (background_ != nullptr) background_->Reconsider();
}

void ShardTier::StartBackgroundWork(const ShardTier& first) {
  replica_work_ = std::make_unique<ReplicaWork>(
      ReplicaEnvironment{parts_.host, *parts_.core.peers, parts_.find,
                         std::bind_front(&broker::Partitions::DirectoryOf, parts_.core.partitions),
                         *uploader_, parts_.status});
  if (claim_ == nullptr) return;
  background_ = std::make_unique<BackgroundWork>(parts_, write_backup_, *claim_, *uploader_,
                                                 first.compaction_turns_);
  background_->Reconsider();
}

Maintenance* ShardTier::maintenance() const {
  return background_ != nullptr ? background_->maintenance() : nullptr;
}

Result<void> ShardTier::StartScrub(std::optional<TopicId> topic) {
  if (maintenance() == nullptr) return Fail(Error::Kind::kInvalid, "this node has no bucket");
  return maintenance()->StartScrub(topic);
}

void ShardTier::ClaimChanged() {
  UpdateBan();
  if (background_ != nullptr) background_->Reconsider();
}

void ShardTier::UpdateBan() {
  if (claim_ == nullptr) {
    return uploader_->SetBan(
        Error{Error::Kind::kInvalid, "this node has no bucket; restart it with --bucket"});
  }
  uploader_->SetBan(claim_->is_owned() ? std::nullopt : std::optional(claim_->WhyNotOwned()));
}

void ShardTier::LeadershipChanged(const PartitionId& id) { uploader_->LeadershipChanged(id); }

void ShardTier::HighWatermarkRaised(const PartitionId& id, Offset high_watermark) {
  uploader_->HighWatermarkRaised(id, high_watermark);
}

void ShardTier::Closing(const PartitionId& id) { uploader_->LeadershipChanged(id); }

RemoteLogWriter& ShardTier::writer() { return *uploader_; }

partition::RemoteTier* ShardTier::access() { return access_.get(); }

}  // namespace weir::tier
