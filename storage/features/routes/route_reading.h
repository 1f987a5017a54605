// SPDX-License-Identifier: Apache-2.0
// What one shard knows of a route, for metrics. A value.
#pragma once

#include <string>
#include <vector>

#include "common/base/time.h"
#include "proto/node/routing.pb.h"
#include "storage/metrics/lag.h"

namespace weir::route {

struct RouteReading {
  std::string name;
  // Since the process started.
  node::v1::RouteCounts totals;
  // Those of its partitions with a known position.
  std::vector<metrics::Reader> readers = {};
  bool has_unknown_position = false;
  Duration stuck_for{};
};

}  // namespace weir::route
