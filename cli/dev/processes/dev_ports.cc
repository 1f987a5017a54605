// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_ports.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <ranges>
#include <set>

#include "cli/dev/processes/dev_process.h"

namespace weir::cli {
namespace {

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

// A listener that every node has, and whose first port an option can choose.
struct NodeListener {
  std::string option;
  // For messages.
  std::string purpose;
  std::optional<int> PortsAsked::* first_port;
  std::string (DevProcess::*endpoint)() const;
  void (DevProcess::*set_endpoint)(const std::string&);
};

NodeListener KafkaListener() {
  return {"--kafka-port", "Kafka clients", &PortsAsked::kafka, &DevProcess::kafka,
          &DevProcess::SetKafka};
}

NodeListener ConsoleListener() {
  return {"--console-port", "the console", &PortsAsked::console, &DevProcess::console,
          &DevProcess::SetConsole};
}

NodeListener SchemaRegistryListener() {
  return {"--schema-registry-port", "the schema registry", &PortsAsked::schema_registry,
          &DevProcess::schema_registry, &DevProcess::SetSchemaRegistry};
}

std::set<int> RequestedPorts(const PortsAsked& asked, size_t nodes) {
  std::set<int> ports = asked.reserved;
  if (asked.client) ports.insert(*asked.client);
  for (const std::optional<int>& first : {asked.kafka, asked.console, asked.schema_registry}) {
    for (size_t i = 0; first && i < nodes; ++i) ports.insert(*first + static_cast<int>(i));
  }
  return ports;
}

// If the listener's ports are requested, the nodes give up those that they had.
Result<void> ReleasePorts(const NodeListener& listener, const PortsAsked& asked, DevState& state) {
  const std::optional<int> first = asked.*listener.first_port;
  if (!first) return {};
  int port = *first;
  for (DevProcess* node : NodesOf(state)) {
    const std::string wanted = AtPort(port++);
    if (!IsRunning(*node)) {
      (node->*listener.set_endpoint)("");
    } else if ((node->*listener.endpoint)() != wanted) {
      return Fail(Error::Kind::kInUse,
                  node->name + " is running, and does not serve " + listener.purpose + " at " +
                      wanted + ": stop the cluster first, with " + asked.place.Dev("stop"));
    }
  }
  return {};
}

// Gives the listener a port on the node with this index, unless it has one or is running.
Result<void> AssignPort(const NodeListener& listener, const PortsAsked& asked, size_t index,
                        DevState& state) {
  const std::vector<DevProcess*> nodes = NodesOf(state);
  DevProcess& node = *nodes[index];
  if (!(node.*listener.endpoint)().empty() || IsRunning(node)) return {};
  std::set<int> used = PortsOf(state);
  if (const std::optional<int> first = asked.*listener.first_port) {
    const int port = *first + static_cast<int>(index);
    if (used.contains(port) || IsTaken(AtPort(port))) {
      return Fail(Error::Kind::kInUse,
                  AtPort(port) + " is in use: choose another " + listener.option);
    }
    (node.*listener.set_endpoint)(AtPort(port));
    return {};
  }
  used.merge(RequestedPorts(asked, nodes.size()));
  const auto free = FreePorts(1, used);
  if (!free) return std::unexpected(free.error());
  (node.*listener.set_endpoint)(AtPort(free->front()));
  return {};
}

Result<void> AssignPorts(const NodeListener& listener, const PortsAsked& asked, DevState& state) {
  Result<void> assigned;
  for (size_t i = 0; assigned && i < NodesOf(state).size(); ++i) {
    assigned = AssignPort(listener, asked, i, state);
  }
  return assigned;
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
                "another process listens at " + process.endpoint +
                    ", where the running processes " + "expect " + process.name +
                    ": stop it, or move the whole cluster to new ports: " +
                    asked.place.Dev("stop") + " && " + asked.place.Dev("start"));
  }
  const std::vector<std::string> all = ListensOf(state);
  std::set<int> reserved = RequestedPorts(asked, NodesOf(state).size());
  for (const std::string& endpoint : all) reserved.insert(PortOf(endpoint));
  if (any_runs) {
    std::cerr << "Other programs use some ports of the stopped nodes; choosing new ones.\n";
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

int PortOf(const std::string& endpoint) {
  return std::atoi(endpoint.substr(endpoint.rfind(':') + 1).c_str());
}

// An abstract socket is a lock that has the scope of the ports, and ends with the process.
bool ClaimConventionalPorts() {
  const char* choice = std::getenv("WEIR_DEV_PORTS");
  if (choice != nullptr && std::string_view(choice) == "free") return false;
  const sockaddr_un name{AF_UNIX, "\0weir-dev-ports"};
  const int lock = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  return bind(lock, reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0;
}

PortsAsked WithConventionalPorts(PortsAsked asked, int nodes) {
  for (const auto& [first, usual] : {std::pair(&asked.kafka, 9092),
                                     {&asked.console, 9295},
                                     {&asked.schema_registry, 8081},
                                     {&asked.client, 9292}}) {
    const std::set<int> used = RequestedPorts(asked, static_cast<size_t>(nodes));
    const auto is_free = [&](int port) { return !used.contains(port) && !IsTaken(AtPort(port)); };
    if (!*first && std::ranges::all_of(std::views::iota(usual, usual + nodes), is_free))
      *first = usual;
  }
  return asked;
}

Result<DevState> PlanAtFreePorts(const DevPlan& plan, const PortsAsked& asked) {
  auto ports = FreePorts(PortsNeeded(plan), RequestedPorts(asked, static_cast<size_t>(plan.nodes)));
  if (!ports) return std::unexpected(ports.error());
  if (asked.client) ports->at(static_cast<size_t>(plan.controllers)) = *asked.client;
  DevState state = PlanProcesses(plan, *ports);
  if (auto found = AssignPorts(KafkaListener(), asked, state); !found)
    return std::unexpected(found.error());
  return state;
}

Result<void> RenewPorts(const PortsAsked& asked, DevState& state) {
  auto renewed = ReleasePorts(KafkaListener(), asked, state);
  if (renewed) renewed = ReleasePorts(ConsoleListener(), asked, state);
  if (renewed) renewed = ReleasePorts(SchemaRegistryListener(), asked, state);
  if (renewed) renewed = LeaveTakenPorts(asked, state);
  return renewed ? AssignPorts(KafkaListener(), asked, state) : renewed;
}

Result<void> RenewWebPorts(const PortsAsked& asked, DevState& state) {
  RETURN_IF_ERROR(AssignPorts(ConsoleListener(), asked, state));
  RETURN_IF_ERROR(AssignPorts(SchemaRegistryListener(), asked, state));
  for (DevProcess& process : state.processes) {
    if (IsRunning(process) || !process.http().empty()) continue;
    std::set<int> used = PortsOf(state);
    used.insert(asked.reserved.begin(), asked.reserved.end());
    const auto free = FreePorts(1, used);
    if (!free) return std::unexpected(free.error());
    process.SetHttp(AtPort(free->front()));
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
