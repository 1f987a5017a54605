// SPDX-License-Identifier: Apache-2.0
// Keeps metadata that has gone back in time from sweeping what only a backup references. Pure.
#pragma once

#include <span>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// `backups` is ascending, and was listed before `image` was the controller's latest. Fails as
// CheckHistory does. A backup that is not registered cannot be compared across a quorum recovery,
// so it also fails for `recovery_hold` after one.
Result<void> CheckSweepAllowed(std::span<const BackupName> backups, const metadata::Image& image,
                               WallTime now, Duration recovery_hold);

}  // namespace weir::tier
