// SPDX-License-Identifier: Apache-2.0
// Finds and reads a partition's data objects without a manifest. Some of them may be garbage. One
// strand.
#pragma once

#include <optional>
#include <vector>

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {

struct UnlistedKey {
  Offset base;
  ObjectId id;
};

struct UnlistedObject {
  ManifestEntry entry;
  DataObject content;
};

// A partition that was added after a restore may have existed in the abandoned history too. Until
// its `log` has a root, partition 0 tells which leader epochs that history had.
metadata::RemoteLog WithAbandonedHistory(metadata::RemoteLog log, const metadata::Image& image,
                                         const PartitionId& id);

// All of the partition's, or those that begin at `base`, except those that a restore has abandoned
// according to `root`. The last that was written comes first.
host::Task<Result<std::vector<UnlistedKey>>> ListDataObjects(host::Host host, PartitionKeys keys,
                                                             Root root, std::optional<Offset> base);

// It is verified. Nothing if it is gone or corrupt.
host::Task<Result<std::optional<UnlistedObject>>> ReadUnlisted(host::Host host, PartitionKeys keys,
                                                               UnlistedKey key);

// How far the objects go that are later than a root.
struct UnlistedEnd {
  // The intact one with the highest base offset.
  std::optional<UnlistedObject> intact;
  // It is beyond that object if later ones are corrupt or missing.
  Offset end;
  // No batch below `end` has a later epoch.
  LeaderEpoch epoch = kNoLeaderEpoch;
};

host::Task<Result<UnlistedEnd>> FindUnlistedEnd(host::Host host, PartitionKeys keys, Root root);

// The lowest offset of the objects that are later than `root`, lost ones too, or Offset::Max().
host::Task<Result<Offset>> FindUnlistedStart(host::Host host, PartitionKeys keys, Root root);

}  // namespace weir::tier
