// SPDX-License-Identifier: Apache-2.0
// Who may call the methods of backups and restores.
#pragma once

#include "common/access/grpc/rules/method_rules.h"

namespace weir::tier {

access::RuleTable BackupAccessRules();

}  // namespace weir::tier
