// SPDX-License-Identifier: Apache-2.0
// The latest health report of each shard of each storage node, and the latest security report of
// each process. Bounded, and a report that is not repeated expires. Pure.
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
  Answer<void> Put(node::v1::SecurityReport report, Instant now);
  // These drop what has expired.
  std::vector<node::v1::HealthReport> Current(Instant now);
  std::vector<node::v1::SecurityReport> CurrentSecurity(Instant now);

 private:
  template <class Report>
  struct Received {
    Report report;
    Instant at;
  };

  // By node and shard.
  std::map<std::pair<NodeId, uint32_t>, Received<node::v1::HealthReport>> reports_;
  // By whether it is a controller's, and by id.
  std::map<std::pair<bool, int32_t>, Received<node::v1::SecurityReport>> security_;
};

}  // namespace weir::service
