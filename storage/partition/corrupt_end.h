// SPDX-License-Identifier: Apache-2.0
// A new leader's log may end with a corrupt range that no other replica has. No follower can fetch
// past it, so nothing more could be committed. The leader truncates the range once it knows that it
// was never committed, and appends nothing behind it until then.
#pragma once

#include <optional>

#include "storage/partition/local_replica.h"

namespace weir::partition {

// Fails with a retriable error while the leader's log ends with such a range above the high
// watermark.
Answer<void> CheckEndIsIntact(const LocalReplica& replica);

// Where that range begins, if it is known to be uncommitted and no follower can repair it.
std::optional<Offset> UncommittedCorruptEnd(const LocalReplica& replica);

}  // namespace weir::partition
