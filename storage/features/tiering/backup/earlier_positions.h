// SPDX-License-Identifier: Apache-2.0
// What a backup takes over from the one before it: positions that it cannot read, and those to
// which a restore can move back (docs/design/restore.md#short-partitions). Pure.
#pragma once

#include "storage/features/tiering/backup/backup.h"

namespace weir::tier {

// The targets' partitions may have changed since an earlier backup.
RoutePositions WithoutProducers(RoutePositions positions);

// For the groups whose coordinator was unavailable.
void TakeOverUnavailableGroups(const Backup& previous, Backup& backup);

// For Backup::safe.
Positions SafePositions(const Backup& previous, const Backup& backup);

}  // namespace weir::tier
