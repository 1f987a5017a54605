// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "cli/cluster/commands.h"
#include "cli/command/pages.h"
#include "common/base/ids.h"
#include "storage/kafka/connection/probe.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr Duration kAnswersWithin = std::chrono::seconds(5);

// Where clients and other nodes are told that they find a node.
struct Door {
  NodeId node;
  std::string listener;
  host::Endpoint endpoint;

  // Who is no node need not reach it.
  bool is_for_nodes() const { return listener == "internal"; }
  bool is_for_kafka() const { return !is_for_nodes() && listener != "client"; }
};

std::vector<Door> DoorsOf(const admin::Node& node) {
  std::vector<Door> doors;
  for (const auto& listener : node.listeners()) {
    const bool is_v6 = listener.host().contains(':') && !listener.host().starts_with('[');
    doors.push_back({NodeId(node.node_id()), listener.name(),
                     (is_v6 ? "[" + listener.host() + "]" : listener.host()) + ":" +
                         std::to_string(listener.port())});
  }
  return doors;
}

host::Task<client::Outcome<std::vector<Door>>> FindDoors(Cluster& cluster) {
  std::vector<Door> doors;
  admin::ListNodesRequest request;
  auto answer = co_await AskAllPages<admin::ListNodesResponse>(cluster, "Nodes/ListNodes", request);
  if (!answer) co_return std::unexpected(answer.error());
  for (const auto& node : answer->nodes()) {
    for (Door& door : DoorsOf(node)) doors.push_back(std::move(door));
  }
  co_return doors;
}

// Nothing, or why whoever is here does not find the node there.
host::Task<std::string> Try(host::Host host, Door door, ClusterId cluster, bool sends_secret) {
  if (door.is_for_kafka()) {
    auto found = co_await kafka::Probe(host, door.endpoint, {cluster, door.node}, kAnswersWithin);
    co_return found ? "" : found.error().message;
  }
  if (door.is_for_nodes() && sends_secret) co_return "not tried with a password or a token";
  auto status = co_await host::Await<host::CallStatus>([&](auto done) {
    host.network.Call(door.endpoint, "/grpc.health.v1.Health/Check", {}, kAnswersWithin,
                      [done = std::move(done)](host::CallStatus heard, const Bytes&) mutable {
                        done(std::move(heard));
                      });
  });
  co_return status.ok() ? "" : client::Decode(status).message;
}

host::Task<int> TryListeners(Cluster& cluster, Common common) {
  auto known = co_await Ask<admin::GetClusterResponse>(cluster, "Cluster/GetCluster",
                                                       admin::GetClusterRequest());
  if (!known) co_return Complain(known.error());
  auto doors = co_await FindDoors(cluster);
  if (!doors) co_return Complain(doors.error());
  const auto id = ClusterId::FromBytes(known->cluster_id()).value_or(ClusterId());
  std::vector<host::Task<std::string>> tries;
  for (const Door& door : *doors) {
    tries.push_back(Try(cluster.host, door, id, cluster.login.sends_secret()));
  }
  const std::vector<std::string> problems = co_await host::All(std::move(tries));
  Listing listing({"node", "listener", "endpoint", "answers", "problem"});
  bool all_answer = true;
  for (size_t i = 0; i < doors->size(); ++i) {
    const Door& door = (*doors)[i];
    const bool answers = problems[i].empty();
    all_answer = all_answer && (answers || door.is_for_nodes());
    listing.Add({door.node.value(), door.listener, door.endpoint, answers, problems[i]});
  }
  Print(common, listing);
  co_return all_answer ? kOk : kUnhealthy;
}

}  // namespace

void AddListenersCommand(CLI::App* cluster_noun, Invocation& invocation) {
  CLI::App* listeners = cluster_noun->add_subcommand(
      "listeners", "List the advertised listeners, and test them from this machine");
  listeners->footer(
      "Run it where your clients run. Exit code 3 if a client listener is unreachable or leads to\n"
      "another node. The 'internal' listener is only for nodes, and need not be reachable.\n"
      "Correct an address with that node's --advertise_kafka or --advertise_client.\n"
      "Examples:\n"
      "  weir cluster listeners\n"
      "  weir cluster listeners --format json");
  AddFormat(listeners, invocation);
  OnCluster(listeners, invocation, TryListeners);
}

}  // namespace weir::cli
