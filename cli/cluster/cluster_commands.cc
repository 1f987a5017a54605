// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <map>

#include "cli/cluster/commands.h"
#include "cli/cluster/founding_call.h"
#include "cli/cluster/seeds_option.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"
#include "proto/admin/coordinators.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

Json Overview(const admin::GetClusterResponse& cluster) {
  return {{"cluster_id", IdText(cluster.cluster_id())},
          {"active_controller", cluster.active_controller()},
          {"nodes", cluster.node_count()},
          {"active_nodes", cluster.active_node_count()},
          {"topics", cluster.topic_count()},
          {"partitions", cluster.partition_count()},
          {"leaderless_partitions", cluster.leaderless_partition_count()},
          {"under_replicated_partitions", cluster.under_replicated_partition_count()},
          {"partitions_awaiting_consent", cluster.consent_partition_count()}};
}

bool IsWarning(const admin::Finding& finding) {
  return finding.severity() == admin::Finding::SEVERITY_WARNING;
}

// Each once, in the order of the findings.
Json UnhealthyReasons(const admin::GetHealthResponse& health) {
  std::vector<std::string> reasons;
  for (const admin::Finding& finding : health.findings()) {
    const bool is_known = std::ranges::count(reasons, finding.reason()) > 0;
    if (!IsWarning(finding) && !is_known) reasons.push_back(finding.reason());
  }
  return reasons;
}

Json FindingsOf(const admin::GetHealthResponse& health) {
  Json findings = Json::array();
  for (const admin::Finding& finding : health.findings()) {
    findings.push_back({{"severity", IsWarning(finding) ? "warning" : "unhealthy"},
                        {"reason", finding.reason()},
                        {"subject", finding.subject()},
                        {"message", finding.message()}});
  }
  return findings;
}

void PrintHealth(const Common& common, const admin::GetHealthResponse& health) {
  Json sheet = {{"healthy", health.healthy()}, {"unhealthy_reasons", UnhealthyReasons(health)}};
  sheet.update(Overview(health.cluster()));
  if (common.for_programs()) {
    sheet["findings"] = FindingsOf(health);
    return PrintObject(common, sheet);
  }
  PrintHeading("CLUSTER HEALTH OVERVIEW");
  PrintObject(common, sheet);
  const Terminal terminal = Terminal::Output();
  if (!health.findings().empty()) std::cout << '\n';
  for (const admin::Finding& finding : health.findings()) {
    std::cout << (IsWarning(finding) ? terminal.Painted(Colour::kYellow, "Warning:    ")
                                     : terminal.Painted(Colour::kRed, "Unhealthy:  "))
              << finding.message() << '\n';
  }
}

// Asks until all is well, or `wait_seconds` have passed; then shows what it found.
host::Task<int> Health(Cluster& cluster, Common common, int wait_seconds) {
  Instant deadline = cluster.host.clock.Now() + std::chrono::seconds(wait_seconds);
  while (true) {
    auto health = co_await Ask<admin::GetHealthResponse>(cluster, "Cluster/GetHealth",
                                                         admin::GetHealthRequest());
    const bool is_healthy = health && health->healthy();
    Instant next = cluster.host.clock.Now() + std::chrono::milliseconds(100);
    const bool is_final = !health && health.error().is_access_error();
    if (!is_healthy && !is_final && next < deadline) {
      co_await host::SleepUntil(cluster.host.strand, next);
      continue;
    }
    if (!health) {
      Complain(health.error());
      co_return kUnhealthy;
    }
    PrintHealth(common, *health);
    co_return is_healthy ? kOk : kUnhealthy;
  }
}

// For programs the node of each partition; for people how many each node has.
template <class Nodes>
Json Coordinators(const Common& common, const Nodes& leaders) {
  if (common.for_programs()) return ListOf(leaders);
  std::map<int32_t, int> shares;
  for (int32_t node : leaders) ++shares[node];
  std::string words;
  for (const auto& [node, share] : shares) {
    words += words.empty() ? "" : ", ";
    words += node < 0 ? "nobody" : "node " + std::to_string(node);
    words += " (" + std::to_string(share) + "/" + std::to_string(leaders.size()) + ")";
  }
  return words.empty() ? "none needed yet" : words;
}

