// SPDX-License-Identifier: Apache-2.0
// What the claim and the maintenance request from the active controller. One strand.
#pragma once

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/features/tiering/upload/committer.h"

namespace weir::tier {

// Fails if the cluster already has another claim.
void RequestClaim(const CallController& call, const ClusterId& origin,
                  Callback<void(Result<void>)> done);

// An image of the returned index has the registration.
void RequestBackupRegistration(const CallController& call, int64_t token,
                               Callback<void(Result<LogIndex>)> done);

// An image of this index has all that was committed before the call.
void RequestMetadataIndex(const CallController& call, Callback<void(Result<LogIndex>)> done);

}  // namespace weir::tier
