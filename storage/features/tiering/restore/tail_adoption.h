// SPDX-License-Identifier: Apache-2.0
// Makes the tails of a backup part of their remote logs. One strand.
#pragma once

#include <string>

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/backup/backup.h"

namespace weir::tier {

// Copies each tail from `folder` to its partition's objects, and writes a manifest with it. A tail
// that is missing or corrupt is left out, which its cut then says. `backup` outlives the task.
host::Task<Result<void>> AdoptTails(host::Host host, std::string folder, Backup& backup);

}  // namespace weir::tier
