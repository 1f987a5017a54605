// SPDX-License-Identifier: Apache-2.0
// Runs a PartitionUploader for each tiered partition that the shard leads. One strand.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "common/metadata/image.h"
#include "storage/features/tiering/plan/topic_policy.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/upload/partition_uploader.h"
#include "storage/features/tiering/upload/upload_services.h"

namespace weir::tier {

class Uploader final : public RemoteLogWriter {
 public:
  explicit Uploader(UploadEnvironment environment) : services_(std::move(environment)) {}

  // After the shard's image is `after`.
  void Publish(const metadata::Image& before, const metadata::Image& after);
  // Also before the partition closes.
  void LeadershipChanged(const PartitionId& id);
  void HighWatermarkRaised(const PartitionId& id, Offset high_watermark);
  // Why nothing may be written to the bucket, if so.
  void SetBan(std::optional<Error> ban);

  void AdvanceStart(const PartitionId& id, Offset start,
                    Callback<void(Answer<void>)> done) override;
  std::unique_ptr<Rewrite> BeginRewrite(const PartitionId& id) override;

  // As in PartitionUploader. Nothing happens unless this node leads the tiered partition.
  std::shared_ptr<const void> UploadExactlyTo(const PartitionId& id, Offset end);
  std::shared_ptr<const bool> HoldStart(const PartitionId& id);
  UploadServices& services() { return services_; }
  // These three do nothing unless this node leads the partition.
  // As BeginRewrite, but also while uploads are disabled.
  std::unique_ptr<Rewrite> BeginRepair(const PartitionId& id);
  // Commits Root::damaged soon.
  void SetDamaged(const PartitionId& id, OffsetRanges damaged);
  // Every replica has all of that generation of the remote log, so it can become inactive.
  void FinishDraining(const PartitionId& id, int64_t generation);
  // For whatever else holds whole objects.
  UploadBudget& memory() { return services_.memory; }

 private:
  // Creates or removes its uploader as the image says. Null if it has none.
  PartitionUploader* Reconcile(const PartitionId& id);
  void SettingsChanged(const TopicId& topic);
  std::shared_ptr<const TopicPolicy> PolicyFor(const TopicId& topic);

  UploadServices services_;
  // Of the topics that were asked for since their settings last changed.
  std::map<TopicId, std::shared_ptr<const TopicPolicy>> policies_;
  std::map<PartitionId, PartitionUploader> partitions_;
};

}  // namespace weir::tier
