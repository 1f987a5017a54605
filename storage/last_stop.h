// SPDX-License-Identifier: Apache-2.0
// How the last process that used a data directory has ended, which says how far recovery can trust
// the ends of its logs. Two small files record it. If one is missing or corrupt, the worse is
// assumed.
#pragma once

#include <cstdint>

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"

namespace weir::storage {

// In the order of what may be lost.
enum class LastStop : uint8_t {
  // The logs are synced, and the saved high watermarks reveal one that has become shorter since.
  kClean,
  // The page cache still has all that was written.
  kKill,
  kPowerFailure,
};

// It precedes the opening of any log, because it also removes the mark of a clean stop.
host::Task<Result<LastStop>> TakeLastStop(host::Disk* disk);
// It follows the recovery of every log. Until it has succeeded, a crash counts as a power failure.
host::Task<Result<void>> MarkLogsOpen(host::Disk* disk);
// It follows the closing of every log, and the last write of the high watermarks.
host::Task<Result<void>> MarkLogsClosed(host::Disk* disk);

}  // namespace weir::storage
