// SPDX-License-Identifier: Apache-2.0
// Serves Restores.CreateBackup: any node passes the request to the one that maintains the bucket.
// One strand. The core and the tier outlive each task.
#pragma once

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/shard_tier.h"
#include "storage/shard/shard_core.h"

namespace weir::tier {

host::Task<Answer<admin::v1::CreateBackupResponse>> ForwardCreateBackup(
    const storage::ShardCore* core, admin::v1::CreateBackupRequest request);

// `tier` is that of the node's first shard.
host::Task<Answer<admin::v1::CreateBackupResponse>> CreateBackup(
    const ShardTier* tier, admin::v1::CreateBackupRequest request);

}  // namespace weir::tier
