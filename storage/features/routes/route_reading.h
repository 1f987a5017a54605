// SPDX-License-Identifier: Apache-2.0
// What one shard knows of a route, for metrics. A value.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/time.h"
#include "proto/node/routing.pb.h"

namespace weir::route {

struct RouteReading {
  std::string name;
  // Since the process started.
  node::v1::RouteCounts totals;
  int64_t lag = 0;
  Duration stuck_for{};
};

}  // namespace weir::route
