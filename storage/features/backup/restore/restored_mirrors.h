// SPDX-License-Identifier: Apache-2.0
// What the mirrors of a backup become in the new cluster (docs/design/restore.md). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/mirror.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

bool CanFollowSource(const Backup& backup, const TopicId& id);

// A tail lists open transactions as aborted, but the source may commit them. So a topic that can
// follow its source again ends before them, and copies them anew.
void DropMirroredTails(Backup& backup);

// Refuses if the cluster has a mirror of the same name and another source.
Answer<void> CheckMirrorsFit(const Backup& backup, const metadata::Image& cluster);

// Nothing for a topic that no mirror has copied.
std::optional<metadata::MirroredTopic> RestoredMirroring(const Backup& backup, const TopicId& id);
// Nothing if the partition has the defaults.
std::optional<metadata::MirroredPartition> RestoredMirroring(const Backup& backup,
                                                             const PartitionId& id);

// One sentence or two for each mirror.
std::vector<std::string> MirrorWarnings(const Backup& backup, const metadata::Image& cluster);

}  // namespace weir::tier
