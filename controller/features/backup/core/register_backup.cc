// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "common/metadata/remote_log_records.h"
#include "common/metadata/tiering.h"
#include "controller/decide/draft.h"
#include "controller/features/backup/core/decisions.h"

namespace weir::decide {

Decision Decide(const metadata::Image& tip, const RegisterBackup& command, Now /*now*/) {
  if (tip.bucket.origin.is_nil() || tip.bucket.is_restoring) {
    return RefuseDecision(ErrorCode::kPolicyViolation, "a backup needs a settled claim");
  }
  metadata::BackupHistory history = tip.backups;
  if (std::ranges::count(history, command.token, &metadata::RegisteredBackup::token) > 0) {
    return {std::nullopt, Decided{}};
  }
  if (history.size() >= metadata::kBackupHistoryMax) history.erase(history.begin());
  history.push_back({.index = metadata::NextIndex(tip), .token = command.token});
  Draft draft(tip);
  draft.Add(metadata::ToRecord(history));
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
