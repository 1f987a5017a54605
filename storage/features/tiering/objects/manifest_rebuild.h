// SPDX-License-Identifier: Apache-2.0
// Finds the data objects that a lost manifest or page has listed
// (docs/design/tiered-storage.md#repairing-objects). One strand.
#pragma once

#include <optional>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/manifest.h"

namespace weir::tier {

struct RebuiltEntries {
  std::vector<ManifestEntry> objects;
  // Some are a MissingEntry, which has no id yet.
  bool has_missing = false;
};

// `lost` is a page of `remote`, or its root object. Nothing if the objects cannot be told from
// garbage. It reads one object at a time.
host::Task<Result<std::optional<RebuiltEntries>>> RebuildEntries(host::Host host,
                                                                 PartitionKeys keys,
                                                                 metadata::RemoteLog remote,
                                                                 ManifestEntry lost);

// All data objects of the log, or none if its manifest is intact. What cannot be rebuilt is a
// MissingEntry. The log has a manifest.
host::Task<Result<std::vector<ManifestEntry>>> RebuildIfLost(host::Host host, PartitionKeys keys,
                                                             metadata::RemoteLog remote);

}  // namespace weir::tier
