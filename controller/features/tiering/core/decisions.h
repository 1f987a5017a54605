// SPDX-License-Identifier: Apache-2.0
// The decisions about tiered storage. Repeating one that was applied changes nothing. Pure.
#pragma once

#include <cstddef>
#include <cstdint>

#include "controller/decide/decisions.h"
#include "controller/decide/restoration.h"
#include "controller/features/tiering/core/commands.h"

namespace weir::decide {

// With these, the commits of one request fit in one entry.
inline constexpr size_t kRemoteLogCommitsMax = 1'000;
inline constexpr size_t kRootBytesMax = 1'024;

// Each commit is accepted or refused on its own.
Decision Decide(const metadata::Image& tip, const CommitRemoteLogs& command, Now now);
Decision Decide(const metadata::Image& tip, const ClaimBucket& command, Now now);

Answer<void> RestoreRemoteLog(Restoration& entry, metadata::v1::Record record);

}  // namespace weir::decide
