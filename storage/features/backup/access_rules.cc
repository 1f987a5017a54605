// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/access_rules.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/restore.pb.h"
#include "proto/node/group_offsets.pb.h"
#include "proto/node/node_backups.pb.h"
#include "proto/node/restore_points.pb.h"

namespace weir::tier {

access::RuleTable BackupAccessRules() {
  static constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
      {admin::v1::Restores::kCreateBackup, access::kAlterCluster},
      {admin::v1::Restores::kDiscardBackups, access::kAlterCluster},
      {admin::v1::Restores::kGetBackups, access::kDescribeCluster},
      {admin::v1::Restores::kRestoreCluster, access::kAlterCluster},
      {admin::v1::Restores::kRestoreTopic, access::kAlterCluster},
      {node::v1::GroupBackup::kExportOffsets, access::kNodes},
      {node::v1::GroupBackup::kImportOffsets, access::kNodes},
      {node::v1::NodeBackups::kCreateBackup, access::kNodes},
      {node::v1::RestorePoints::kCollectCuts, access::kNodes},
      {node::v1::RestorePoints::kCutLogs, access::kNodes},
      {node::v1::RestorePoints::kHoldLogStarts, access::kNodes},
      {node::v1::RestorePoints::kPauseCommits, access::kNodes},
      {node::v1::RestorePoints::kResumeCommits, access::kNodes},
      {node::v1::RestorePoints::kSnapshotGroups, access::kNodes},
  };
  return kRules;
}

}  // namespace weir::tier
