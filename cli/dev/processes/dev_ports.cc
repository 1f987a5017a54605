// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_ports.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <set>

#include "cli/dev/processes/dev_process.h"
#include "cli/dev/processes/dev_programs.h"

namespace weir::cli {
namespace {

int PortOf(const std::string& endpoint) {
  return std::atoi(endpoint.substr(endpoint.rfind(':') + 1).c_str());
}

std::string AtPort(int port) { return "127.0.0.1:" + std::to_string(port); }

std::vector<DevProcess*> NodesOf(DevState& state) {
  std::vector<DevProcess*> nodes;
  for (DevProcess& process : state.processes) {
    if (!process.is_controller()) nodes.push_back(&process);
  }
  return nodes;
}

// All that the cluster listens at, running or not.
std::vector<std::string> ListensOf(const DevState& state) {
  std::vector<std::string> all;
  for (const DevProcess& process : state.processes) {
    for (const std::string& endpoint : process.Listens()) all.push_back(endpoint);
  }
  return all;
}

std::set<int> PortsOf(const DevState& state) {
  std::set<int> ports;
  for (const std::string& endpoint : ListensOf(state)) ports.insert(PortOf(endpoint));
  return ports;
}

std::set<int> KafkaPortsAsked(const PortsAsked& asked, size_t nodes) {
  std::set<int> ports;
  for (size_t i = 0; asked.kafka && i < nodes; ++i)
    ports.insert(*asked.kafka + static_cast<int>(i));
  return ports;
}

// Where others are asked for, nodes leave those that they had.
Result<void> LeaveKafkaPorts(const PortsAsked& asked, DevState& state) {
  if (!asked.kafka) return {};
  int port = *asked.kafka;
  for (DevProcess* node : NodesOf(state)) {
    const std::string wanted = AtPort(port++);
    if (!IsRunning(*node)) {
      node->SetKafka("");
    } else if (node->kafka() != wanted) {
      return Fail(Error::Kind::kInUse,
                  node->name + " runs, and does not serve Kafka's clients at " + wanted +
                      ": stop the cluster first, with " + asked.place.Dev("stop"));
    }
  }
  return {};
}

// Gives each node that lacks one a port for Kafka's clients.
Result<void> FindKafkaPorts(const PortsAsked& asked, DevState& state) {
  const std::set<int> own = PortsOf(state);
  const std::vector<DevProcess*> nodes = NodesOf(state);
  auto free = FreePorts(asked.kafka ? 0 : static_cast<int>(nodes.size()), own);
  if (!free) return std::unexpected(free.error());
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i]->kafka().empty() || IsRunning(*nodes[i])) continue;
    const int port = asked.kafka ? *asked.kafka + static_cast<int>(i) : (*free)[i];
    if (own.contains(port) || IsTaken(AtPort(port))) {
      return Fail(Error::Kind::kInUse, AtPort(port) + " is taken: choose another --kafka-port");
    }
    nodes[i]->SetKafka(AtPort(port));
  }
  return {};
}

// Gives the cluster other ports where it needs them. All of them, if nothing of it runs: else nodes
// of the original might find the copy's controllers in place of their own.
Result<void> LeaveTakenPorts(const PortsAsked& asked, DevState& state) {
  std::vector<std::string> leaving = TakenFrom(state);
  if (leaving.empty()) return {};
  const bool any_runs = std::ranges::any_of(state.processes, IsRunning);
  for (const DevProcess& process : state.processes) {
    if (!any_runs || !process.is_controller() || std::ranges::count(leaving, process.endpoint) == 0)
      continue;
    return Fail(Error::Kind::kInUse,
                "another process listens at " + process.endpoint + ", where those that run look " +
                    "for " + process.name + ": end that process, or let all of the cluster move: " +
                    asked.place.Dev("stop") + " && " + asked.place.Dev("start"));
  }
  const std::vector<std::string> all = ListensOf(state);
  std::set<int> reserved = KafkaPortsAsked(asked, NodesOf(state).size());
  for (const std::string& endpoint : all) reserved.insert(PortOf(endpoint));
  if (any_runs) {
    std::cerr << "Others listen at ports of its nodes, which get new ones.\n";
  } else {
    leaving = all;
  }
  auto ports = FreePorts(static_cast<int>(leaving.size()), reserved);
  if (!ports) return std::unexpected(ports.error());
  std::map<std::string, std::string> successors;
  for (size_t i = 0; i < leaving.size(); ++i) successors[leaving[i]] = AtPort((*ports)[i]);
  state.Readdress(successors);
  return {};
}

}  // namespace

Result<DevState> PlanAtFreePorts(const DevPlan& plan, const PortsAsked& asked) {
  auto ports =
      FreePorts(PortsNeeded(plan), KafkaPortsAsked(asked, static_cast<size_t>(plan.nodes)));
  if (!ports) return std::unexpected(ports.error());
  DevState state = PlanProcesses(plan, *ports);
  if (auto found = FindKafkaPorts(asked, state); !found) return std::unexpected(found.error());
  return state;
}

Result<void> RenewPorts(const PortsAsked& asked, DevState& state) {
  auto renewed = LeaveKafkaPorts(asked, state);
  if (renewed) renewed = LeaveTakenPorts(asked, state);
  return renewed ? FindKafkaPorts(asked, state) : renewed;
}

Result<void> RenewHttpPorts(DevState& state) {
  std::map<std::string, bool> serves;
  for (DevProcess& process : state.processes) {
    if (IsRunning(process)) continue;
    const std::string& program = process.command.front();
    if (!serves.contains(program)) serves[program] = TakesFlag(program, "http_listen");
    if (!serves[program]) {
      process.SetHttp("");
    } else if (process.http().empty()) {
      auto free = FreePorts(1, PortsOf(state));
      if (!free) return std::unexpected(free.error());
      process.SetHttp(AtPort(free->front()));
    }
  }
  return {};
}

std::vector<std::string> TakenFrom(const DevState& state) {
  std::vector<std::string> taken;
  for (const DevProcess& process : state.processes) {
    if (IsRunning(process)) continue;
    for (const std::string& endpoint : process.Listens()) {
      if (IsTaken(endpoint)) taken.push_back(endpoint);
    }
  }
  return taken;
}

}  // namespace weir::cli
