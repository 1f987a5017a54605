// SPDX-License-Identifier: Apache-2.0
// Who may call the gRPC methods of this feature.
#pragma once

#include "common/access/grpc/rules/method_rules.h"

namespace weir::tier {

access::RuleTable AccessRules();

}  // namespace weir::tier
