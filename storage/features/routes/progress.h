// SPDX-License-Identifier: Apache-2.0
// Collects a route's progress from the leaders of its source partitions. Runs on the strand of
// `peers`, which outlives the task.
#pragma once

#include <vector>

#include "common/host/task.h"
#include "common/metadata/route.h"
#include "proto/node/routing.pb.h"
#include "storage/coordinator/peers.h"
#include "storage/metrics/lag.h"

namespace weir::route {

// One for each source partition, in order, and none if the source does not exist. A partition whose
// leader does not respond has position -1, and a `stuck_reason` that says so.
host::Task<std::vector<node::v1::RouteProgress>> CollectProgress(coordinator::Peers* peers,
                                                                 metadata::Route route);

struct MeasuredProgress {
  node::v1::RouteProgress progress;
  metrics::Lag lag;
};

// The same, with the number of records that each partition has left.
host::Task<std::vector<MeasuredProgress>> MeasureProgress(coordinator::Peers* peers,
                                                          metadata::Route route);

}  // namespace weir::route
