// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/compaction/core/plan.h"

#include <algorithm>
#include <cstdint>

#include "common/base/planted_bug.h"

namespace weir::tier {

compaction::Cleanable EstimateCleanable(const metadata::RemoteLog& remote, const Root& root,
                                        compaction::CompactionConfig config,
                                        std::optional<WallTime> now) {
  config.lag_ms_min = 0;
  CleanableRange range(remote, root, config, now);
  range.Extend({.id = {},
                .base = range.cleanable().first_dirty,
                .end = remote.end,
                .bytes = root.dirty_bytes,
                .first_timestamp = root.dirty_since});
  return range.cleanable();
}

CleanableRange::CleanableRange(const metadata::RemoteLog& remote, const Root& root,
                               const compaction::CompactionConfig& config,
                               std::optional<WallTime> now)
    : config_(config), now_(now) {
  cleanable_.first_dirty = cleanable_.end = std::max(remote.start, remote.clean_end);
  cleanable_.clean_bytes =
      static_cast<uint64_t>(std::max<int64_t>(0, remote.bytes - root.dirty_bytes));
}

bool CleanableRange::Extend(const ManifestEntry& object) {
  const compaction::LogExtent extent{.start = cleanable_.end,
                                     .end = object.end,
                                     .stable_end = object.end,
                                     .clean_end = std::nullopt,
                                     .closed = {{.base = object.base,
                                                 .end = object.end,
                                                 .bytes = static_cast<uint64_t>(object.bytes),
                                                 .first_timestamp = object.first_timestamp,
                                                 .max_timestamp = object.largest_timestamp}}};
  const compaction::Cleanable found = compaction::FindCleanable(extent, config_, now_);
  if (found.end != object.end) return false;
  cleanable_.end = found.end;
  cleanable_.dirty_bytes += found.dirty_bytes;
  cleanable_.overdue_ms = std::max(cleanable_.overdue_ms, found.overdue_ms);
  return true;
}

Offset TombstoneLimit(const metadata::RemoteLog& remote, Offset clean_everywhere) {
  if (PLANTED_BUG("tiering: a tombstone leaves the bucket before the replicas are clean")) {
    return remote.clean_end;
  }
  return std::min(remote.clean_end, clean_everywhere);
}

}  // namespace weir::tier
