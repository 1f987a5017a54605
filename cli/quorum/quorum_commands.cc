// SPDX-License-Identifier: Apache-2.0
// `weir quorum`: the controllers, and who of them takes part.
#include <cstdlib>
#include <iostream>

#include "cli/cluster/founding_call.h"
#include "cli/cluster/seeds_option.h"
#include "cli/quorum/commands.h"
#include "cli/quorum/folder_program.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr Duration kLookAgain = std::chrono::milliseconds(200);

std::string RoleOf(const admin::DescribeQuorumResponse& quorum,
                   const admin::DescribeQuorumResponse::Voter& voter) {
  if (voter.controller_id() == quorum.leader()) return "leader";
  return voter.learner() ? "learner" : "follower";
}

// People get a unit, and programs get bytes. The last release sends neither figure nor caveat.
Json DiskFigure(const Common& common, const admin::DescribeQuorumResponse::Voter& voter,
                const char* field, int64_t bytes) {
  if (!voter.has_disk_total_bytes()) return FigureOf(voter, field, Json());
  return common.for_programs() ? Json(bytes) : Json(FormatBytes(bytes));
}

host::Task<int> QuorumStatus(Cluster& cluster, Common common) {
  auto answer = co_await Ask<admin::DescribeQuorumResponse>(cluster, "Cluster/DescribeQuorum",
                                                            admin::DescribeQuorumRequest());
  if (!answer) co_return Complain(answer.error());
  Listing voters({"controller", "role", "endpoint", "match_index", "lag", "silent_ms",
                  common.for_programs() ? "disk_free_bytes" : "disk_free",
                  common.for_programs() ? "disk_total_bytes" : "disk_size"});
  for (const auto& voter : answer->voters()) {
    bool leads = voter.controller_id() == answer->leader();
    int64_t match = leads && voter.match_index() == 0 ? answer->last_index() : voter.match_index();
    voters.Add({voter.controller_id(), RoleOf(*answer, voter), voter.endpoint(), match,
                answer->last_index() - match, voter.silent_ms(),
                DiskFigure(common, voter, "disk_free_bytes", voter.disk_free_bytes()),
                DiskFigure(common, voter, "disk_total_bytes", voter.disk_total_bytes())});
  }
  Json status = {{"leader", answer->leader()},
                 {"term", answer->term()},
                 {"commit_index", answer->commit_index()},
                 {"last_index", answer->last_index()},
                 {"snapshot_index", answer->snapshot_index()},
                 {"log_begin_index", answer->log_begin_index()},
                 {"uncommitted_age_ms",
                  answer->has_uncommitted_age_ms() ? Json(answer->uncommitted_age_ms()) : Json()}};
  if (common.for_programs()) {
    status["voters"] = voters.ToJson();
    PrintObject(common, status);
  } else {
    PrintObject(common, status);
    std::cout << '\n';
    Print(common, voters);
  }
  co_return kOk;
}

// Looks on until controller `id` votes, or `deadline` has passed: then it says what was seen last.
// Empty: it votes.
host::Task<std::string> AwaitVoter(Cluster& cluster, int32_t id, Instant deadline) {
  int64_t told = -1;
  std::string last = "it is no member of the quorum";
  while (true) {
    auto answer = co_await Ask<admin::DescribeQuorumResponse>(cluster, "Cluster/DescribeQuorum",
                                                              admin::DescribeQuorumRequest());
    if (!answer) {
      last = answer.error().message;
    } else {
      for (const auto& voter : answer->voters()) {
        if (voter.controller_id() != id) continue;
        if (!voter.learner()) co_return "";
        int64_t lag = answer->last_index() - voter.match_index();
        last = "it lacks " + std::to_string(lag) + " entries, and was heard of " +
               std::to_string(voter.silent_ms()) + " ms ago";
        if (lag != told) {
          std::cerr << "controller " << id << " lacks " << lag << " entries" << std::endl;
        }
        told = lag;
      }
    }
    Instant next = cluster.host.clock.Now() + kLookAgain;
    if (next >= deadline) co_return last;
    co_await host::SleepUntil(cluster.host.strand, next);
  }
}

host::Task<int> Describe(host::Host at, Common common, std::string endpoint,
                         std::vector<std::string> seeds, raft::v1::DescribeResponse* described) {
  const Instant deadline = at.clock.Now() + std::chrono::seconds(common.timeout_seconds);
  auto answer = co_await DescribeController(at, endpoint, deadline, std::move(seeds));
  if (!answer) co_return Complain(answer.error());
  *described = *std::move(answer);
  co_return kOk;
}

