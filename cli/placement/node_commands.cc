// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/progress_bar.h"
#include "cli/placement/commands.h"
#include "cli/placement/operations.h"
#include "common/base/ids.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr Duration kLookAgain = std::chrono::milliseconds(500);

// Programs get the API's word, which stays the same when the work is done.
std::string DutyOf(const Common& common, const admin::Node& node) {
  if (common.for_programs() || node.replica_count() > 0) return node.duty();
  if (node.duty() == "draining") return "drained";
  return node.duty() == "decommissioning" ? "decommissioned" : node.duty();
}

host::Task<int> ListNodes(Cluster& cluster, Common common) {
  Listing listing({"node", "state", "duty", "client_endpoint", "internal_endpoint", "rack",
                   "replicas", "leaders", "version", "clock_ahead_ms"});
  admin::ListNodesRequest request;
  auto answer = co_await AskAllPages<admin::ListNodesResponse>(cluster, "Nodes/ListNodes", request);
  if (!answer) co_return Complain(answer.error());
  for (const auto& node : answer->nodes()) {
    std::string client_at;
    std::string internal_at;
    for (const auto& listener : node.listeners()) {
      std::string at = listener.host() + ":" + std::to_string(listener.port());
      if (listener.name() == "client") client_at = at;
      if (listener.name() == "internal") internal_at = at;
    }
    const Json ahead = node.has_clock_ahead_ms() ? Json(node.clock_ahead_ms()) : Json();
    listing.Add({node.node_id(), node.state(), DutyOf(common, node), client_at, internal_at,
                 node.rack(), node.replica_count(), node.leader_count(), node.version(), ahead});
  }
  Print(common, listing);
  co_return kOk;
}

struct NodeOptions {
  int node = 0;
  int wait_seconds = 0;
  std::string name() const { return "nodes/" + std::to_string(node); }
};

Json Describe(const Common& common, const admin::Node& node) {
  return {{"node", node.node_id()},
          {"state", node.state()},
          {"duty", DutyOf(common, node)},
          {"replicas", node.replica_count()},
          {"leaders", node.leader_count()}};
}

host::Task<client::Outcome<admin::GetNodeResponse>> AskNode(Cluster& cluster,
                                                            const NodeOptions& options) {
  admin::GetNodeRequest request;
  request.set_name(options.name());
  return Ask<admin::GetNodeResponse>(cluster, "Nodes/GetNode", request);
}

// Shows the node, once it is empty if that is waited for.
host::Task<int> ShowEmptying(Cluster& cluster, Common common, NodeOptions options,
                             std::string operation) {
  Instant deadline = cluster.host.clock.Now() + std::chrono::seconds(options.wait_seconds);
  ProgressBar bar("Emptying node " + std::to_string(options.node));
  int32_t total = 0;
  while (true) {
    auto answer = co_await AskNode(cluster, options);
    if (!answer) co_return Complain(answer.error());
    const admin::Node& node = answer->node();
    bool is_empty = node.replica_count() == 0;
    Instant next = cluster.host.clock.Now() + kLookAgain;
    const bool is_undrained = node.duty() == "serving";
    if (is_empty || is_undrained || next >= deadline) {
      bar.End();
      Json object = Describe(common, node);
      if (!operation.empty()) object["operation"] = NumberOf(operation);
      PrintObject(common, object);
      if (is_empty || options.wait_seconds == 0) co_return kOk;
      if (is_undrained) co_return Complain("the drain was cancelled: the node is back in service");
      co_return Complain(
          "node " + std::to_string(options.node) + " still holds " +
          std::to_string(node.replica_count()) +
          " replicas, and their reassignment continues; see: weir partition list --moving");
    }
    total = std::max(total, node.replica_count());
    bar.Show(cluster.host.clock.Now(), total - node.replica_count(), total,
             std::to_string(node.replica_count()) + " replicas left");
    co_await host::Sleep(cluster.host, kLookAgain);
  }
}

int ShowStatus(const Common& common, const NodeOptions& options) {
  Listing listing({"node", "status"});
  listing.Add({options.node, StatusOf(common)});
  Print(common, listing);
  return kOk;
}

