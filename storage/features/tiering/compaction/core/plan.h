// SPDX-License-Identifier: Apache-2.0
// When a remote log is compacted, and how far. The rules are those of a local log, with objects in
// the place of segments. Pure.
#pragma once

#include <optional>

#include "common/metadata/remote_log.h"
#include "storage/compaction/core/plan.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {

// From the metadata alone. It ignores min.compaction.lag.ms, so it may find too much.
compaction::Cleanable EstimateCleanable(const metadata::RemoteLog& remote, const Root& root,
                                        compaction::CompactionConfig config,
                                        std::optional<WallTime> now);

// The exact range, from the objects that end above the clean end.
class CleanableRange {
 public:
  CleanableRange(const metadata::RemoteLog& remote, const Root& root,
                 const compaction::CompactionConfig& config, std::optional<WallTime> now);

  // Takes the next object. False if it is too young, which ends the range.
  bool Extend(const ManifestEntry& object);

  const compaction::Cleanable& cleanable() const { return cleanable_; }

 private:
  const compaction::CompactionConfig config_;
  const std::optional<WallTime> now_;
  compaction::Cleanable cleanable_;
};

// Tombstones and markers may be removed below this offset: neither an object nor a replica's local
// log has a record that they delete. `clean_everywhere` is that of the local logs.
Offset TombstoneLimit(const metadata::RemoteLog& remote, Offset clean_everywhere);

}  // namespace weir::tier
