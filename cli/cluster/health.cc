// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/health.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

admin::GetHealthResponse HealthByCounts(const admin::GetClusterResponse& cluster) {
  admin::GetHealthResponse health;
  auto find = [&health](bool is_found, const char* reason, const std::string& message) {
    if (!is_found) return;
    admin::Finding* finding = health.add_findings();
    finding->set_severity(admin::Finding::SEVERITY_UNHEALTHY);
    finding->set_reason(reason);
    finding->set_message(message);
  };
  const int down = cluster.node_count() - cluster.active_node_count();
  const int leaderless = cluster.leaderless_partition_count();
  const int lacking = cluster.under_replicated_partition_count();
  find(cluster.node_count() == 0, kNoNodes, "no storage node has registered yet: start one");
  find(down > 0, kNodesDown,
       std::to_string(down) + " storage nodes are offline: see weir node list, and start them");
  find(leaderless > 0, "leaderless_partitions",
       std::to_string(leaderless) + " partitions have no leader: see weir partition list");
  find(lacking > 0, "under_replicated_partitions",
       std::to_string(lacking) + " partitions are under-replicated: see weir partition list");
  health.set_healthy(health.findings().empty());
  *health.mutable_cluster() = cluster;
  return health;
}

}  // namespace

host::Task<client::Outcome<admin::GetHealthResponse>> AskHealth(Cluster& cluster) {
  auto health = co_await Ask<admin::GetHealthResponse>(cluster, "Cluster/GetHealth",
                                                       admin::GetHealthRequest());
  if (health || health.error().code != host::StatusCode::kUnimplemented) co_return health;
  auto counts = co_await Ask<admin::GetClusterResponse>(cluster, "Cluster/GetCluster",
                                                        admin::GetClusterRequest());
  if (!counts) co_return std::unexpected(counts.error());
  co_return HealthByCounts(*counts);
}

}  // namespace weir::cli
