// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/dev_start.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <set>

#include "cli/dev/dev_bootstrap.h"
#include "cli/dev/dev_security.h"
#include "cli/dev/processes/dev_ports.h"
#include "cli/dev/processes/dev_programs.h"
#include "common/base/strings.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
namespace fs = std::filesystem;

// A controlled stop moves the leaders first.
constexpr int kStopSeconds = 15;
constexpr char kAutoCreateTopics[] = "auto.create.topics.enable";

// All nodes must have the same bucket, so it cannot change while one of them runs.
Result<void> ApplyBucket(const DevOptions& options, DevState& state) {
  std::error_code ignored;
  const auto has_changed = SetBucketFlags(state, options.bucket, fs::current_path(ignored));
  if (!has_changed) return std::unexpected(has_changed.error());
  if (!*has_changed || Running(state, /*of_controllers=*/false).empty()) return {};
  return Fail(Error::Kind::kInvalid,
              "to change the bucket, first stop the cluster with " + options.place().Dev("stop"));
}

// The names of processes that have data in the folder, whatever dev.json says.
std::set<std::string> DataIn(const std::string& folder) {
  std::set<std::string> names;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    const std::string name = entry.path().filename().string();
    const bool is_named_so = name.starts_with("controller-") || name.starts_with("node-");
    if (is_named_so && fs::exists(entry.path() / "identity", ignored)) names.insert(name);
  }
  return names;
}

void BeginAnew(const Result<DevState>& state, const std::string& folder) {
  std::set<std::string> names = DataIn(folder);
  if (!names.empty()) {
    std::cerr << "Deleting the cluster in " << folder << ", with all its topics and records.\n";
  }
  if (state) {
    EndAll(*state);
    if (state->is_secure) DeleteSecurityFiles(*state, folder);
    for (const DevProcess& process : state->processes) names.insert(process.name);
  }
  std::error_code ignored;
  for (const std::string& name : names) {
    fs::remove_all(fs::path(folder) / name, ignored);
    fs::remove(fs::path(folder) / "logs" / (name + ".log"), ignored);
  }
}

// That the cluster is what the options ask for.
Result<void> CheckCounts(const DevOptions& options, const DevState& state) {
  const auto controllers = static_cast<int>(state.Endpoints(/*of_controllers=*/true).size());
  const auto nodes = static_cast<int>(state.Endpoints(/*of_controllers=*/false).size());
  const std::string rest = "; leave out that option, or delete it and its data with --force";
  auto differs = [&](const std::optional<int>& asked, int there, const char* what) {
    return Fail(Error::Kind::kInvalid, "the cluster in " + options.absolute_folder() + " has " +
                                           std::to_string(there) + " " + what + ", not " +
                                           std::to_string(*asked) + rest);
  };
  if (options.controllers.value_or(controllers) != controllers) {
    return differs(options.controllers, controllers, "controllers");
  }
  if (options.nodes.value_or(nodes) != nodes) return differs(options.nodes, nodes, "nodes");
  return {};
}

// Those that are named now, or were last time; where they are gone, those beside this program.
Result<void> RenewPrograms(const DevOptions& options, DevState& state) {
  for (DevProcess& process : state.processes) {
    const bool is_there = access(process.command.front().c_str(), X_OK) == 0;
    if (options.binaries.empty() && is_there) continue;
    auto found = FindService(process.is_controller() ? "controller" : "storage", options.binaries);
    if (!found) return std::unexpected(found.error());
    process.command.front() = *found;
  }
  return {};
}

enum class Who { kControllers, kAll };

Result<void> StartAll(DevState& state, const std::string& folder, Who who) {
  std::error_code error;
  fs::create_directories(folder + "/logs", error);
  if (error) return Fail(Error::Kind::kIo, "cannot create " + folder + ": " + error.message());
  for (DevProcess& process : state.processes) {
    if (IsRunning(process) || (who == Who::kControllers && !process.is_controller())) continue;
    auto started = StartProcess(process);
    // Written after each, so that `stop` ends them all whatever happens next.
    auto saved = SaveDevState(folder, state);
    if (!started) return started;
    if (!saved) return saved;
  }
  return {};
}

