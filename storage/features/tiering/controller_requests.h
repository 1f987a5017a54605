// SPDX-License-Identifier: Apache-2.0
// Calls to the active controller, for the work on a bucket. On the shard's strand.
#pragma once

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/shard/shard_core.h"

namespace weir::tier {

// Fails if the cluster already has another claim.
void RequestClaim(const storage::ShardCore* core, const ClusterId& origin,
                  Callback<void(Result<void>)> done);

// Completes when the shard's image has the registration.
void RequestBackupRegistration(const storage::ShardCore* core, int64_t token,
                               Callback<void(Result<void>)> done);

// Completes when the shard's image has all that was committed before the call.
void RequestCatchUp(const storage::ShardCore* core, Callback<void(Result<void>)> done);

}  // namespace weir::tier
