// SPDX-License-Identifier: Apache-2.0
// What a restore brings back, for the operator who confirms it. Pure.
#pragma once

#include <string>

#include "common/base/error_code.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// The cluster into which a backup is restored.
struct RestoreTarget {
  const metadata::Image& image;
  WallTime now;
  std::string audit_topic = {};
  bool enforces_acls = true;
};

// Fits `backup` to the cluster and to the request, and describes the result.
Answer<admin::v1::RestoreClusterResponse> PrepareRestore(
    const admin::v1::RestoreClusterRequest& request, const RestoreTarget& target, Backup& backup);

// All but the location. `cluster` is the new cluster's image.
admin::v1::RestoreClusterResponse PreviewRestore(const Backup& backup,
                                                 const metadata::Image& cluster,
                                                 bool enforces_acls);

admin::v1::RestoreTopicResponse PreviewTopicRestore(const Backup& backup, const TopicId& topic,
                                                    const metadata::Image& cluster);

// Says if the topic's retention.ms would delete restored records at once.
void AddExpiryWarning(const Backup& backup, const TopicId& topic, WallTime now,
                      admin::v1::RestoreTopicResponse& out);

}  // namespace weir::tier
