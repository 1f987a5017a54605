// SPDX-License-Identifier: Apache-2.0
// Who may call the gRPC methods of this feature.
#pragma once

#include "common/access/grpc/rules/method_rules.h"

namespace weir::route {

access::RuleTable AccessRules();

}  // namespace weir::route
