// SPDX-License-Identifier: Apache-2.0
// What a failback removes from one partition, once it knows what the two logs share. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/metadata/remote_log.h"

namespace weir::mirror {

// As a partition's leader tells them.
struct LogBounds {
  Offset start;
  Offset high_watermark;
  // A source does not tell it, so there it is the high watermark.
  Offset end;
  // kNoLeaderEpoch if the source has none.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  bool may_be_compacted_beyond_bucket = false;
};

// Transactions, by their first offsets.
struct Uncommitted {
  std::set<Offset> aborted = {};
  Offset first_open = Offset::Max();
};

struct RemovalInput {
  LogBounds local;
  Offset source_start;
  Offset shared_end;
  bool is_compacted = false;
  // Null unless it is active.
  const metadata::RemoteLog* remote_log = nullptr;
  bool is_uploading = false;
  // Those across shared_end, which the two logs can end differently.
  Uncommitted at_source = {};
  std::set<Offset> aborted_here = {};
};

struct Removal {
  // Nothing: the leader's log stays as it is.
  std::optional<Offset> truncate_to;
  // These offsets do not come back as they were.
  Offset start;
  Offset end;
  bool is_copied_again = false;
  // Shared records are dropped too, so a route reads them again.
  bool repeats_shared = false;
  // The source has deleted every offset that stays, so only epochs say that it had those records.
  bool is_uncompared = false;
  // How many offsets the source has below the start of a log that stays.
  int64_t deleted_front = 0;
  // Where a group that has read removed records continues.
  Offset resume_at = {};

  int64_t offset_count() const { return end - start; }
};

// POLICY_VIOLATION: some of it is in the bucket.
Answer<Removal> PlanRemoval(const RemovalInput& input);

}  // namespace weir::mirror
