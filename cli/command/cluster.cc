// SPDX-License-Identifier: Apache-2.0
#include "cli/command/cluster.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "cli/command/access_errors.h"
#include "cli/command/watch.h"
#include "cli/output/yaml.h"
#include "common/base/uuid.h"
#include "common/host/posix/process.h"
#include "common/host/sleep.h"
#include "common/text/nearest.h"
#include "proto/admin/security.pb.h"
#include "storage/kafka/connection/probe.h"

namespace weir::cli {
namespace {

// Only the cluster knows which principal a certificate or a token stands for. Empty if it does not
// say.
host::Task<std::string> OwnPrincipal(Cluster& cluster) {
  if (!cluster.login.user.empty()) co_return cluster.login.user;
  weir::admin::v1::ExplainAccessRequest request;
  request.set_operation(weir::admin::v1::Acl::OPERATION_DESCRIBE);
  request.set_resource_type(weir::admin::v1::Acl::RESOURCE_TYPE_CLUSTER);
  const auto explained =
      co_await Ask<weir::admin::v1::ExplainAccessResponse>(cluster, "Acls/ExplainAccess", request);
  if (explained) co_return explained->principal();
  const auto named = explained.error().metadata.find("principal");
  co_return named == explained.error().metadata.end() ? "" : named->second;
}

std::string MessageOf(const client::Failure& failure) {
  return failure.message + (failure.reason.empty() ? "" : " (" + failure.reason + ")");
}

// To gRPC, a Kafka listener looks like a node that is restarting, so a call would be retried until
// it times out.
host::Task<void> ExitIfKafkaPort(const Cluster* cluster) {
  co_await host::Sleep(cluster->host, std::chrono::seconds(1));
  for (const std::string& endpoint : cluster->bootstrap) {
    if (cluster->routing.has_connected()) co_return;
    if (!co_await kafka::IsKafkaListener(cluster->host, endpoint, std::chrono::seconds(2)))
      co_return;
  }
  std::_Exit(
      Complain(cluster->bootstrap.front() +
               " is a port for Kafka's clients; weir needs a node's gRPC port, which is 9292 by "
               "default. For a development cluster, see ENDPOINT in weir dev status"));
}

}  // namespace

Cluster::Cluster(host::Host at, std::vector<std::string> endpoints, const Common& common, Login as)
    : host(at),
      login(std::move(as)),
      bootstrap(endpoints),
      allows_unusual_names(common.allows_unusual_names),
      patience{.overall = std::chrono::seconds(common.timeout_seconds),
               .attempt = std::chrono::seconds(5)},
      routing(at, std::move(endpoints)),
      admin(at, routing, patience) {}

Result<Destination> FindDestination(const Common& common) {
  return FindDestination(common.bootstrap, common.profile, common.credentials);
}

Result<Login> LoginAt(const Destination& destination) {
  const Credentials& credentials = destination.credentials;
  if (destination.ignores_environment_login && !credentials.has_password() &&
      credentials.token_file.empty()) {
    std::cerr << "weir: the login in the environment is not used, because WEIR_BOOTSTRAP or "
              << "WEIR_PROFILE names another cluster than " << destination.chosen_by << '\n';
  }
  if (credentials.has_login() && !credentials.uses_tls()) {
    WarnOfPlaintext(credentials.user.empty() ? "the token" : "the password", destination.endpoints);
  }
  return LoadLogin(credentials);
}

int RunOnHost(const Login& login, const std::function<host::Task<int>(host::Host)>& command) {
  // Never destroyed: the process ends with calls under way, and nobody hears of them.
  auto* world =
      new host::PosixHost({.root = ".", .client_id = "weir", .security = login.transport});
  int code = kFailed;
  world->loop().Post([&] {
    host::Spawn<int>(command(world->host()), [&, world](int returned) {
      code = returned;
      world->loop().Stop();
    });
  });
  world->loop().Run();
  return code;
}

int RunOnControllers(const Credentials& credentials,
                     const std::function<host::Task<int>(host::Host)>& command) {
  const auto login = LoadLogin(WithoutLogin(credentials));
  return login ? RunOnHost(*login, command) : Complain(login.error().message, kUsage);
}

int RunOnCluster(const Common& common, const std::function<host::Task<int>(Cluster&)>& command) {
  const auto meant = FindDestination(common);
  if (!meant) return Complain(meant.error().message, kUsage);
  if (meant->is_stopped) return Complain(kDevIsStopped);
  return RunOnCluster(common, *meant, command);
}

int RunOnCluster(const Common& common, const Destination& destination,
                 const std::function<host::Task<int>(Cluster&)>& command) {
  const auto login = LoginAt(destination);
  if (!login) return Complain(login.error().message, kUsage);
  return RunOnHost(*login, [&](host::Host at) {
    auto* cluster = new Cluster(at, destination.endpoints, common, *login);
    host::Spawn(ExitIfKafkaPort(cluster));
    if (!common.watch) return command(*cluster);
    return Watch(at, common, [&command, cluster] { return command(*cluster); });
  });
}

int Complain(const std::string& what, int code) {
  std::cerr << Terminal::Errors().Painted(Colour::kRed, "weir:") << ' ' << what << std::endl;
  return code;
}

int Complain(const client::Failure& failure) {
  if (const std::string advice = AccessAdvice(failure); !advice.empty()) {
    return Complain(MessageOf(failure) + advice);
  }
  if (failure.code == host::StatusCode::kUnavailable && failure.reason.empty()) {
    return Complain("the cluster cannot be reached: " + failure.message +
                    "\nDoes it run, and is that its gRPC port (not Kafka's)? Which cluster is "
                    "meant: weir profile current");
  }
  if (failure.code == host::StatusCode::kUnimplemented && failure.reason.empty()) {
    return Complain("that is not served there: " + failure.message +
                    "\nIs it a storage node, and as new as this program? See: weir version");
  }
  return Complain(MessageOf(failure));
}

host::Task<std::string> AccessAdviceOnTopic(Cluster& cluster, std::string topic,
                                            client::Failure failure, std::string operation) {
  if (failure.code == host::StatusCode::kPermissionDenied) {
    auto& hints = failure.metadata;
    if (!hints.contains("principal")) hints["principal"] = co_await OwnPrincipal(cluster);
    // Only what is missing.
    hints.insert({{"operation", operation}, {"resource_type", "topic"}, {"resource", topic}});
  }
  co_return AccessAdvice(failure);
}

host::Task<int> ComplainOfTopic(Cluster& cluster, std::string topic, client::Failure failure,
                                std::string operation) {
  if (failure.is_access_error()) {
    const std::string advice = co_await AccessAdviceOnTopic(cluster, topic, failure, operation);
    co_return Complain(MessageOf(failure) + advice);
  }
  if (failure.reason != "UNKNOWN_TOPIC_OR_PARTITION") co_return Complain(failure);
  auto all = co_await host::Await<client::Outcome<weir::log::v1::LocateResponse>>(
      [&](auto done) { cluster.routing.Locate({}, 0, cluster.patience, std::move(done)); });
  std::vector<std::string> names;
  if (all) {
    for (const auto& each : all->topics()) names.push_back(each.name());
  }
  // Then it is something else of that name that is unknown: one of its partitions.
  if (std::ranges::find(names, topic) != names.end()) co_return Complain(failure.message);
  std::string words = "there is no topic " + topic;
  auto nearest = Nearest(topic, names);
  words +=
      nearest ? "; did you mean " + *nearest + "?" : "; create it with: weir topic create " + topic;
  co_return Complain(words);
}

void Print(const Common& common, const Listing& listing) {
  if (common.for_programs()) return PrintObject(common, listing.ToJson());
  listing.PrintText(std::cout, Terminal::Output(), common.format == Format::kWide);
}

void PrintObject(const Common& common, const Json& object) {
  if (!common.for_programs()) return PrintSheet(std::cout, object, Terminal::Output());
  const Json plain = WithPlainFigures(object);
  if (common.collected != nullptr) return common.collected->push_back(plain);
  std::cout << (common.format == Format::kYaml ? YamlOf(plain) : Dumped(plain)) << std::endl;
}

void PrintHeading(const std::string& heading) {
  std::cout << Terminal::Output().Painted(Colour::kBold, heading) << '\n'
            << std::string(heading.size(), '=') << '\n';
}

std::string IdText(const std::string& bytes) {
  auto uuid = Uuid::FromBytes(bytes);
  return uuid ? uuid->ToString() : "";
}

}  // namespace weir::cli
