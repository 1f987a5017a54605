// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/run/foreground_cluster.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <utility>

#include "cli/dev/dev_bootstrap.h"
#include "cli/dev/run/startup_settings.h"
#include "cli/dev/run/supervisor.h"
#include "cli/manifest/commands.h"
#include "common/flags/values.h"
#include "common/host/sleep.h"
#include "proto/admin/process.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr std::string_view kLoopback = "127.0.0.1";
// For each of two processes, within the 10 s after which a container is killed.
constexpr std::chrono::seconds kStopGrace(4);

std::string PortSuffixOf(const std::string& listener) {
  return listener.substr(std::min(listener.rfind(':'), listener.size()));
}

// Of the listeners that clients are told, one for this machine if there is one.
std::string BootstrapServerOf(const RunOptions& options, const DevProcess& node) {
  std::string chosen;
  for (std::string each :
       flags::ItemsOf(options.advertise.empty() ? options.listen : options.advertise)) {
    each.erase(0, each.find_last_of("=/") + 1);
    if (each.starts_with(':') || each.starts_with("0.0.0.0:"))
      each = "localhost" + PortSuffixOf(each);
    if (each.starts_with("localhost:") || each.starts_with(kLoopback)) return each;
    if (chosen.empty()) chosen = each;
  }
  return chosen.empty() ? node.kafka() : chosen;
}

// The state has each listener on loopback, where the other commands of `weir dev` look for it.
std::vector<std::string> NodeCommandOf(const RunOptions& options, DevProcess node) {
  for (std::string& word : node.command) {
    const size_t at = word.find(kLoopback);
    if (word.contains("_listen=") && !word.starts_with("--internal") && at != std::string::npos)
      word.replace(at, kLoopback.size(), options.host);
  }
  if (!options.listen.empty()) node.SetKafka(options.listen);
  node.command.push_back("--advertise_kafka=" + options.advertise);
  node.command.push_back("--advertise_client=" + node.endpoint);
  return node.command;
}

std::vector<std::string> WithoutKafka(DevProcess node) {
  node.SetKafka("");
  node.command.emplace_back("--kafka_listen=");
  return node.command;
}

// The quorum has stored its controller's address, so that moves only if its port is taken.
Result<void> AdoptController(const DevState& old, DevState& state) {
  const DevProcess planned = state.processes.front();
  const auto has_bucket = [](const std::string& word) { return word.starts_with("--bucket="); };
  if (old.processes.size() != 2 || old.is_secure ||
      std::ranges::any_of(old.processes.back().command, has_bucket)) {
    return Fail(
        Error::Kind::kInvalid,
        "the cluster in " + planned.folder +
            " has more processes, security or a bucket; use weir dev start, or another --dir");
  }
  if (std::ranges::any_of(old.processes, IsRunning))
    return Fail(Error::Kind::kInUse, "a cluster is already running in " + planned.folder);
  const std::string& stored = old.processes.front().endpoint;
  state.Readdress({{planned.endpoint, stored}});
  state.processes.front() = old.processes.front();
  state.processes.front().command.front() = planned.command.front();
  if (IsTaken(stored)) state.Readdress({{stored, planned.endpoint}});
  return {};
}

Result<DevState> PlanRun(const RunOptions& options) {
  const std::string folder = options.dev.absolute_folder();
  RETURN_IF_ERROR(CreateDevFolder(folder));
  const auto old = LoadDevState(folder);
  std::error_code ignored;
  if (!old && (old.error().kind != Error::Kind::kNotFound ||
               std::filesystem::exists(folder + "/controller-1", ignored)))
    return std::unexpected(old.error().While("opening the cluster in " + folder));
  PortsAsked ports = options.dev.ports();
  ports.client = options.client_port;
  for (const std::string& each : flags::ItemsOf(options.listen)) {
    if (each.ends_with(":0"))
      return Fail(Error::Kind::kInvalid,
                  "--listen needs a port; for free ones, leave it out and set WEIR_DEV_PORTS=free");
    ports.reserved.insert(PortOf(each));
  }
  if (old && !old->processes.empty()) {
    for (const std::string& each : old->processes.front().Listens())
      ports.reserved.insert(PortOf(each));
  }
  auto state = PlanNew(options.dev, ports);
  if (!state) return state;
  if (!options.listen.empty())
    state->processes.back().SetKafka(std::string(kLoopback) + PortSuffixOf(options.listen));
  if (!old) return state;
  RETURN_IF_ERROR(AdoptController(*old, *state));
  return state;
}

