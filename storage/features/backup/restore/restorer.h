// SPDX-License-Identifier: Apache-2.0
// The steps of a restore (docs/design/tiered-storage.md). Each can be repeated, and all progress is
// in the metadata and the bucket, so any node can complete a restore that another began. One
// strand.
#pragma once

#include <utility>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/backup/restore/controller_calls.h"
#include "storage/features/backup/restore/restore_service.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class Restorer {
 public:
  using Request = admin::v1::RestoreClusterRequest;
  using Response = admin::v1::RestoreClusterResponse;

  explicit Restorer(RestoreDependencies dependencies)
      : with_(std::move(dependencies)), scope_(with_.host) {}

  host::Task<Answer<Response>> Run(Request request);
  host::Task<Answer<admin::v1::GetBackupsResponse>> GetBackups(
      admin::v1::GetBackupsRequest request);
  // The alternative to a restore, for a cluster whose metadata has gone back in time.
  host::Task<Answer<admin::v1::DiscardBackupsResponse>> DiscardBackups(
      admin::v1::DiscardBackupsRequest request);

 private:
  struct NamedBackup {
    BackupName name;
    Backup content;
  };

  host::Task<Answer<Response>> Restore(metadata::BucketClaim claim, Request request);
  // The claim of the restore that is in progress, or else of the one that would follow.
  host::Task<Result<metadata::BucketClaim>> FindClaim();
  host::Task<Result<NamedBackup>> LoadChosenBackup(metadata::BucketClaim claim,
                                                   admin::v1::BackupChoice choice);
  host::Task<Result<NamedBackup>> TakeOverBucket(metadata::BucketClaim claim,
                                                 admin::v1::BackupChoice choice);
  host::Task<Answer<void>> RestoreMetadataAndSchemas(metadata::BucketClaim claim,
                                                     const Backup& backup);
  host::Task<Answer<void>> RestoreOffsets(std::vector<node::v1::GroupOffsets> groups);
  host::Task<Answer<void>> ImportOffsets(node::v1::GroupOffsets group);
  // Fits the backup to this cluster and to the request, and describes the result.
  Answer<Response> Prepare(const Request& request, NamedBackup& backup) const;

  const metadata::Image& image() const;

  const RestoreDependencies with_;
  TaskScope scope_;
  ControllerCalls controller_{with_, scope_};
};

}  // namespace weir::tier
