// SPDX-License-Identifier: Apache-2.0
#include "cli/debug/survey.h"

#include <algorithm>
#include <set>

#include "cli/command/access_errors.h"
#include "cli/command/pages.h"
#include "cli/words/quantity.h"
#include "proto/raft/raft.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

using Processes = std::vector<Surveyed>;

constexpr int kTimeoutSeconds = 5;
constexpr char kNeedsCertificate[] = "NEEDS_CERTIFICATE";

std::string FlagOf(const Surveyed& each, const std::string& name) {
  if (!each.process) return "";
  for (const auto& flag : each.process->flags()) {
    if (flag.name() == name) return flag.value();
  }
  return "";
}

host::Task<Surveyed> Visit(const Survey& survey, Surveyed each) {
  if (each.is_controller && survey.login.sends_secret()) {
    if (each.name.empty()) each.name = each.endpoint;
    each.process = std::unexpected(client::Failure{
        .code = host::StatusCode::kUnauthenticated,
        .reason = kNeedsCertificate,
        .message = "a controller takes no password or token; use --tls-cert and --tls-key"});
    co_return each;
  }
  each.process = co_await AskProcess<admin::Process>(survey, each.endpoint,
                                                     "weir.admin.v1.Processes/GetProcess");
  if (each.process) each.version = each.process->version();
  if (each.process && !each.name.starts_with("node-")) {
    const auto controller = co_await AskProcess<weir::raft::v1::DescribeResponse>(
        survey, each.endpoint, "weir.raft.v1.Birth/Describe");
    if (controller) {
      each.name = "controller-" + std::to_string(controller->controller_id());
      each.version = controller->version();
    }
  }
  if (each.name.empty()) each.name = each.endpoint;
  co_return each;
}

host::Task<Processes> VisitAll(const Survey& survey, Processes processes) {
  std::vector<host::Task<Surveyed>> visits;
  for (Surveyed& each : processes) visits.push_back(Visit(survey, std::move(each)));
  co_return co_await host::All(std::move(visits));
}

// Empty: there is no quorum.
host::Task<Processes> Registered(Cluster& cluster) {
  const auto quorum = co_await Ask<admin::DescribeQuorumResponse>(cluster, "Cluster/DescribeQuorum",
                                                                  admin::DescribeQuorumRequest());
  if (!quorum) co_return Processes();
  const auto nodes = co_await AskAllPages<admin::ListNodesResponse>(cluster, "Nodes/ListNodes",
                                                                    admin::ListNodesRequest());
  if (!nodes) co_return Processes();
  Processes all;
  for (const auto& voter : quorum->voters()) {
    all.push_back({.name = "controller-" + std::to_string(voter.controller_id()),
                   .endpoint = voter.endpoint(),
                   .is_controller = true});
  }
  for (const auto& node : nodes->nodes()) {
    for (const auto& at : node.listeners()) {
      if (at.name() != "client") continue;
      all.push_back({"node-" + std::to_string(node.node_id()),
                     at.host() + ":" + std::to_string(at.port()), node.version()});
    }
  }
  co_return all;
}

// Controllers by the flags of the processes that were named, nodes by the image that one has.
host::Task<Processes> Remembered(Cluster& cluster, Processes named) {
  Processes all;
  std::set<std::string> known;
  auto add = [&](const std::string& name, const std::string& endpoint) {
    if (!endpoint.empty() && known.insert(endpoint).second) all.push_back({name, endpoint});
  };
  for (const Surveyed& each : named) {
    const auto controllers = ParseEndpoints(FlagOf(each, "controllers"));
    for (const std::string& at : controllers.value_or(std::vector<std::string>())) add("", at);
  }
  for (Surveyed& each : all) each.is_controller = true;
  const auto located = co_await host::Await<client::Outcome<weir::log::v1::LocateResponse>>(
      [&](auto done) { cluster.routing.Locate({}, 0, cluster.patience, std::move(done)); });
  if (located) {
    for (const auto& node : located->nodes())
      add("node-" + std::to_string(node.node_id()), node.endpoint());
  }
  for (const Surveyed& each : named) {
    if (!known.insert(each.endpoint).second) continue;
    all.push_back({.endpoint = each.endpoint, .is_controller = each.is_controller});
  }
  co_return all;
}

host::Task<int> TakeSurvey(host::Host at, Common common, Destination meant, Login login,
                           std::function<host::Task<int>(Survey)> command) {
  if (!common.is_timeout_given) common.timeout_seconds = kTimeoutSeconds;
  Survey survey{
      .host = at, .timeout = std::chrono::seconds(common.timeout_seconds), .login = login};
  if (meant.is_stopped) co_return co_await command(survey);
  for (const std::string& endpoint : meant.endpoints) {
    const bool is_controller = std::ranges::count(meant.controllers, endpoint) > 0;
    survey.processes.push_back({.endpoint = endpoint, .is_controller = is_controller});
  }
  survey.processes = co_await VisitAll(survey, survey.processes);
  std::vector<std::string> answering;
  for (const Surveyed& each : survey.processes) {
    if (each.process) answering.push_back(each.endpoint);
  }
  if (answering.empty()) co_return co_await command(survey);

  // As that of RunOnCluster, it outlives the calls that are under way at the end.
  auto* cluster = new Cluster(at, answering, common, login);
  Processes all = co_await Registered(*cluster);
  if (all.empty()) {
    all = co_await Remembered(*cluster, survey.processes);
  } else {
    survey.cluster = cluster;
  }
  survey.processes = co_await VisitAll(survey, std::move(all));
  co_return co_await command(survey);
}

}  // namespace

std::string Surveyed::Trouble() const {
  if (is_inaccessible()) {
    const client::Failure& failure = process.error();
    return name + " cannot be asked: " + failure.message +
           (failure.reason == kNeedsCertificate ? "" : AccessAdvice(failure));
  }
  return name + " does not answer" + (name == endpoint ? "" : " at " + endpoint) + ": " +
         process.error().message;
}

host::Task<client::Outcome<Bytes>> CallProcess(const Survey& survey, std::string endpoint,
                                               std::string method, std::string request) {
  co_return co_await host::Await<client::Outcome<Bytes>>([&](auto done) {
    auto heard = [done = std::move(done)](const host::CallStatus& status, Bytes response) mutable {
      if (!status.ok()) return done(std::unexpected(client::Decode(status)));
      done(std::move(response));
    };
    survey.host.network.Call(endpoint, "/" + method, {Bytes::FromString(request)}, survey.timeout,
                             std::move(heard));
  });
}

int RunOnSurvey(const Common& common, const Destination& meant,
                const std::function<host::Task<int>(Survey)>& command) {
  const auto login = LoginAt(meant);
  if (!login) return Complain(login.error().message, kUsage);
  return RunOnHost(*login,
                   [&](host::Host at) { return TakeSurvey(at, common, meant, *login, command); });
}

int RunOnSurvey(const Common& common, const std::function<host::Task<int>(Survey)>& command) {
  const auto meant = FindDestination(common);
  if (!meant) return Complain(meant.error().message, kUsage);
  if (meant->is_stopped) return Complain(kDevIsStopped);
  return RunOnSurvey(common, *meant, command);
}

}  // namespace weir::cli