template <class Request, class Response>
host::Task<int> EmptyNode(Cluster& cluster, Common common, NodeOptions options, std::string method,
                          Question question) {
  Request request;
  request.set_name(options.name());
  const auto [declined, begun] =
      co_await AskWithConsent<Response>(cluster, common, method, request, question);
  if (declined) co_return *declined;
  if (!begun) co_return Complain(begun.error());
  if (common.dry_run) co_return ShowStatus(common, options);
  co_return co_await ShowEmptying(cluster, common, options, begun->operation());
}

host::Task<int> Drain(Cluster& cluster, Common common, NodeOptions options) {
  return EmptyNode<admin::DrainNodeRequest, admin::DrainNodeResponse>(
      cluster, common, options, "Nodes/DrainNode", {"Drain it?", Asks::kIfRequired});
}

host::Task<int> Undrain(Cluster& cluster, Common common, NodeOptions options) {
  admin::UndrainNodeRequest request;
  request.set_name(options.name());
  request.set_validate_only(common.dry_run);
  const auto answer =
      co_await AskToChange<admin::UndrainNodeResponse>(cluster, "Nodes/UndrainNode", request);
  if (!answer) co_return Complain(answer.error());
  if (common.dry_run) co_return ShowStatus(common, options);
  co_return co_await ShowEmptying(cluster, common, options, "");
}

host::Task<int> Decommission(Cluster& cluster, Common common, NodeOptions options) {
  const std::string number = std::to_string(options.node);
  const int code =
      co_await EmptyNode<admin::DecommissionNodeRequest, admin::DecommissionNodeResponse>(
          cluster, common, options, "Nodes/DecommissionNode",
          {"Move all replicas off node " + number + ", permanently?", Asks::kIfAttended});
  if (code == kOk && !common.dry_run) {
    std::cerr << "Once it is empty, stop its process, and remove it with: weir node remove "
              << number << std::endl;
  }
  co_return code;
}

Listing DisksOf(const Common& common, const admin::Node& node) {
  Listing listing({"directory", "state", "replicas", "path", "free_bytes", "reserved_bytes",
                   "total_bytes", "full", "failure"});
  for (const auto& directory : node.directories()) {
    auto id = DirectoryId::FromBytes(directory.directory_id());
    // A node that is away says nothing of its room.
    const bool is_said = directory.total_bytes() > 0;
    auto said = [&](const char* field, Json value) {
      return FigureOf(directory, field, is_said ? std::move(value) : Json());
    };
    listing.Add({id ? id->ToString() : "", directory.state(), directory.replica_count(),
                 directory.path(), said("free_bytes", BytesFor(common, directory.free_bytes())),
                 said("reserved_bytes", BytesFor(common, directory.reserved_bytes())),
                 said("total_bytes", BytesFor(common, directory.total_bytes())),
                 said("full", directory.full()), directory.failure()});
  }
  return listing;
}

host::Task<int> ShowDisks(Cluster& cluster, Common common, NodeOptions options) {
  auto answer = co_await AskNode(cluster, options);
  if (!answer) co_return Complain(answer.error());
  Print(common, DisksOf(common, answer->node()));
  co_return kOk;
}

host::Task<int> ShowNode(Cluster& cluster, Common common, NodeOptions options) {
  auto answer = co_await AskNode(cluster, options);
  if (!answer) co_return Complain(answer.error());
  const admin::Node& node = answer->node();
  Listing listeners({"listener", "host", "port"});
  for (const auto& each : node.listeners()) listeners.Add({each.name(), each.host(), each.port()});
  const Listing disks = DisksOf(common, node);
  Json object = Describe(common, node);
  object.update(
      {{"rack", node.rack()},
       {"version", node.version()},
       {"epoch", node.node_epoch()},
       {"clock_ahead_ms", node.has_clock_ahead_ms() ? Json(node.clock_ahead_ms()) : Json()},
       {"listeners", listeners.ToJson()},
       {"disks", disks.ToJson()}});
  PrintObject(common, object);
  if (common.for_programs()) co_return kOk;
  for (const Listing& listing : {listeners, disks}) {
    std::cout << '\n';
    Print(common, listing);
  }
  co_return kOk;
}

