// SPDX-License-Identifier: Apache-2.0
// Keeps a restored cluster's objects apart from those of the history that it abandons. One strand.
#pragma once

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// Raises a topic's leader epochs to the highest of them and of its objects. A quorum recovery or
// another restore after `backup` skips more epochs than this restore would. It outlives the task.
host::Task<Result<void>> SkipLaterEpochs(host::Host host, Backup& backup);

}  // namespace weir::tier
