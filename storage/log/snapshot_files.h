// SPDX-License-Identifier: Apache-2.0
// The files of a log's producer snapshots. One that the records could not rebuild has a second
// copy, because no other replica repairs it. The disk outlives each call.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/producer_snapshot.h"

namespace weir::log {

// The name of the snapshot itself follows.
inline constexpr std::string_view kSnapshotCopyPrefix = "weir-copy-";

// Returns nothing if neither file is intact.
host::Task<Result<std::optional<ProducerSnapshot>>> ReadSnapshot(host::Disk* disk,
                                                                 std::string folder, Offset end);
// It does without the copy on a full disk, where the snapshot may be what frees some space.
host::Task<Result<void>> WriteSnapshotCopy(host::Disk* disk, std::string folder, Offset end,
                                           std::string encoded);
host::Task<Result<void>> RemoveSnapshot(host::Disk* disk, std::string folder, Offset end);

}  // namespace weir::log
