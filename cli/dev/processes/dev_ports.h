// SPDX-License-Identifier: Apache-2.0
// At which ports of this machine the processes of a cluster of `weir dev` listen. They keep those
// that they have, unless others have taken them meanwhile.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/dev/processes/dev_plan.h"
#include "cli/dev/processes/dev_state.h"
#include "cli/dev/processes/dev_words.h"
#include "common/base/error.h"

namespace weir::cli {

// What somebody asks for.
struct PortsAsked {
  // Where the first node serves Kafka's clients; the others do at the next ones.
  std::optional<int> kafka;
  DevPlace place;
  // The same for the web console.
  std::optional<int> console = std::nullopt;
  // The same for the schema registry.
  std::optional<int> schema_registry = std::nullopt;
  // Other ports that must stay free.
  std::set<int> reserved = {};
  // The first node's gRPC port, in a new cluster.
  std::optional<int> client = std::nullopt;
};

int PortOf(const std::string& endpoint);

// Whether a new cluster of this process may take the conventional ports. Of several commands that
// run at once only one may, and none with WEIR_DEV_PORTS=free.
bool ClaimConventionalPorts();
// Asks for 9092, 9295, 8081 and 9292 where nothing else is asked, if they are free for all nodes.
PortsAsked WithConventionalPorts(PortsAsked asked, int nodes);

// The processes of a new cluster, at free ports.
Result<DevState> PlanAtFreePorts(const DevPlan& plan, const PortsAsked& asked);

// Makes a stopped cluster, or what does not run of one, ready to listen: at other ports where it
// needs them. Nodes that an older `weir` has planned are opened to Kafka's clients.
Result<void> RenewPorts(const PortsAsked& asked, DevState& state);

// Gives stopped processes the ports that they lack for HTTP, the console and the schema registry.
Result<void> RenewWebPorts(const PortsAsked& asked, DevState& state);

// What somebody listens at who is none of the cluster's processes: another one has found these
// ports free meanwhile, or the cluster that this one was copied from runs.
std::vector<std::string> TakenFrom(const DevState& state);

}  // namespace weir::cli
