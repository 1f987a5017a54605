// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/queues/queue_stage.h"

#include <algorithm>
#include <string>

#include "controller/decide/clocks.h"
#include "storage/storage_node.h"

namespace weir::workload {
namespace {

const partition::Partition* ReplicaOn(cluster::Cluster& cluster, NodeId node,
                                      const PartitionId& partition) {
  const storage::StorageNode* running = cluster.node("node-" + std::to_string(node.value()));
  return running == nullptr ? nullptr : running->Find(partition);
}

}  // namespace

QueueStage::QueueStage(cluster::Cluster& cluster)
    : Stage{cluster.client_process().host(), cluster.kafka_bootstrap()}, cluster_(cluster) {
  for (const auto& names : {cluster.controller_names(), cluster.node_names()}) {
    for (const std::string& name : names) {
      server_clocks_.push_back(&cluster.world().process(name).host().clock);
    }
  }
}

checker::ShareExchange QueueStage::BeginExchange(NodeId node, const PartitionId& partition) const {
  checker::ShareExchange exchange{.sent = host.clock.Now()};
  if (const partition::Partition* replica = ReplicaOn(cluster_, node, partition)) {
    exchange.epoch_min = replica->leading().value_or(replica->last_led() + 1);
  }
  return exchange;
}

void QueueStage::EndExchange(NodeId node, const PartitionId& partition,
                             checker::ShareExchange& exchange) const {
  exchange.received = host.clock.Now();
  const partition::Partition* replica = ReplicaOn(cluster_, node, partition);
  // A node that has restarted meanwhile no longer knows.
  if (replica != nullptr && replica->last_led() >= exchange.epoch_min) {
    exchange.epoch_max = replica->last_led();
  }
}

// A single clock that is off by more than the bound is outvoted, and so excuses nothing.
void QueueStage::MeasureClocks() {
  constexpr Duration kBound = decide::Clocks::kBound;
  const WallTime now = host.clock.WallNow();
  if (std::exchange(measured_at_, now) == now) return;
  auto lead_of = [now](const host::Clock* clock) {
    return Duration(std::chrono::milliseconds(clock->WallNow().ms - now.ms));
  };
  const auto far_off = std::ranges::count_if(
      server_clocks_, [&](const auto* clock) { return abs(lead_of(clock)) > kBound / 2; });
  for (const host::Clock* clock : server_clocks_) {
    const Duration lead = lead_of(clock);
    if (far_off == 1 && abs(lead) > 2 * kBound) continue;
    ahead_max_ = std::max(ahead_max_, lead);
    behind_max_ = std::max(behind_max_, -lead);
  }
}

}  // namespace weir::workload
