// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <map>

#include "cli/command/watch.h"
#include "cli/dev/commands.h"
#include "cli/dev/dev_start.h"
#include "common/base/strings.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

// A controlled stop moves the leaders first.
constexpr int kStopSeconds = 15;

Result<DevState> Load(const DevOptions& options) {
  auto state = LoadDevState(options.absolute_folder());
  if (state || state.error().kind != Error::Kind::kNotFound) return state;
  return Fail(Error::Kind::kNotFound, state.error().message + ": no cluster was started there");
}

int Stop(const DevOptions& options) {
  auto state = Load(options);
  if (EndDeletedCluster(options) && !state) return kOk;
  if (!state) return Complain(state.error().message);
  EndAll(*state);
  std::cerr << "Stopped. The data stays in " << options.absolute_folder() << ": "
            << options.place().Dev("start") << " resumes with it, and "
            << options.place().Dev("start --force") << " deletes it.\n";
  return kOk;
}

int Status(const Common& common, const DevOptions& options) {
  auto state = Load(options);
  if (!state) return Complain(state.error().message);
  Listing listing({"name", "state", "pid", "endpoint", "kafka", "metrics", "console",
                   "schema_registry", "log"});
  auto known = [](const std::string& at) { return at.empty() ? Json() : Json(at); };
  std::error_code ignored;
  bool all = true;
  for (const DevProcess& process : state->processes) {
    bool running = IsRunning(process);
    all = all && running;
    listing.Add(
        {process.name, running ? "running" : "stopped", running ? Json(process.pid) : Json(),
         process.endpoint, known(process.kafka()), known(process.http()),
         known(state->ConsoleUrl(process)), known(state->SchemaRegistryUrl(process)),
         std::filesystem::exists(process.log_path(), ignored) ? Json(process.log_path()) : Json()});
  }
  Print(common, listing);
  return all ? kOk : kUnhealthy;
}

host::Task<int> StatusAsTask(Common common, DevOptions options) {
  co_return Status(common, options);
}

int WatchStatus(const Common& common, const DevOptions& options) {
  return RunOnHost(Login(), [&](host::Host at) {
    return Watch(at, common, [&] { return StatusAsTask(common, options); });
  });
}

// Names for what a person means when trying out a failure.
constexpr char kBusiestNode[] = "busiest-node";
constexpr char kActiveController[] = "active-controller";

host::Task<int> FindRoles(Cluster& cluster, std::map<std::string, std::string>& roles) {
  admin::ListNodesRequest request;
  request.set_page_size(1000);
  auto nodes = co_await Ask<admin::ListNodesResponse>(cluster, "Nodes/ListNodes", request);
  if (!nodes) co_return Complain(nodes.error());
  int32_t most = -1;
  for (const auto& node : nodes->nodes()) {
    if (node.leader_count() <= most) continue;
    most = node.leader_count();
    roles[kBusiestNode] = "node-" + std::to_string(node.node_id());
  }
  auto quorum = co_await Ask<admin::DescribeQuorumResponse>(cluster, "Cluster/DescribeQuorum",
                                                            admin::DescribeQuorumRequest());
  if (!quorum) co_return Complain(quorum.error());
  roles[kActiveController] = "controller-" + std::to_string(quorum->leader());
  co_return kOk;
}

// Replaces busiest-node and active-controller by who that is now.
int ResolveRoles(const Common& common, const DevState& state, std::vector<std::string>& names) {
  auto is_role = [](const std::string& name) {
    return name == kBusiestNode || name == kActiveController;
  };
  if (std::ranges::none_of(names, is_role)) return kOk;
  if (Running(state, /*of_controllers=*/false).empty()) {
    return Complain("no node of this cluster is running: give the processes by name");
  }
  std::map<std::string, std::string> roles;
  int code = RunOnCluster(common, DestinationOf(state),
                          [&](Cluster& cluster) { return FindRoles(cluster, roles); });
  if (code != kOk) return code;
  for (std::string& name : names) {
    if (is_role(name)) name = roles[name];
  }
  return kOk;
}

