// SPDX-License-Identifier: Apache-2.0
// Compaction rewrites a segment under the same name. After lost writes, the checkpoint and the
// files can therefore both be intact, and yet describe different versions of that segment. The
// records that only one of them knows would then look like a gap.
#pragma once

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/folder.h"

namespace weir::log {

// Compares each listed segment with its identifiers. If the checkpoint is the older of the two,
// `folder` gets one that ends before that segment, and the result is true. If the segment is older,
// it is set aside, and so counts as missing. The pointers outlive the call.
host::Task<Result<bool>> ReconcileSegmentVersions(host::Disk* disk, Folder* folder);

}  // namespace weir::log
