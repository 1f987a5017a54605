// SPDX-License-Identifier: Apache-2.0
// Moves consumers back whose output may be missing from a partition that comes back short
// (docs/design/restore.md#short-partitions). Pure.
#pragma once

#include "common/base/error_code.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// Lists in `out` the groups that may have written to such a partition, and moves those back that
// `request` names. A route is known to have written to its targets, and always moves back.
Answer<void> Rewind(const admin::v1::RestoreClusterRequest& request, Backup& backup,
                    admin::v1::RestoreClusterResponse& out);

}  // namespace weir::tier