host::Task<int> EnableAutoCreation(Cluster& cluster) {
  admin::UpdateConfigsRequest request;
  request.set_name("configs/cluster");
  auto* setting = request.add_set();
  setting->set_key(kAutoCreateTopics);
  setting->set_value("true");
  auto updated =
      co_await AskToChange<admin::UpdateConfigsResponse>(cluster, "Configs/UpdateConfigs", request);
  if (!updated) co_return Complain(updated.error());
  co_return kOk;
}

// Why a process that should run does not.
void ShowDead(const DevState& state) {
  for (const DevProcess& process : state.processes) {
    if (IsRunning(process) || process.pid == 0) continue;
    std::cerr << process.name << " has exited; the last lines of " << process.log_path() << ":\n"
              << Tail(process.log_path(), 8);
  }
}

int Found(const Common& common, DevState& state, const std::string& folder) {
  const bool have_moved = state.has_moved_controllers();
  auto started = StartAll(state, folder, have_moved ? Who::kControllers : Who::kAll);
  if (!started) return Complain(started.error().message);
  if (have_moved) {
    std::cerr << "Other programs use the cluster's ports; moving it to new ones...\n";
  }
  if (const int code = BootstrapQuorum(common, state); code != kOk || !have_moved) return code;
  state.ForgetMoves();
  started = StartAll(state, folder, Who::kAll);
  return started ? kOk : Complain(started.error().message);
}

void PrintSummary(const Common& common, const DevOptions& options, const DevState& state,
                  const std::string& cluster_id) {
  const std::vector<std::string> nodes = state.Endpoints(/*of_controllers=*/false);
  const std::string bootstrap = Joined(nodes);
  const std::string kafka = Joined(state.KafkaEndpoints());
  const std::string console = state.ConsoleUrl();
  const std::string registry = state.SchemaRegistryUrl();
  if (common.for_programs()) {
    return PrintObject(common, {{"kafka", kafka},
                                {"schema_registry", registry},
                                {"console", console},
                                {"bootstrap", bootstrap},
                                {"folder", options.absolute_folder()},
                                {"cluster_id", cluster_id}});
  }
  if (!kafka.empty()) std::cout << "Kafka:      bootstrap.servers=" << kafka << "\n";
  if (!registry.empty()) std::cout << "Schemas:    schema.registry.url=" << registry << "\n";
  if (!console.empty()) std::cout << "Console:    " << console << "\n";
  std::cout << "Bootstrap:  " << bootstrap << "\nFolder:     " << options.absolute_folder()
            << "\nCluster id: " << cluster_id << "\n";
  if (state.is_secure) std::cout << SecuritySummary(options.folder);
  std::cout << std::flush;
  if (!state.is_secure) {
    if (!console.empty())
      std::cerr << "\nOpen " << console << " in a browser to see the cluster.\n";
    std::cerr << NextSteps(options.place(), bootstrap, kafka, static_cast<int>(nodes.size()));
    return;
  }
  if (!console.empty()) std::cerr << ConsoleLoginSteps(options.place(), console);
  std::cerr << SecureNextSteps(options.place(), bootstrap);
}

int BringUp(const Common& common, const DevOptions& options, DevState& state) {
  const std::string folder = options.absolute_folder();
  const auto ports = RenewWebPorts(options.ports(), state);
  if (!ports) return Complain(ports.error().message);
  if (auto created = CreateDevFolder(folder); !created) return Complain(created.error().message);
  if (state.is_secure) {
    AddAuditTopicFlag(state);
    if (auto files = WriteSecurityFiles(state, folder); !files)
      return Complain(files.error().message);
  }
  const Destination as_admin = DestinationOf(state);
  const auto nodes = static_cast<int>(as_admin.endpoints.size());
  std::string cluster_id;
  int code = Found(common, state, folder);
  if (code == kOk) {
    code = RunOnCluster(common, as_admin, [&](Cluster& cluster) {
      return WaitForNodes(cluster, nodes, common.timeout_seconds, &cluster_id);
    });
  }
  if (code == kOk && state.is_secure) {
    code = RunOnCluster(common, as_admin,
                        [&](Cluster& cluster) { return CreateAdminUser(cluster, folder); });
  }
  if (code == kOk && state.is_secure) code = RunOnCluster(common, as_admin, CreateAuditTopic);
  if (code == kOk && options.auto_create_topics) {
    code = RunOnCluster(common, as_admin, EnableAutoCreation);
  }
  if (code != kOk) {
    ShowDead(state);
    return code;
  }
  PrintSummary(common, options, state, cluster_id);
  return kOk;
}

