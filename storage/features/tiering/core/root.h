// SPDX-License-Identifier: Apache-2.0
// The content of metadata::RemoteLog::root: the manifest's name, and what retention, compaction,
// the sweep and a restore need to know without a request to the bucket. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/offset_ranges.h"

namespace weir::tier {

// What a cluster wrote after the backup from which it was restored. Those objects stay for its
// later backups, but their records are not this log's.
struct AbandonedHistory {
  // The backup's manifest, and its remote end.
  Serial after;
  Offset end;
  // The restore's own objects have this epoch.
  LeaderEpoch until;

  bool operator==(const AbandonedHistory&) const = default;
  bool Covers(const ObjectId& id, Offset base) const {
    return id.serial.epoch < until && (id.serial > after || base >= end);
  }
};

struct Root {
  struct OldestObject {
    Offset end;
    int64_t bytes = 0;
    WallTime retention_time = kNoTime;
    bool operator==(const OldestObject&) const = default;
  };

  // Nothing while the remote log is empty. The manifest may still list objects below the log's
  // start, because DeleteRecords does not wait for the bucket. A later commit drops them.
  std::optional<ObjectId> manifest = {};
  // No later root references an object below the floor that this root does not reference.
  Serial floor = {};
  int64_t object_count = 0;
  OldestObject oldest = {};
  WallTime largest_timestamp = kNoTime;
  // The latest of all objects. Nothing if an earlier release has written the root.
  std::optional<WallTime> retention_time = {};

  // When tiering was turned on.
  WallTime activated_at = kNoTime;
  // Every record that was committed before this time is below the remote log's end. An idle
  // partition commits nothing, so it can be complete up to a much later time.
  WallTime complete_until = kNoTime;

  // Of the objects that end above RemoteLog::clean_end: their size, and the first one's
  // first_timestamp.
  int64_t dirty_bytes = 0;
  WallTime dirty_since = kNoTime;
  // The earliest of all objects.
  std::optional<WallTime> tombstone_deadline = {};

  // Grows when a commit replaces objects or leaves uploads behind. While it and the leader epoch
  // stay the same, the only new unreferenced data objects are those below the oldest object.
  int64_t discard_count = 0;
  // Objects in these ranges are reported missing or corrupt, so replicas keep their copies.
  OffsetRanges damaged = {};
  // Tiering is being turned off: the replicas download what they lack, and delete nothing more.
  bool is_draining = false;
  // One for each restore of the cluster, the latest last.
  std::vector<AbandonedHistory> abandoned = {};

  bool operator==(const Root&) const = default;
};

std::string EncodeRoot(const Root& root);
// Empty bytes are a Root without objects. kCorrupt, or kInvalid for a later version of the format.
Result<Root> DecodeRoot(std::string_view bytes);

}  // namespace weir::tier
