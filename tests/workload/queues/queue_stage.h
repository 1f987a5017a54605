// SPDX-License-Identifier: Apache-2.0
// What the clients of one queue share: their history, and the two facts about the servers that its
// checkers need and that no response carries. The cluster outlives this.
#pragma once

#include <vector>

#include "tests/checker/queues/queue_history.h"
#include "tests/cluster/cluster.h"
#include "tests/workload/coordinated/actors.h"

namespace weir::workload {

class QueueStage : public Stage {
 public:
  explicit QueueStage(cluster::Cluster& cluster);

  // Note the time, and the leader epochs in which `node` can have served the request.
  checker::ShareExchange BeginExchange(NodeId node, const PartitionId& partition) const;
  void EndExchange(NodeId node, const PartitionId& partition,
                   checker::ShareExchange& exchange) const;

  // Called after every event of the world.
  void MeasureClocks();
  // The largest difference so far between wall clocks that the cluster would believe.
  Duration clock_skew() const { return ahead_max_ + behind_max_; }

  checker::QueueHistory history;

 private:
  cluster::Cluster& cluster_;
  std::vector<const host::Clock*> server_clocks_;
  WallTime measured_at_;
  Duration ahead_max_{};
  Duration behind_max_{};
};

}  // namespace weir::workload