int StartAgain(const Common& common, const DevOptions& options, DevState& state) {
  if (auto fits = CheckCounts(options, state); !fits) return Complain(fits.error().message, kUsage);
  const std::string folder = options.absolute_folder();
  if (options.secure && !state.is_secure) {
    return Complain("the cluster in " + folder + " was created without --secure: delete it and " +
                        "its data with " + options.place().Dev("start --secure --force") +
                        ", or start a second one with another --dir",
                    kUsage);
  }
  if (auto set = ApplyBucket(options, state); !set) return Complain(set.error().message, kUsage);
  const size_t running = Running(state, true).size() + Running(state, false).size();
  const bool is_running = running == state.processes.size();
  const DevState before = state;
  std::cerr << (is_running ? "The cluster is already running in "
                           : "Starting the existing cluster in ")
            << folder << ".\n";
  auto ready = RenewPrograms(options, state);
  if (ready && is_running && state != before) {
    return Complain("it runs other programs; first stop it with " + options.place().Dev("stop"));
  }
  if (ready) ready = RenewPorts(options.ports(), state);
  if (!ready) return Complain(ready.error().message);
  return BringUp(common, options, state);
}

}  // namespace

std::string DevOptions::absolute_folder() const {
  const fs::path whole = fs::absolute(folder).lexically_normal();
  // Without what a slash at the end leaves.
  return (whole.has_filename() ? whole : whole.parent_path()).string();
}

DevPlace DevOptions::place() const {
  const char* bootstrap = std::getenv("WEIR_BOOTSTRAP");
  if (bootstrap == nullptr || *bootstrap == '\0') bootstrap = std::getenv("WEIR_PROFILE");
  return {.program = program_invocation_name,
          .folder = folder,
          .bootstrap = bootstrap == nullptr ? "" : bootstrap};
}

std::vector<DevProcess> Running(const DevState& state, bool of_controllers) {
  std::vector<DevProcess> running;
  for (const DevProcess& process : state.processes) {
    if (process.is_controller() == of_controllers && IsRunning(process)) running.push_back(process);
  }
  return running;
}

void EndAll(const DevState& state) {
  for (bool controllers : {false, true}) {
    for (const std::string& name : EndProcesses(Running(state, controllers), kStopSeconds)) {
      std::cerr << "weir: " << name << " did not end in time, and was killed\n";
    }
  }
}

bool EndDeletedCluster(const DevOptions& options) {
  const size_t count = KillOrphansOf(options.absolute_folder());
  if (count > 0) std::cerr << "Stopped " << count << " processes whose directory was deleted.\n";
  return count > 0;
}

int StartDev(const Common& common, const DevOptions& options) {
  if (common.credentials != Credentials()) {
    return Complain("a dev cluster creates its own certificates and users: give --secure", kUsage);
  }
  // Incomplete options are refused before --force deletes anything.
  DevState empty;
  if (auto set = ApplyBucket(options, empty); !set) return Complain(set.error().message, kUsage);
  const std::string folder = options.absolute_folder();
  EndDeletedCluster(options);
  auto state = LoadDevState(folder);
  const bool is_new = !state && state.error().kind == Error::Kind::kNotFound;
  if (options.force) {
    BeginAnew(state, folder);
  } else if (state) {
    return StartAgain(common, options, *state);
  } else if (!is_new) {
    return Complain(state.error().message + "; --force deletes that cluster and its data");
  } else if (!DataIn(folder).empty()) {
    return Complain(folder + " holds a cluster's data, but no dev.json that says how to start " +
                    "it; --force deletes that data");
  }
  if (options.folder == kDevFolder && NearestDevFolder() != kDevFolder)
    std::cerr << "Starting another cluster than the one in " << NearestDevFolder() << ".\n";
  auto fresh = PlanNew(options, options.ports());
  if (!fresh) return Complain(fresh.error().message);
  if (auto set = ApplyBucket(options, *fresh); !set) return Complain(set.error().message, kUsage);
  return BringUp(common, options, *fresh);
}

}  // namespace weir::cli
