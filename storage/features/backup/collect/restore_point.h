// SPDX-License-Identifier: Apache-2.0
// Takes a restore point for a backup: one moment of all tiered partitions and all groups, at which
// no transaction is half committed (docs/design/restore.md). One strand.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/host/task.h"
#include "proto/node/restore_points.pb.h"
#include "storage/features/backup/collect/backup_sources.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// False if no records would be restored.
bool NeedsRestorePoint(const metadata::Image& image);

class RestorePoint {
 public:
  // The references outlive it. `backup` has its image. If `is_partial`, it goes on without the
  // partitions that are unavailable, and notes them in `backup`.
  RestorePoint(TaskScope& scope, const BackupSources& sources, Backup& backup, bool is_partial);

  uint64_t id() const { return id_; }

  // Pauses the commits of transactions, lets the coordinators and leaders note their state, and
  // resumes the commits.
  host::Task<Result<void>> Take();
  // Waits until the leaders have uploaded what they noted, and puts that into the backup.
  host::Task<Result<void>> CollectCuts(std::string tail_folder);

 private:
  using Partitions = std::set<PartitionId>;
  using Request = node::v1::RestorePointRequest;
  using Cuts = std::vector<node::v1::LogCut>;

  host::Task<Result<void>> NoteStateWhilePaused();
  void Skip(const PartitionId& id);
  host::Task<Result<Cuts>> CallLeaders(rpc::Method<Request, node::v1::RestorePointResponse> method,
                                       const Partitions& partitions, Request request = {});
  Result<void> CheckLeaders(const metadata::Image& image) const;
  Result<void> AddCut(const node::v1::LogCut& collected);

  TaskScope& scope_;
  const BackupSources& sources_;
  Backup& backup_;
  const uint64_t id_;
  const bool is_partial_;
  const Partitions transaction_logs_;
  const Partitions group_logs_;
  const Partitions tiered_;
  // The tiered partitions in the order in which they are cut.
  const std::vector<Partitions> waves_;
  Partitions skipped_;
};

}  // namespace weir::tier
