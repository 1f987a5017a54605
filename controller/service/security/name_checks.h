// SPDX-License-Identifier: Apache-2.0
// Refuses requests that would store an ACL, quota, user or role without the effect that its author
// meant, unless they set allow_unusual_names. What `stored` already has is never refused. Pure.
#pragma once

#include "common/base/error_code.h"
#include "common/security/state.h"
#include "proto/admin/security.pb.h"

namespace weir::service {

// These leave a malformed request to the checks that come after them.
Answer<void> CheckNames(const security::State& stored, const admin::v1::CreateAclsRequest& request);
Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::UpdateQuotaRequest& request);
Answer<void> CheckNames(const security::State& stored, const admin::v1::CreateUserRequest& request);
Answer<void> CheckNames(const security::State& stored, const admin::v1::CreateRoleRequest& request);
Answer<void> CheckNames(const security::State& stored, const admin::v1::UpdateRoleRequest& request);

}  // namespace weir::service
