// SPDX-License-Identifier: Apache-2.0
// What every command has in common: where the cluster is, how to print, and how to say what failed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/connection/login.h"
#include "cli/output/listing.h"
#include "cli/profile/destination.h"
#include "client/driver/admin.h"
#include "client/driver/failure.h"
#include "client/driver/routing.h"
#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::cli {

inline constexpr int kOk = 0;
inline constexpr int kFailed = 1;
inline constexpr int kUsage = 2;
inline constexpr int kUnhealthy = 3;

enum class Format { kText, kWide, kJson, kYaml };

// Options that mean the same to every command that takes them.
struct Common {
  std::string bootstrap;
  std::string profile;
  // Those of the options alone.
  Credentials credentials;
  Format format = Format::kText;
  // How long calls are tried again before the command fails.
  int timeout_seconds = 30;
  bool is_timeout_given = false;
  bool watch = false;
  int interval_seconds = 2;
  bool dry_run = false;
  bool yes = false;
  bool allows_unusual_names = false;
  // If set, values for programs are added to this list instead of being printed.
  Json* collected = nullptr;

  // Then standard output gets one value, and nothing else.
  bool for_programs() const { return format == Format::kJson || format == Format::kYaml; }
};

// What the command line asks for: set by the subcommand that was named, run by main.
struct Invocation {
  Common common;
  std::function<int()> run;
};

// A cluster within reach. Lives as long as the command.
struct Cluster {
  Cluster(host::Host at, std::vector<std::string> endpoints, const Common& common, Login as);

  host::Host host;
  const Login login;
  const std::vector<std::string> bootstrap;
  const bool allows_unusual_names;
  client::Routing::Patience patience;
  client::Routing routing;
  client::Admin admin;
  // The topic that was located last. Calls to its leaders try these first.
  std::optional<weir::log::v1::LocateResponse::Topic> located;
};

// The cluster that the options, the environment and the profiles choose.
Result<Destination> FindDestination(const Common& common);
// Reads its credentials, and warns of a secret that would be sent unencrypted.
Result<Login> LoginAt(const Destination& destination);

// Runs `command` on a host of its own, whose calls use `login`, and returns what it returns.
int RunOnHost(const Login& login, const std::function<host::Task<int>(host::Host)>& command);
// The same for calls to controllers, with the TLS settings of `credentials` and no secret.
int RunOnControllers(const Credentials& credentials,
                     const std::function<host::Task<int>(host::Host)>& command);
// The same with the cluster that is meant; again and again under --watch.
int RunOnCluster(const Common& common, const std::function<host::Task<int>(Cluster&)>& command);
int RunOnCluster(const Common& common, const Destination& destination,
                 const std::function<host::Task<int>(Cluster&)>& command);

// Says "weir: ..." on stderr.
int Complain(const std::string& what, int code = kFailed);
int Complain(const client::Failure& failure);
// The same, with the nearest topic's name where the topic is unknown. `operation` is what the
// command does to the topic, for a denial that does not name one.
host::Task<int> ComplainOfTopic(Cluster& cluster, std::string topic, client::Failure failure,
                                std::string operation = "describe");
// AccessAdvice, also for a denial that does not say who was denied what.
host::Task<std::string> AccessAdviceOnTopic(Cluster& cluster, std::string topic,
                                            client::Failure failure, std::string operation);

// One admin call.
template <class Response, class Request>
host::Task<client::Outcome<Response>> Ask(Cluster& cluster, std::string method, Request request) {
  auto answer = co_await host::Await<client::Outcome<Response>>(
      [&](auto done) { cluster.admin.Call<Response>(method, request, std::move(done)); });
  co_return std::move(answer);
}

// One that changes something, once: it carries a request id.
template <class Response, class Request>
host::Task<client::Outcome<Response>> AskToChange(Cluster& cluster, std::string method,
                                                  Request request) {
  request.set_request_id(cluster.host.random.NextUuid().ToBytes());
  co_return co_await Ask<Response>(cluster, std::move(method), std::move(request));
}

template <class Numbers>
Json ListOf(const Numbers& numbers) {
  Json list = Json::array();
  for (const auto& number : numbers) list.push_back(number);
  return list;
}

// Prints a listing or an object as the common options say.
void Print(const Common& common, const Listing& listing);
void PrintObject(const Common& common, const Json& object);
// Underlined, above a part of what people are shown.
void PrintHeading(const std::string& heading);

std::string IdText(const std::string& bytes);

}  // namespace weir::cli