// After a crash the controller still counts the node's previous process as active, so the node
// itself is asked.
host::Task<int> AwaitReadyNode(Cluster& cluster) {
  const Instant deadline = cluster.host.clock.Now() + cluster.patience.overall;
  while (cluster.host.clock.Now() < deadline) {
    const auto node =
        co_await Ask<admin::Process>(cluster, "Processes/GetProcess", admin::GetProcessRequest());
    if (!node) co_return Complain(node.error());
    if (node->ready()) co_return kOk;
    co_await host::Sleep(cluster.host, std::chrono::milliseconds(10));
  }
  co_return Complain("the node is not ready in time; its log is above, and --timeout allows more");
}

// Kafka's port opens last, because an early client would create topics without the settings and the
// manifests.
int Serve(const Common& common, const RunOptions& options, DevState state, Supervisor& supervisor) {
  DevProcess& controller = state.processes.front();
  DevProcess& node = state.processes.back();
  if (auto saved = SaveDevState(node.folder, state); !saved) return Complain(saved.error().message);
  std::error_code ignored;
  const bool has_data = std::filesystem::exists(node.folder + "/" + node.name, ignored);
  const auto configure = [&](SettingsPhase phase) {
    return RunOnCluster(common, {.endpoints = {controller.endpoint}}, [&](Cluster& cluster) {
      return ApplyStartupSettings(cluster, node.folder, options.settings, options.defaults, phase);
    });
  };
  supervisor.Start(controller, controller.command);
  auto exit_code = supervisor.RunStep([&] {
    if (const int code = BootstrapQuorum(common, state); code != kOk) return code;
    return configure(has_data ? SettingsPhase::kKeeping : SettingsPhase::kNewCluster);
  });
  if (exit_code) return *exit_code;
  state.ForgetMoves();
  const Destination destination{.endpoints = {node.endpoint}};
  const auto start_node = [&](const std::vector<std::string>& command) -> std::optional<int> {
    supervisor.Start(node, command);
    if (auto saved = SaveDevState(node.folder, state); !saved)
      return Complain(saved.error().message);
    return supervisor.RunStep([&] { return RunOnCluster(common, destination, AwaitReadyNode); });
  };
  if (!options.manifests.empty()) {
    exit_code = start_node(WithoutKafka(node));
    if (!exit_code)
      exit_code = supervisor.RunStep(
          [&] { return ApplyManifests(common, destination, options.manifests); });
    if (exit_code) return *exit_code;
    std::cerr << "weir: the node restarts, to serve Kafka's clients\n";
    supervisor.Stop(kStopGrace, /*kept=*/1);
  }
  exit_code = start_node(NodeCommandOf(options, node));
  if (!exit_code && has_data)
    exit_code = supervisor.RunStep([&] { return configure(SettingsPhase::kDeleting); });
  if (exit_code) return *exit_code;
  std::cout << "Weir is ready: bootstrap.servers=" << BootstrapServerOf(options, node)
            << " schema.registry.url=" << state.SchemaRegistryUrl()
            << " console=" << state.ConsoleUrl() << " WEIR_BOOTSTRAP=" << node.endpoint << '\n'
            << std::flush;
  return supervisor.Wait();
}

}  // namespace

int RunInForeground(const Common& common, RunOptions options) {
  Supervisor supervisor;
  std::string& folder = options.dev.folder;
  const bool is_temporary = folder.empty();
  std::error_code error;
  if (is_temporary) {
    folder = std::filesystem::temp_directory_path(error) / "weir-XXXXXX";
    if (error || mkdtemp(folder.data()) == nullptr)
      return Complain("cannot create a temporary directory; set TMPDIR, or give --dir");
    std::cerr << "weir: the data in " << folder << " is deleted at the end; --dir keeps it\n";
  }
  const auto state = PlanRun(options);
  const int code =
      state ? Serve(common, options, *state, supervisor) : Complain(state.error().message);
  supervisor.Stop(is_temporary ? std::chrono::seconds(0) : kStopGrace);
  if (state && code != kOk && !is_temporary && !options.settings.empty())
    std::cerr << "weir: the cluster settings that this start has stored stay in " << folder << '\n';
  if (is_temporary) std::filesystem::remove_all(folder, error);
  return code;
}

}  // namespace weir::cli
