// SPDX-License-Identifier: Apache-2.0
// What a restore brings back, for the operator who confirms it. Pure.
#pragma once

#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// All but the location. `cluster` is the new cluster's image.
admin::v1::RestoreClusterResponse PreviewRestore(const Backup& backup,
                                                 const metadata::Image& cluster,
                                                 bool enforces_acls);

admin::v1::RestoreTopicResponse PreviewTopicRestore(const Backup& backup, const TopicId& topic,
                                                    const metadata::Image& cluster);

// These name the topics whose retention.ms would delete restored records at once.
void AddExpiryWarnings(const Backup& backup, WallTime now, admin::v1::RestoreClusterResponse& out);
void AddExpiryWarning(const Backup& backup, const TopicId& topic, WallTime now,
                      admin::v1::RestoreTopicResponse& out);

}  // namespace weir::tier
