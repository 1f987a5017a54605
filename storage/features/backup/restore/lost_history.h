// SPDX-License-Identifier: Apache-2.0
// The backups of a history that the cluster's metadata has lost, and what only they reference. One
// strand.
#pragma once

#include <vector>

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// `backups` is ascending, and was listed before `image` was the controller's latest.
host::Task<Result<admin::v1::DiscardBackupsResponse>> DescribeLostHistory(
    host::Host host, metadata::Image image, std::vector<BackupName> backups);

}  // namespace weir::tier
