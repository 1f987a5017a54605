// SPDX-License-Identifier: Apache-2.0
// ACLs, their filters and quota entities as messages of the admin API, and back. Refusals are
// INVALID_REQUEST. Pure.
#pragma once

#include "common/base/error_code.h"
#include "common/security/acl.h"
#include "common/security/state.h"
#include "proto/admin/security.pb.h"

namespace weir::security {

admin::v1::Acl ToMessage(const Acl& acl);
admin::v1::AclFilter ToMessage(const AclFilter& filter);
admin::v1::QuotaEntity ToMessage(const QuotaEntity& entity);

// Checks only that each enum is known.
Answer<Acl> FromMessage(const admin::v1::Acl& message);
Answer<AclFilter> FromMessage(const admin::v1::AclFilter& message);
// The entity is normalized.
Answer<QuotaEntity> FromMessage(const admin::v1::QuotaEntity& message);

}  // namespace weir::security
