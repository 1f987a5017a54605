// SPDX-License-Identifier: Apache-2.0
// The latest health report of each shard of each storage node. Bounded, and a report that is not
// repeated expires. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "proto/node/health.pb.h"

namespace weir::service {

class NodeReports {
 public:
  // Nodes repeat a report every ten seconds.
  static constexpr Duration kLifetime = std::chrono::seconds(30);

  // INVALID_REQUEST: no node sends such a report.
  Answer<void> Put(node::v1::HealthReport report, Instant now);
  // Drops what has expired.
  std::vector<node::v1::HealthReport> Current(Instant now);

 private:
  struct Received {
    node::v1::HealthReport report;
    Instant at;
  };

  // By node and shard.
  std::map<std::pair<NodeId, uint32_t>, Received> reports_;
};

}  // namespace weir::service