int NoSuchProcess(const DevState& state, const std::string& name) {
  std::vector<std::string> names;
  for (const DevProcess& process : state.processes) names.push_back(process.name);
  auto nearest = Nearest(name, names);
  return Complain("there is no process " + name + "; " +
                      (nearest ? "did you mean " + *nearest + "?" : "there are " + Joined(names)),
                  kUsage);
}

int Kill(const Common& common, const DevOptions& options) {
  auto state = Load(options);
  if (!state) return Complain(state.error().message);
  std::vector<std::string> names = options.processes;
  if (int code = ResolveRoles(common, *state, names); code != kOk) return code;
  for (const std::string& name : names) {
    if (!state->Find(name)) return NoSuchProcess(*state, name);
  }
  std::vector<DevProcess> killed;
  // One after the other without a pause: those named die at once.
  for (size_t i = 0; i < names.size(); ++i) {
    DevProcess* process = state->Find(names[i]);
    if (!SignalProcess(*process, SIGKILL)) return Complain(process->name + " is not running");
    std::cerr << "Killed " << process->name << " (pid " << process->pid << ")";
    if (names[i] != options.processes[i]) std::cerr << ", the " << options.processes[i];
    std::cerr << ".\n";
    killed.push_back(*process);
  }
  // The next command, as `restart --killed`, finds them gone.
  EndProcesses(killed, /*seconds=*/10);
  return kOk;
}

int Restart(const Common& common, const DevOptions& options) {
  auto state = Load(options);
  if (!state) return Complain(state.error().message);
  std::vector<std::string> names = options.processes;
  if (int code = ResolveRoles(common, *state, names); code != kOk) return code;
  if (options.killed) {
    for (const DevProcess& process : state->processes) {
      if (!IsRunning(process)) names.push_back(process.name);
    }
  } else if (names.empty()) {
    return Complain("name a process, or give --killed for all stopped ones", kUsage);
  }
  // What a copy starts at the ports of the original would join the original's cluster.
  if (const auto taken = TakenFrom(*state); !taken.empty()) {
    return Complain("another program listens at " + taken.front() + ", which is a port of this " +
                    "cluster: move to new ports with " + options.place().Dev("start"));
  }
  for (const std::string& name : names) {
    DevProcess* process = state->Find(name);
    if (!process) return NoSuchProcess(*state, name);
    EndProcesses({*process}, kStopSeconds);
    auto started = RenewWebPorts({}, *state);
    if (started) started = StartProcess(*process);
    if (!started) return Complain(started.error().message);
    auto saved = SaveDevState(options.absolute_folder(), *state);
    if (!saved) return Complain(saved.error().message);
    std::cerr << "Started " << process->name << " (pid " << process->pid << ").\n";
  }
  return kOk;
}

CLI::App* AddDev(CLI::App* noun, const char* name, const char* help, const char* footer,
                 DevOptions& options) {
  CLI::App* added = noun->add_subcommand(name, help);
  added->add_option("--dir", options.folder, "The directory for the cluster's data and logs")
      ->capture_default_str();
  // A start in a subdirectory creates a cluster of its own.
  if (added->get_name() != "start")
    added->preparse_callback([&options](size_t) {
      if (OrphansOf(options.absolute_folder()).empty()) options.folder = NearestDevFolder();
    });
  added->footer(footer);
  return added;
}

void AddBucketOptions(CLI::App* start, DevBucketFlags& flags) {
  start->add_option(
      "--bucket", flags["bucket"],
      "The bucket for tiered storage, as s3://NAME/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX. The "
      "cluster keeps the bucket options until it is started with others");
  start->add_option("--bucket-endpoint", flags["bucket_endpoint"],
                    "The URL of the store. Default: that of AWS or Azure");
  start->add_option("--bucket-region", flags["bucket_region"], "The bucket's region");
  start->add_option("--bucket-addressing", flags["bucket_addressing"], "path or virtual-host");
  start->add_option("--bucket-credentials", flags["bucket_credentials"],
                    "file:PATH, environment, web-identity, container, instance, managed-identity "
                    "or workload-identity");
  start->add_option("--bucket-ca", flags["bucket_ca"],
                    "A PEM file of the authorities that sign the store's certificate");
}

