// SPDX-License-Identifier: Apache-2.0
// Builds the next object for offsets that are in neither the remote log nor the leader's log. After
// a recovery of older metadata, the bucket has them in objects that no manifest lists. One strand.
#pragma once

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/offset_ranges.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/unlisted_objects.h"
#include "storage/features/tiering/upload/object_cutter.h"

namespace weir::tier {

// The object that has the gap's first offset. If none has, it shortens `gap` to the next object.
host::Task<Result<std::optional<UnlistedObject>>> FindGapSource(host::Host host, PartitionKeys keys,
                                                                Root root, OffsetRange& gap);

// It is a copy, because the sweep takes the original for garbage. Up to the next offset that the
// bucket has, it is a MissingEntry. `after_gap` is the producer state at the gap's end.
host::Task<Result<CutObject>> CutGapObject(host::Host host, PartitionKeys keys,
                                           metadata::RemoteLog remote, OffsetRange gap,
                                           log::Producers after_gap);

}  // namespace weir::tier
