// SPDX-License-Identifier: Apache-2.0
// A copy of what one shard knows about tiered storage, for use on another strand. A value.
#pragma once

#include <optional>
#include <string>

#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/status/usage.h"

namespace weir::tier {

struct Reading {
  Instant at;
  std::string location;
  Status status;
  StoreUsage usage;
  // Of a recent read or check of the claim.
  std::optional<Error> read_failure;
  // On the shard that makes backups: since the newest one, or else since the shard took over.
  std::optional<Duration> backup_age;
};

// Then the shard does not know which objects are damaged. It forgets them when it restarts.
inline bool CannotCheckBucket(const Reading& shard) {
  return shard.read_failure ||
         (shard.status.claim && shard.status.claim->state != ClaimState::kOwned);
}

inline Duration UploadLag(const UploadStatus& upload, Instant now) {
  return now - upload.pending_since.value_or(now);
}

}  // namespace weir::tier
