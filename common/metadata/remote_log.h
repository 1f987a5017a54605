// SPDX-License-Identifier: Apache-2.0
// What the metadata says about tiered storage (docs/design/tiered-storage.md). Values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"

namespace weir::metadata {

// The part of a partition that is in the bucket. Only the partition's leader changes it, and it
// exists from the first commit until the topic is deleted.
struct RemoteLog {
  // Grows by one with each commit. A commit names the generation that it replaces.
  int64_t generation = 0;
  // False after tiering was turned off. It is empty then, and the local log alone counts.
  bool is_active = false;
  // The log start offset. Invariant: start <= end, and neither falls while it is active.
  Offset start;
  // Each record in [start, end) is committed, stable and in the bucket.
  Offset end;
  // The leader epoch of the last batch below `end`; kNoLeaderEpoch while it is empty.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  // The objects are compacted up to here.
  Offset clean_end;
  // Of the record batches in the objects.
  int64_t bytes = 0;
  // A serialized weir.tier.v1.Root, which names the manifest. Only storage/features/tiering reads
  // it.
  std::string root;

  bool is_empty() const { return start == end; }
  bool operator==(const RemoteLog&) const = default;
};

// The cluster's claim to a prefix of the bucket.
struct BucketClaim {
  // A random id from the first claim. It is in every key, and restored clusters inherit it.
  // Nil: the cluster has claimed nothing.
  ClusterId origin;
  // How many restores lie between the first claim and this one.
  int32_t restore_count = 0;
  // A restore has begun and not finished. Nothing is backed up or swept meanwhile.
  bool is_restoring = false;

  bool operator==(const BucketClaim&) const = default;
};

// A backup is registered before it is written. Metadata that has gone back in time lacks the later
// registrations, however long its log becomes.
struct RegisteredBackup {
  // Of the entry that registered it.
  LogIndex index;
  // A unique number that is also in the backup's name.
  int64_t token = 0;

  bool operator==(const RegisteredBackup&) const = default;
};

// The latest registrations, oldest first.
using BackupHistory = std::vector<RegisteredBackup>;
inline constexpr size_t kBackupHistoryMax = 16;

}  // namespace weir::metadata
