// SPDX-License-Identifier: Apache-2.0
// Applies retention.ms and retention.bytes to a tiered partition: to its objects, and after them to
// the local segments that are not uploaded. Pure.
#pragma once

#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/manifest_edit.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/plan/upload_plan.h"
#include "storage/log/retention.h"

namespace weir::tier {

struct ExpiryPlan {
  // For the next edit of the manifest.
  Expiry expiry;
  // The oldest object has expired, so an edit is due.
  bool drops_objects = false;
  // The log start offset. It rises here only if no object is left.
  Offset start;
  // How long until retention.ms changes this plan.
  std::optional<Duration> expires_in = {};
};

// Without an agreed time, `now`, nothing expires by age.
ExpiryPlan PlanExpiry(const log::RetentionRules& rules, const metadata::RemoteLog& remote,
                      const Root& root, const LocalLog& log, std::optional<WallTime> now);

}  // namespace weir::tier
