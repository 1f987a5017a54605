// SPDX-License-Identifier: Apache-2.0
// The findings about the addresses that nodes advertise. Pure.
#pragma once

#include "controller/service/findings.h"

namespace weir::service {

// "address_shared".
void FindSharedAddresses(const HealthFacts& facts, Findings& findings);
// "address_unreachable" and "address_unverified".
void FindUnreachedListeners(const HealthFacts& facts, Findings& findings);

}  // namespace weir::service
