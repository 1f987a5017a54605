// SPDX-License-Identifier: Apache-2.0
// The leader of one tiered partition during one leader epoch: it uploads, expires and commits what
// storage/features/tiering/plan says is due. It runs only when something has changed or a deadline
// has come, so an idle partition costs nothing. One strand.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "common/host/deadline_timer.h"
#include "storage/features/tiering/plan/backlog.h"
#include "storage/features/tiering/plan/retention_plan.h"
#include "storage/features/tiering/plan/topic_policy.h"
#include "storage/features/tiering/plan/upload_plan.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/upload/object_pipeline.h"
#include "storage/features/tiering/upload/remote_log_editor.h"
#include "storage/features/tiering/upload/upload_services.h"

namespace weir::tier {

class PartitionUploader {
 public:
  // `leader` leads. `services` outlives this.
  PartitionUploader(UploadServices& services, const partition::Partition& leader,
                    std::shared_ptr<const TopicPolicy> policy);
  ~PartitionUploader();

  LeaderEpoch epoch() const { return epoch_; }

  void SetPolicy(std::shared_ptr<const TopicPolicy> policy);
  // The image or the ban has changed.
  void Wake() { WakeAt(services_.Now()); }
  void HighWatermarkRaised(Offset high_watermark);
  // The log was closed or opened, which may have dropped a read: abandons all work in progress.
  void Interrupt();

  // As in RemoteLogWriter.
  void AdvanceStart(Offset start, Callback<void(Answer<void>)> done);
  std::unique_ptr<Rewrite> BeginRewrite();
  // As in Uploader.
  std::unique_ptr<Rewrite> BeginRepair();
  void SetDamaged(OffsetRanges damaged);
  void FinishDraining(int64_t generation);

  // Until the result is released, all records below `end` are due, and no later one is uploaded.
  std::shared_ptr<const void> UploadExactlyTo(Offset end);
  // Until the result is released, later calls of AdvanceStart wait. They do not wait for uploads
  // that fail, and the result then becomes false.
  std::shared_ptr<const bool> HoldStart();

 private:
  class HeldRewrite;

  std::shared_ptr<const void> HoldLimit(std::multiset<Offset>& limits, Offset limit);
  Offset RequestedStart() const;
  Offset AllowedStart();
  void WakeAt(Instant at);
  void Run();
  void Advance(const LocalLog& log);
  void Activate(const LocalLog& log);
  void FindBucketStart();
  bool IsRecovered() const;
  void WriteToBucket(const LocalLog& log, const ExpiryPlan& expiry);
  void DateInheritedRecords();
  void DropUploads();
  void UploadGap(Offset end);
  void StartUpload(LocalLog log);
  void StartDraft(const ExpiryPlan& expiry);
  void StartCommit(const LocalLog& log, Offset start);
  bool MustDeactivate() const;
  Marks WantedMarks(const LocalLog& log) const;
  bool MustReportGarbage() const;
  WallTime CompleteUntil(Offset end) const;
  // If the time has not come, these two make it run again then.
  bool IsDue(Instant at);
  bool WaitsFor(const Backoff<Error>& backoff);
  void ReleaseMemoryWhenIdle();
  void AnswerStartRequests();
  void RefuseReplacements(const Refusal& refusal);
  void RefuseRequests(const Refusal& refusal);
  void UpdateStatus(const LocalLog& log);

  UploadServices& services_;
  const PartitionId id_;
  const LeaderEpoch epoch_;
  std::shared_ptr<const TopicPolicy> policy_;
  const std::shared_ptr<ObjectNames> names_;
  Backlog backlog_;
  UploadPlanner planner_;
  ObjectPipeline pipeline_;
  RemoteLogEditor editor_;
  std::multimap<Offset, Callback<void(Answer<void>)>> start_requests_;
  std::vector<PendingReplacement> replacements_;
  std::multiset<Offset> upload_limits_;
  std::multiset<Offset> start_limits_;
  // Shared with those who hold them.
  std::weak_ptr<bool> are_start_limits_kept_;
  // Nothing: as the root has them.
  std::optional<OffsetRanges> damaged_;
  // The local start at the moment when an operator gave up what is only in the bucket. A later
  // leader does not know it, and downloads those records too.
  Offset given_up_end_;
  // Of the remote log that every replica has downloaded.
  int64_t drained_generation_ = 0;
  // As FindUnlistedStart, once that has been needed.
  std::optional<Offset> bucket_start_;
  bool is_listing_ = false;
  // Records between the remote log and the local one have yet to be taken from the bucket.
  bool has_gap_ = false;
  bool has_dated_inherited_ = false;
  bool is_moving_ = false;
  // Paces the drafts and commits that nobody waits for.
  Instant next_draft_at_;
  Instant next_expiry_at_;
  // When to release the cached manifest and producer state.
  Instant idle_at_ = Instant::Never();
  Instant wake_at_ = Instant::Never();
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