host::Task<int> Remove(Cluster& cluster, Common common, NodeOptions options) {
  const int code = ConfirmedIfAttended(
      common, "Remove node " + std::to_string(options.node) + " and its settings?");
  if (code != kOk) co_return code;
  admin::RemoveNodeRequest request;
  request.set_name(options.name());
  request.set_validate_only(common.dry_run);
  auto answer =
      co_await AskToChange<admin::RemoveNodeResponse>(cluster, "Nodes/RemoveNode", request);
  co_return answer ? ShowStatus(common, options) : Complain(answer.error());
}

using NodeCommand = host::Task<int> (*)(Cluster&, Common, NodeOptions);

// A command about one node; `waits` if it may wait until the node is empty.
CLI::App* AddForNode(CLI::App* noun, const char* verb, const char* help, const char* footer,
                     bool waits, Invocation& invocation, NodeCommand command) {
  auto options = std::make_shared<NodeOptions>();
  CLI::App* added = noun->add_subcommand(verb, help);
  added->add_option("NODE", options->node, "The node's id")
      ->required()
      ->check(CLI::NonNegativeNumber);
  if (waits) {
    added
        ->add_option("--wait", options->wait_seconds,
                     "Wait until the node is empty, for up to this many seconds")
        ->check(CLI::Range(0, 86400));
  }
  added->footer(footer);
  AddFormat(added, invocation);
  OnCluster(added, invocation, [options, command](Cluster& cluster, Common common) {
    return command(cluster, common, *options);
  });
  return added;
}

}  // namespace

void AddNodeCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("node", "List, drain, decommission and remove storage nodes (brokers)");
  noun->require_subcommand(1);
  CLI::App* list = noun->add_subcommand("list", "List the storage nodes");
  list->footer(
      "CLOCK-AHEAD-MS is how far the node's clock is ahead of the others. If it is off by more "
      "than\n"
      "a minute, time-based retention is paused on that node.\n"
      "Examples:\n"
      "  weir node list\n"
      "  weir node list --format json");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, ListNodes);

  CLI::App* describe =
      AddForNode(noun, "describe", "Show a node's state, listeners and data directories",
                 "Examples:\n  weir node describe 3", false, invocation, ShowNode)
          ->alias("status");
  CLI::App* disks = AddForNode(noun, "disks", "Show a node's data directories",
                               "A failed directory comes back when its node is restarted with it.\n"
                               "Examples:\n"
                               "  weir node disks 3",
                               false, invocation, ShowDisks);
  CLI::App* drain =
      AddForNode(noun, "drain", "Move all leaders, and then all replicas, off a node",
                 "The node stays drained, also across restarts, until: weir node undrain NODE\n"
                 "Examples:\n"
                 "  weir node drain 3\n"
                 "  weir node drain 3 --wait 600",
                 true, invocation, Drain);
  CLI::App* undrain =
      AddForNode(noun, "undrain", "Let a drained node host replicas and leaders again",
                 "Reassignments in progress continue; see: weir partition list --moving\n"
                 "Examples:\n"
                 "  weir node undrain 3",
                 false, invocation, Undrain);
  CLI::App* decommission =
      AddForNode(noun, "decommission", "Drain a node in order to remove it permanently",
                 "Then stop its process, and run: weir node remove NODE\n"
                 "The replicas of a dead node are rebuilt from the other replicas.\n"
                 "Examples:\n"
                 "  weir node decommission 3\n"
                 "  weir node decommission 3 --wait 3600",
                 true, invocation, Decommission);
  CLI::App* remove = AddForNode(noun, "remove", "Unregister a stopped node that has no replicas",
                                "Examples:\n  weir node remove 3", false, invocation, Remove);
  for (CLI::App* each : {describe, disks}) AddWatch(each, invocation);
  for (CLI::App* each : {drain, undrain, decommission, remove}) AddDryRun(each, invocation);
  for (CLI::App* each : {decommission, remove}) AddYes(each, invocation);
}

}  // namespace weir::cli