host::Task<int> Add(Cluster& cluster, Common common, std::string endpoint,
                    const raft::v1::DescribeResponse* described, int wait_seconds) {
  auto mine = co_await Ask<admin::GetClusterResponse>(cluster, "Cluster/GetCluster",
                                                      admin::GetClusterRequest());
  if (!mine) co_return Complain(mine.error());
  if (!described->cluster_id().empty() && described->cluster_id() != mine->cluster_id()) {
    co_return Complain("controller at " + endpoint + " belongs to cluster " +
                       IdText(described->cluster_id()) + ", not to cluster " +
                       IdText(mine->cluster_id()) +
                       ": a controller must be added with an empty data directory");
  }
  admin::AddControllerRequest request;
  request.set_controller_id(described->controller_id());
  request.set_directory_id(described->directory_id());
  request.set_endpoint(described->endpoint());
  auto added =
      co_await AskToChange<admin::AddControllerResponse>(cluster, "Cluster/AddController", request);
  if (!added) co_return Complain(added.error());
  const std::string lacking =
      co_await AwaitVoter(cluster, described->controller_id(),
                          cluster.host.clock.Now() + std::chrono::seconds(wait_seconds));
  const bool votes = lacking.empty();
  Json done = {{"controller", described->controller_id()},
               {"endpoint", described->endpoint()},
               {"role", votes ? "voter" : "learner"}};
  PrintObject(common, done);
  if (votes || wait_seconds == 0) co_return kOk;
  co_return Complain("controller " + std::to_string(described->controller_id()) +
                     " does not vote yet (" + lacking +
                     "); it does as soon as it has caught up: see weir quorum status");
}

// The new controller is asked over a connection of its own, which carries no password.
int RunAdd(const Common& common, const std::string& endpoint, const std::vector<std::string>& seeds,
           int wait_seconds) {
  const auto meant = FindDestination(common);
  if (!meant) return Complain(meant.error().message, kUsage);
  if (meant->is_stopped) return Complain(kDevIsStopped);
  raft::v1::DescribeResponse described;
  const int code = RunOnControllers(meant->credentials, [&](host::Host at) {
    return Describe(at, common, endpoint, seeds, &described);
  });
  if (code != kOk) return code;
  return RunOnCluster(common, *meant, [&](Cluster& cluster) {
    return Add(cluster, common, endpoint, &described, wait_seconds);
  });
}

host::Task<int> Remove(Cluster& cluster, Common common, int32_t id, bool force) {
  const int consent =
      ConfirmedIfAttended(common, "Remove controller " + std::to_string(id) + " from the quorum?");
  if (consent != kOk) co_return consent;
  admin::RemoveControllerRequest request;
  request.set_controller_id(id);
  request.set_force(force);
  auto answer = co_await AskToChange<admin::RemoveControllerResponse>(
      cluster, "Cluster/RemoveController", request);
  if (!answer) co_return Complain(answer.error());
  Json done = {{"controller", id}, {"role", "removed"}};
  PrintObject(common, done);
  if (!common.for_programs()) {
    std::cout << "You can now stop its process and delete its data directory.\n";
  }
  co_return kOk;
}

host::Task<int> Transfer(Cluster& cluster, Common common, int32_t id) {
  admin::TransferLeadershipRequest request;
  request.set_controller_id(id);
  auto answer = co_await Ask<admin::TransferLeadershipResponse>(
      cluster, "Cluster/TransferLeadership", request);
  if (!answer) co_return Complain(answer.error());
  co_return co_await QuorumStatus(cluster, common);
}

void AddAdd(CLI::App* noun, Invocation& invocation) {
  auto endpoint = std::make_shared<std::string>();
  auto wait = std::make_shared<int>(60);
  CLI::App* add = noun->add_subcommand("add", "Add a controller to the quorum");
  add->add_option("ENDPOINT", *endpoint, "The new, empty controller's address, host:port")
      ->required();
  add->add_option("--wait", *wait,
                  "Wait until it is a voter, for up to this many seconds; 0: do not wait")
      ->check(CLI::Range(0, 86400));
  auto seeds = AddSeeds(add);
  add->footer(
      "The controller must run with an empty data directory and an unused id. It becomes a voter "
      "once\n"
      "it has caught up. To replace a dead controller, remove that one first.\n"
      "Examples:\n"
      "  weir quorum add c4:9190\n"
      "  weir quorum add c4:9190 --wait 600");
  AddFormat(add, invocation);
  OnNamed(add, invocation, [endpoint, seeds, wait](const Common& common) {
    return RunAdd(common, *endpoint, *seeds, *wait);
  });
}

void AddRemove(CLI::App* noun, Invocation& invocation) {
  auto id = std::make_shared<int32_t>();
  auto force = std::make_shared<bool>(false);
  CLI::App* remove =
      noun->add_subcommand("remove", "Remove a running or dead controller from the quorum");
  remove->add_option("CONTROLLER", *id, "The controller's id")
      ->required()
      ->check(CLI::NonNegativeNumber);
  remove->add_flag("--force", *force,
                   "Even if the remaining reachable controllers are not a majority");
  remove->footer("Examples:\n  weir quorum remove 2");
  AddFormat(remove, invocation);
  AddYes(remove, invocation);
  OnCluster(remove, invocation, [id, force](Cluster& cluster, Common common) {
    return Remove(cluster, common, *id, *force);
  });
}

