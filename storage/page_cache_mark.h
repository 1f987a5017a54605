// SPDX-License-Identifier: Apache-2.0
// Tells the crash of a process from that of its machine. A file in each data directory names the
// page cache through which its logs are written, which a machine gets anew with each boot.
#pragma once

#include "common/host/disk.h"
#include "common/host/task.h"

namespace weir::storage {

// Call it once every log is recovered. After a failure, the next crash counts as the machine's.
host::Task<void> MarkPageCache(host::Disk* disk);
// It is false if the file is missing or corrupt.
host::Task<bool> HasMarkedPageCache(host::Disk* disk);

}  // namespace weir::storage
