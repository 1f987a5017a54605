// SPDX-License-Identifier: Apache-2.0
#include "cli/topics/topic_dependents.h"

#include <iostream>

#include "cli/command/pages.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

std::string LastPartOf(const std::string& name) { return name.substr(name.find('/') + 1); }

template <class Response, class Request>
host::Task<Response> ListIfAllowed(Cluster& cluster, std::string method, Request request) {
  const auto listed =
      co_await AskAllPages<Response>(cluster, std::move(method), std::move(request));
  if (!listed && listed.error().is_transient())
    Complain("warning: a route or queue may use these topics: " + listed.error().message);
  co_return listed.value_or(Response());
}

}  // namespace

host::Task<void> WarnOfDependents(Cluster& cluster, std::set<std::string> topics) {
  std::set<std::string> uses;
  const auto note = [&](const std::string& use, const std::string& topic) {
    if (topics.contains(topic)) uses.insert(use + topic);
  };
  const auto routes = co_await ListIfAllowed<admin::ListRoutesResponse>(
      cluster, "Routes/ListRoutes", admin::ListRoutesRequest());
  for (const admin::Route& each : routes.routes()) {
    const std::string route = "route " + LastPartOf(each.name());
    note(route + " reads ", each.source());
    note(route + " writes to ", each.invalid_target());
    for (const auto& rule : each.rules()) note(route + " writes to ", rule.target());
  }
  const auto queues = co_await ListIfAllowed<admin::ListQueuesResponse>(
      cluster, "Queues/ListQueues", admin::ListQueuesRequest());
  for (const admin::Queue& queue : queues.queues()) {
    for (const auto& each : queue.topics())
      note("queue " + LastPartOf(queue.name()) + " reads ", each.topic());
  }
  admin::ListConfigsRequest of_groups;
  of_groups.set_parent("configs/groups");
  const auto groups =
      co_await ListIfAllowed<admin::ListConfigsResponse>(cluster, "Configs/ListConfigs", of_groups);
  for (const auto& group : groups.resources()) {
    for (const auto& each : group.configs()) {
      if (each.key() == "errors.deadletterqueue.topic.name")
        note("queue " + LastPartOf(LastPartOf(group.name())) + " sends its dead letters to ",
             each.value());
    }
  }
  admin::GetConfigsRequest of_cluster;
  of_cluster.set_name("configs/cluster");
  client::Outcome<admin::GetConfigsResponse> defaults;
  if (!queues.queues().empty())
    defaults = co_await Ask<admin::GetConfigsResponse>(cluster, "Configs/GetConfigs", of_cluster);
  const auto settings = defaults.value_or(admin::GetConfigsResponse());
  for (const auto& each : settings.configs()) {
    if (each.key() == "group.errors.deadletterqueue.topic.name")
      note("by default, queues send their dead letters to ", each.value());
  }
  for (const std::string& use : uses) std::cerr << "weir: warning: " << use << '\n';
}

}  // namespace weir::cli
