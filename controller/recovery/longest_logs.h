// SPDX-License-Identifier: Apache-2.0
// Who is to lead what a recovery has left in doubt, by where the replicas say that their logs end:
// soft state of the active controller. Pure.
#pragma once

#include <map>
#include <optional>

#include "common/base/time.h"
#include "common/metadata/image.h"
#include "common/metadata/log_report.h"

namespace weir::recovery {

struct LogEnd {
  LeaderEpoch last_epoch;
  Offset end;
};

struct LongestLog {
  NodeId node;
  LeaderEpoch last_epoch;
};

class LongestLogs {
 public:
  // The node that is to lead, once enough replicas have spoken for decide::ChooseLeader.
  std::optional<LongestLog> Heard(const metadata::Image& image, const PartitionId& id, NodeId node,
                                  LogEnd end, Instant now);

 private:
  struct Comparison {
    Instant begun;
    std::map<NodeId, metadata::ReplicaLog> said;
  };

  std::map<PartitionId, Comparison> comparisons_;
};

}  // namespace weir::recovery
