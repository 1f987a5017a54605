// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/dev_bootstrap.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "cli/cluster/founding_call.h"
#include "cli/dev/dev_security.h"
#include "cli/dev/processes/dev_programs.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr int kUsualCount = 3;

// The quorum writes down where its members are now; nodes and clients learn it from there.
host::Task<int> TellMoves(Cluster& cluster, std::vector<std::string> controllers) {
  for (const std::string& endpoint : controllers) {
    auto described = co_await DescribeController(
        cluster.host, endpoint, cluster.host.clock.Now() + cluster.patience.overall);
    if (!described) co_return Complain(described.error());
    admin::AddControllerRequest request;
    request.set_controller_id(described->controller_id());
    request.set_directory_id(described->directory_id());
    request.set_endpoint(endpoint);
    auto told = co_await AskToChange<admin::AddControllerResponse>(cluster, "Cluster/AddController",
                                                                   request);
    if (!told) co_return Complain(told.error());
  }
  co_return kOk;
}

}  // namespace

Result<DevState> PlanNew(const DevOptions& options, PortsAsked ports) {
  DevPlan plan{.controllers = options.controllers.value_or(kUsualCount),
               .nodes = options.nodes.value_or(kUsualCount),
               .folder = options.absolute_folder(),
               .controller_binary = {},
               .storage_binary = {}};
  auto controller = FindService("controller", options.binaries);
  if (!controller) return std::unexpected(controller.error());
  auto storage = FindService("storage", options.binaries);
  if (!storage) return std::unexpected(storage.error());
  plan.controller_binary = *controller;
  plan.storage_binary = *storage;
  if (ClaimConventionalPorts()) ports = WithConventionalPorts(ports, plan.nodes);
  auto state = PlanAtFreePorts(plan, ports);
  if (!state) return state;
  RETURN_IF_ERROR(RenewWebPorts(ports, *state));
  if (options.secure) MakeSecure(*state);
  return state;
}

int BootstrapQuorum(const Common& common, const DevState& state) {
  const auto controllers = state.Endpoints(/*of_controllers=*/true);
  Destination direct = DestinationOf(state);
  direct.endpoints = controllers;
  const int code = RunOnControllers(direct.credentials, [&](host::Host at) {
    return InitCluster(at, controllers, common, 0, {}, /*is_quiet=*/true);
  });
  if (code != kOk || !state.has_moved_controllers()) return code;
  return RunOnCluster(common, direct,
                      [&](Cluster& cluster) { return TellMoves(cluster, controllers); });
}

host::Task<int> WaitForNodes(Cluster& cluster, int nodes, int seconds, std::string* cluster_id) {
  Instant deadline = cluster.host.clock.Now() + std::chrono::seconds(seconds);
  std::string last = "no response";
  while (true) {
    auto health = co_await Ask<admin::GetHealthResponse>(cluster, "Cluster/GetHealth",
                                                         admin::GetHealthRequest());
    if (health) {
      if (cluster_id != nullptr) *cluster_id = IdText(health->cluster().cluster_id());
      auto is_of_nodes = [](const admin::Finding& finding) {
        return finding.reason() == "nodes_down" || finding.reason() == "no_nodes";
      };
      auto missing = std::ranges::find_if(health->findings(), is_of_nodes);
      const bool is_missing = missing != health->findings().end();
      if (health->cluster().active_node_count() >= nodes && !is_missing) co_return kOk;
      last = is_missing ? missing->message()
                        : std::to_string(health->cluster().active_node_count()) + " of " +
                              std::to_string(nodes) + " nodes are active";
    } else {
      last = health.error().message;
    }
    Instant next = cluster.host.clock.Now() + std::chrono::milliseconds(20);
    if (next >= deadline) break;
    co_await host::SleepUntil(cluster.host.strand, next);
  }
  co_return Complain("the cluster is not healthy after " + std::to_string(seconds) + " s: " + last);
}

}  // namespace weir::cli
