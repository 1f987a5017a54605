// SPDX-License-Identifier: Apache-2.0
// Makes this cluster's quotas follow the source's. One strand.
#pragma once

#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/sync_status.h"

namespace weir::mirror {

// Its arguments end with the scope. Rounds may overlap.
host::Task<RoundResult> FollowQuotas(const Scope* scope, SourceSnapshot* snapshot);

}  // namespace weir::mirror
