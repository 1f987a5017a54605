// SPDX-License-Identifier: Apache-2.0
// Reads and writes the markers that say which cluster owns a prefix. One strand; the host has an
// object store, and outlives each task.
#pragma once

#include "common/host/host.h"
#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/claim/markers.h"

namespace weir::tier {

// If no marker is left, each folder of a cluster stands for one.
host::Task<Result<Owners>> ListOwners(host::ObjectStore& store);

// Writes `marker`, and succeeds if it has no rival afterwards. So at most one of several clusters
// succeeds. It may be repeated. kInUse: another cluster has a marker. kUnavailable: another cluster
// is trying at this moment, and a later attempt will tell which one won.
host::Task<Result<void>> AcquirePrefix(host::Host host, OwnerMarker marker);

}  // namespace weir::tier
