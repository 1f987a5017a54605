// SPDX-License-Identifier: Apache-2.0
// What a partition has of the data directory in which it lies, and shares with the others there.
#pragma once

#include <cstdint>
#include <memory>

#include "storage/journal/journal.h"
#include "storage/log/log.h"
#include "storage/log/recent_batches.h"
#include "storage/log/recovery_turns.h"
#include "storage/partition/remote_tier.h"

namespace weir::partition {

// The room on the directory's disk, as a follower sees it.
class DiskRoom {
 public:
  virtual ~DiskRoom() = default;
  // So much of what a leader sent is about to be written.
  virtual void TakeFollowed(uint64_t bytes) = 0;
  // What is left is for those who delete: a follower takes nothing more.
  virtual bool is_scarce() const = 0;
};

struct Home {
  // Without one, `flush` syncs file by file.
  journal::Journal* journal = nullptr;
  // Without one, there is always room.
  DiskRoom* room = nullptr;
  log::RecoveryTurns* recoveries = nullptr;
  log::RecentRoom* recent = nullptr;
  std::shared_ptr<log::IndexBudget> index_budget = nullptr;
  // The shard's. Null on a node without a bucket.
  RemoteTier* tier = nullptr;
  // As in log::InDirectory, for the first opening of this replica's log.
  bool has_crashed = false;
  bool has_page_cache = false;
};

}  // namespace weir::partition
