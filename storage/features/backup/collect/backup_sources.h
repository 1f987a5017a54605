// SPDX-License-Identifier: Apache-2.0
// What the node that writes a backup needs of its shard. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "proto/tiering/backup.pb.h"
#include "storage/features/backup/collect/schema_pages.h"

namespace weir::coordinator {
class Peers;
}  // namespace weir::coordinator

namespace weir::storage {
class InternalClient;
}  // namespace weir::storage

namespace weir::tier {

// Since when a node has failed to write the successor of one backup.
struct BackupFailures {
  std::optional<BackupName> after;
  std::optional<Instant> since;
};

// Whatever it refers to outlives the backup's task.
struct BackupSources {
  coordinator::Peers& peers;
  const storage::InternalClient& client;
  // As in storage::ShardCore.
  std::function<host::Task<Result<v1::Backup>>(metadata::Image)> back_up_features;
  storage::SchemaArchive& schema_archive;
  SchemaPageWriter& schema_pages;
  BackupFailures& failures;
  // Completes when the image of `peers` has all that the controller had committed before the call.
  std::function<void(Callback<void(Result<void>)>)> catch_up;
  // Completes when that image has the token in its history of backups.
  std::function<void(int64_t token, Callback<void(Result<void>)>)> register_backup;
  int64_t offset_bytes_max = 0;
};

}  // namespace weir::tier
