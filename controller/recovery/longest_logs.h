// SPDX-License-Identifier: Apache-2.0
// Who is to lead what a recovery has left in doubt, by where the replicas say that their logs end:
// soft state of the active controller. Pure.
#pragma once

#include <map>
#include <optional>

#include "common/base/time.h"
#include "common/metadata/image.h"

namespace weir::recovery {

// A later epoch counts before more records: its leader had all that was committed.
struct LogEnd {
  LeaderEpoch last_epoch;
  Offset end;
  auto operator<=>(const LogEnd&) const = default;
};

struct LongestLog {
  NodeId node;
  LeaderEpoch last_epoch;
};

class LongestLogs {
 public:
  // The node that is to lead, once all replicas have spoken; or, after a while, once those that
  // have not are too few to have acknowledged anything among themselves.
  std::optional<LongestLog> Heard(const metadata::Image& image, const PartitionId& id, NodeId node,
                                  LogEnd end, Instant now);

 private:
  struct Said {
    NodeEpoch life;
    LogEnd end;
  };
  struct Comparison {
    Instant begun;
    std::map<NodeId, Said> said;
  };

  std::map<PartitionId, Comparison> comparisons_;
};

}  // namespace weir::recovery