void AddTransfer(CLI::App* noun, Invocation& invocation) {
  auto id = std::make_shared<int32_t>(-1);
  CLI::App* transfer = noun->add_subcommand("transfer", "Make another controller the active one");
  transfer->add_option("CONTROLLER", *id, "The controller's id; default: the most up-to-date one")
      ->check(CLI::NonNegativeNumber);
  transfer->footer("Examples:\n  weir quorum transfer\n  weir quorum transfer 3");
  AddFormat(transfer, invocation);
  OnCluster(transfer, invocation,
            [id](Cluster& cluster, Common common) { return Transfer(cluster, common, *id); });
}

struct RecoverOptions {
  std::string folder;
  std::string nodes;
  int id = 0;
  std::string advertise;
};

int RunRecover(const Common& common, const RecoverOptions& options) {
  auto credentials = ExplicitCredentials(common.profile, common.credentials);
  if (!credentials) return Complain(credentials.error().message, kUsage);
  if (const auto dev = LoadDevState(options.folder + "/..")) {
    *credentials = Merged(*credentials, DestinationOf(*dev).credentials);
  }
  const auto login = LoadLogin(*credentials);
  if (!login) return Complain(login.error().message, kUsage);
  if (login->sends_secret() && !login->uses_tls()) {
    WarnOfPlaintext("the password or token", {"the nodes"});
  }
  std::vector<std::string> words = {"recover", options.folder, "--nodes=" + options.nodes};
  if (!options.advertise.empty()) {
    words.insert(words.end(),
                 {"--id=" + std::to_string(options.id), "--advertise=" + options.advertise});
  }
  if (common.dry_run) words.emplace_back("--dry_run");
  if (common.yes) words.emplace_back("--yes");
  if (login->uses_tls()) {
    words.insert(words.end(),
                 {"--tls", "--tls_ca=" + credentials->tls_ca, "--tls_cert=" + credentials->tls_cert,
                  "--tls_key=" + credentials->tls_key});
  }
  // Not an argument, which every user of the machine could read.
  setenv("WEIR_CLI_AUTHORIZATION", login->transport.authorization.c_str(), /*overwrite=*/1);
  return BecomeFolderProgram(std::move(words));
}

void AddRecover(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<RecoverOptions>();
  CLI::App* recover = noun->add_subcommand(
      "recover", "Recover a lost quorum from the nodes and one controller's data directory");
  recover
      ->add_option("FOLDER", options->folder,
                   "The data directory of the surviving controller, which must be stopped")
      ->required();
  CLI::Option* nodes =
      recover->add_option("--nodes", options->nodes,
                          "Storage nodes to query besides those in its metadata, host:port,...");
  CLI::Option* id = recover->add_option(
      "--id", options->id, "If no controller is left: the id that the empty FOLDER gets");
  recover->add_option("--advertise", options->advertise, "That controller's address, host:port")
      ->needs(id, nodes);
  id->needs("--advertise");
  recover->footer(
      "Use it only if a majority of the controllers is permanently lost. Leave the storage nodes\n"
      "running: they may have newer metadata. It shows what may be lost, asks, and keeps a "
      "backup.\n"
      "On a secured cluster, give --tls-ca, and --tls-cert and --tls-key of a super user.\n"
      "Examples:\n"
      "  weir quorum recover /var/lib/weir/controller --dry-run\n"
      "  weir quorum recover /var/lib/weir/controller --nodes n1:9292\n"
      "  weir quorum recover /var/lib/weir/empty --id 1 --advertise c1:9190 --nodes n1:9292");
  AddDryRun(recover, invocation, "Only show what the directory holds, and what may be lost");
  AddYes(recover, invocation);
  OnNamed(recover, invocation,
          [options](const Common& common) { return RunRecover(common, *options); });
}

}  // namespace

void AddQuorumCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("quorum", "Inspect, change and recover the controller quorum");
  noun->require_subcommand(1);
  CLI::App* status =
      noun->add_subcommand("status", "Show the quorum's leader and each controller's lag");
  status->footer("Examples:\n  weir quorum status\n  weir quorum status --format json");
  AddFormat(status, invocation);
  AddWatch(status, invocation);
  OnCluster(status, invocation, QuorumStatus);
  AddAdd(noun, invocation);
  AddRemove(noun, invocation);
  AddTransfer(noun, invocation);
  AddRecover(noun, invocation);
}

}  // namespace weir::cli
