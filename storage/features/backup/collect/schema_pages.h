// SPDX-License-Identifier: Apache-2.0
// The schema registry's pages in the bucket (docs/design/restore.md#schemas). One strand. The scope
// and the archive outlive each task.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/shard/schema_archive.h"

namespace weir::tier {

// Gives each of a node's backups its pages: those of the one before, if the registry has not
// changed. One backup at a time.
class SchemaPageWriter {
 public:
  // For each backup that the node registers. `history` has it.
  void NoteRegistration(const metadata::BackupHistory& history, int64_t token);

  // The pages have all that was registered before the call. New ones go into `folder`, and must
  // pass the dry run of a restore.
  host::Task<Result<SchemaPages>> Write(TaskScope& scope, storage::SchemaArchive& archive,
                                        std::string folder, Duration loss_window);

 private:
  struct Written {
    std::string revision;
    SchemaPages pages;
    Instant expires_at;
  };

  int64_t last_token_ = 0;
  // Invariant: this node has registered every backup since the one that wrote them.
  std::optional<Written> written_;
};

// Copies the pages of an earlier backup into `folder`.
host::Task<Result<SchemaPages>> CopySchemaPages(TaskScope& scope, SchemaPages pages,
                                                std::string folder);

// Passes the backup's pages to the registry of the cluster that makes restore `restore_count`.
// `backup` outlives the task.
host::Task<Answer<void>> RestoreSchemas(TaskScope& scope, storage::SchemaArchive& archive,
                                        const Backup& backup, int32_t restore_count,
                                        bool is_dry_run);

}  // namespace weir::tier