host::Task<int> Info(Cluster& cluster, Common common) {
  auto answer = co_await Ask<admin::GetClusterResponse>(cluster, "Cluster/GetCluster",
                                                        admin::GetClusterRequest());
  if (!answer) co_return Complain(answer.error());
  Json info = Overview(*answer);
  info["created_at_ms"] = answer->created_at_ms();
  // Only storage nodes tell.
  const auto coordinators = co_await Ask<admin::ListCoordinatorsResponse>(
      cluster, "Coordinators/ListCoordinators", admin::ListCoordinatorsRequest());
  if (coordinators) {
    info["group_coordinators"] = Coordinators(common, coordinators->of_groups());
    info["transaction_coordinators"] = Coordinators(common, coordinators->of_transactions());
  }
  PrintObject(common, info);
  co_return kOk;
}

CLI::App* AddPlain(CLI::App* noun, const char* name, const char* help, const char* footer,
                   Invocation& invocation, ClusterCommand command) {
  CLI::App* added = noun->add_subcommand(name, help);
  added->footer(footer);
  AddFormat(added, invocation);
  AddWatch(added, invocation);
  OnCluster(added, invocation, std::move(command));
  return added;
}

void AddHealth(CLI::App* noun, Invocation& invocation) {
  auto wait = std::make_shared<int>(0);
  CLI::App* health =
      noun->add_subcommand("health", "Check the cluster's health; exit code 3 if it is unhealthy");
  health
      ->add_option("--wait", *wait,
                   "Retry until the cluster is healthy, for up to this many seconds")
      ->check(CLI::Range(0, 3600));
  health->footer(
      "Lists each problem with the next step. The cluster is unhealthy when it rejects requests "
      "or\n"
      "has lost redundancy; warnings alone leave it healthy.\n"
      "Examples:\n"
      "  weir cluster health\n"
      "  weir cluster health --wait 30 --format json");
  AddFormat(health, invocation);
  AddWatch(health, invocation);
  health->callback([&invocation, wait] {
    invocation.run = [&invocation, wait] {
      const int code = RunOnCluster(invocation.common, [&](Cluster& cluster) {
        return Health(cluster, invocation.common, *wait);
      });
      return code == kFailed ? kUnhealthy : code;
    };
  });
}

}  // namespace

void AddClusterCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("cluster", "Bootstrap, inspect, rebalance and upgrade a cluster");
  noun->require_subcommand(1);
  AddHealth(noun, invocation);
  AddPlain(noun, "info", "Show the cluster's id, active controller and size",
           "Examples:\n  weir cluster info\n  weir --bootstrap node-1:9292 cluster info",
           invocation, Info);
  AddListenersCommand(noun, invocation);
  AddConfigCommands(*noun, invocation);
  AddUpgradeCommand(noun, invocation);
  AddRestoreCommand(noun, invocation);

  auto controllers = std::make_shared<std::string>();
  CLI::App* init = noun->add_subcommand("init", "Bootstrap a new cluster from empty controllers");
  init->add_option("--controllers", *controllers, "All controllers, host:port,host:port,...")
      ->required();
  auto wait = std::make_shared<int>(0);
  init->add_option("--wait", *wait,
                   "Retry until all controllers respond, for up to this many seconds")
      ->check(CLI::Range(0, 3600));
  auto seeds = AddSeeds(init);
  init->footer(
      "Safe to repeat: an interrupted bootstrap is completed, and a finished one is left alone.\n"
      "Controllers with TLS need --tls-ca, and --tls-cert and --tls-key of a super user.\n"
      "Examples:\n"
      "  weir cluster init --controllers c1:9190,c2:9190,c3:9190\n"
      "  weir cluster init --controllers c1:9190,c2:9190,c3:9190 --wait 120");
  AddFormat(init, invocation);
  init->callback([&invocation, controllers, wait, seeds] {
    invocation.run = [&invocation, controllers, wait, seeds] {
      auto endpoints = ParseEndpoints(*controllers);
      if (!endpoints) return Complain(endpoints.error().message, kUsage);
      const Common& common = invocation.common;
      const auto credentials = ExplicitCredentials(common.profile, common.credentials);
      if (!credentials) return Complain(credentials.error().message, kUsage);
      return RunOnControllers(*credentials, [&](host::Host at) {
        return InitCluster(at, *endpoints, common, *wait, *seeds);
      });
    };
  });
}

}  // namespace weir::cli