void AddStart(CLI::App* noun, Invocation& invocation, std::shared_ptr<DevOptions> options) {
  CLI::App* start = AddDev(noun, "start", "Start a cluster on this machine",
                           "Examples:\n"
                           "  weir dev start\n"
                           "  weir dev start --dir /tmp/weir --controllers 1 --nodes 1\n"
                           "  weir dev start --kafka-port 9092 --auto-create-topics\n"
                           "  weir dev start --console-port 9295 --schema-registry-port 8081\n"
                           "  weir dev start --secure\n"
                           "  weir dev start --force",
                           *options);
  start->add_option("--controllers", options->controllers, "The number of controllers")
      ->check(CLI::Range(1, 9))
      ->default_str("3");
  start->add_option("-n,--nodes", options->nodes, "The number of storage nodes")
      ->check(CLI::Range(1, 20))
      ->default_str("3");
  start
      ->add_option("--kafka-port", options->kafka_port,
                   "The Kafka port of the first node; the other nodes use the following ports. "
                   "Default: 9092 if it is free")
      ->check(CLI::Range(1024, 65500));
  start
      ->add_option("--console-port", options->console_port,
                   "The web console's port on the first node; the other nodes use the following "
                   "ports. Default: 9295 if it is free")
      ->check(CLI::Range(1024, 65500));
  start
      ->add_option("--schema-registry-port", options->schema_registry_port,
                   "The schema registry's port on the first node; the other "
                   "nodes use the following ports. Default: 8081 if it is free")
      ->check(CLI::Range(1024, 65500));
  start->add_flag(
      "--force", options->force,
      "Delete the cluster in --dir, with all its topics and records, and start a new one");
  start->add_flag("--secure", options->secure,
                  "Enable TLS, SASL, ACLs, console login and an audit log. Commands run in this "
                  "directory act as the super user admin");
  start->add_flag("--auto-create-topics", options->auto_create_topics,
                  "Create a topic when a Kafka client first uses it: sets "
                  "auto.create.topics.enable=true, which stays set");
  AddFormat(start, invocation);
  AddBucketOptions(start, options->bucket);
  start->add_option("--bin", options->binaries,
                    "The directory that contains weir-controller and weir-storage");
  start->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return StartDev(invocation.common, *options); };
  });
}

}  // namespace

void AddDevCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<DevOptions>();
  CLI::App* noun = app.add_subcommand("dev", "Run a development cluster on this machine");
  noun->require_subcommand(1);
  AddStart(noun, invocation, options);
  AddDev(noun, "stop", "Stop the cluster, and keep its data",
         "Examples:\n  weir dev stop\n  weir dev stop --dir /tmp/weir", *options)
      ->callback([&invocation, options] { invocation.run = [options] { return Stop(*options); }; });
  CLI::App* status = AddDev(
      noun, "status", "List the processes and their addresses; exit code 3 if one is stopped",
      "Examples:\n  weir dev status\n  weir dev status --format json", *options);
  AddFormat(status, invocation);
  AddWatch(status, invocation);
  OnNamed(status, invocation, [options](const Common& common) {
    return common.watch ? WatchStatus(common, *options) : Status(common, *options);
  });
  CLI::App* kill = AddDev(noun, "kill", "Kill processes with SIGKILL, to try out a failure",
                          "Examples:\n"
                          "  weir dev kill node-2\n"
                          "  weir dev kill busiest-node active-controller",
                          *options);
  kill->add_option("NAME", options->processes,
                   "A name from weir dev status, busiest-node or active-controller")
      ->required();
  kill->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return Kill(invocation.common, *options); };
  });
  CLI::App* restart =
      AddDev(noun, "restart", "Restart processes; running ones are shut down cleanly first",
             "Examples:\n  weir dev restart node-2\n  weir dev restart --killed", *options);
  restart->add_option("NAME", options->processes,
                      "A name from weir dev status, busiest-node or active-controller");
  restart->add_flag("--killed", options->killed, "Start all stopped processes");
  restart->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return Restart(invocation.common, *options); };
  });
}

}  // namespace weir::cli
