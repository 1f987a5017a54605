// SPDX-License-Identifier: Apache-2.0
// Which of a partition's objects the sweep deletes, and how much it must list to find them. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

// A partition as the image of a backup describes it.
struct SweepTarget {
  // One that was never tiered references nothing. Of one that does not exist, nothing is settled.
  static Result<SweepTarget> Of(const metadata::Image& image, const PartitionId& id);

  // Whether an object that the manifest does not reference can never be committed any more.
  bool IsSettled(const ObjectId& id) const;

  PartitionKeys keys;
  int64_t generation = 0;
  LeaderEpoch leader_epoch;
  std::optional<ObjectId> manifest;
  Serial floor;
  int64_t discard_count = 0;
  // Of the manifest's first object, and of the remote log.
  Offset oldest_end;
  Offset end;
};

// An object is garbage only if it is for both: a rebuilt manifest can reference one anew.
struct SweepTargets {
  SweepTarget current;
  // As of the oldest backup that is kept.
  SweepTarget kept;
};

// What the last successful sweep of a partition left.
struct SweptPartition {
  SweepTargets targets;
  // When its data objects were last listed completely.
  Instant listed_at;
  // It had unreferenced objects below its end that were not settled.
  bool has_unsettled = false;
};

enum class SweepScope {
  kNothing,
  // Only uploads were committed: the garbage is older versions of the manifest.
  kManifests,
  // Retention has also dropped objects, which come first in a listing.
  kExpired,
  kEverything,
};

// `last` is null if the partition has not been swept by this process, or if that failed.
SweepScope ChooseSweepScope(const SweepTargets& targets, const SweptPartition* last, Instant now,
                            Duration listing_interval);

}  // namespace weir::tier
