// SPDX-License-Identifier: Apache-2.0
// Reads and verifies the sections that follow a data object's batches, without a cache. One strand.
// The store outlives the tasks, and errors name the key.
#pragma once

#include <vector>

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/object_store.h"
#include "common/host/task.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/log/producers.h"

namespace weir::tier {

host::Task<Result<ObjectIndex>> LoadIndex(host::ObjectStore& store, PartitionKeys keys,
                                          ManifestEntry object);

// The producer state at `remote.end`. An empty remote log has none, and the task then finishes
// without suspending.
host::Task<Result<log::Producers>> LoadProducers(host::Host host, PartitionKeys keys,
                                                 metadata::RemoteLog remote);

// As MarkersBeyond, for the last object of a remote log that is not empty.
host::Task<Result<std::vector<records::Marker>>> LoadMarkersBeyond(host::Host host,
                                                                   PartitionKeys keys,
                                                                   metadata::RemoteLog remote);

}  // namespace weir::tier
