// SPDX-License-Identifier: Apache-2.0
// The routes' part of a backup: the position that each has stored in each source partition. One
// strand.
#pragma once

#include "storage/shard/shard_core.h"

namespace weir::route {

// A partition without a checkpoint is left out. It fails if a coordinator stays unavailable.
host::Task<Result<storage::BackupPart>> BackUpPositions(storage::InternalClient client,
                                                        metadata::Image image);

}  // namespace weir::route
