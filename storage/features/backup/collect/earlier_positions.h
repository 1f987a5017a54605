// SPDX-License-Identifier: Apache-2.0
// What a backup takes over from the one before it: positions that it cannot read, and those to
// which a restore can move back (docs/design/restore.md#short-partitions). Pure.
#pragma once

#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// Those `positions` of `previous` whose route and source are still the same. They have no
// producers, because the targets' partitions may have changed.
RoutePositions CarriedOver(RoutePositions positions, const Backup& previous, const Backup& backup);

// For the groups whose coordinator was unavailable.
void TakeOverUnavailableGroups(const Backup& previous, Backup& backup);

// For Backup::safe.
Positions SafePositions(const Backup& previous, const Backup& backup);

}  // namespace weir::tier
