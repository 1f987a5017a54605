// SPDX-License-Identifier: Apache-2.0
// What the verbs of `weir mirror` share.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "cli/command/commands.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli {

template <class Request>
Request MirrorRequest(const std::string& mirror) {
  Request request;
  request.set_name("mirrors/" + mirror);
  return request;
}

// For a call in which the node talks to the source, which can take far longer than --timeout. A
// quick call comes first, which finds a node that responds or shows that there is none.
template <class Response, class Request>
host::Task<client::Outcome<Response>> AskWithSource(Cluster& cluster, std::string method,
                                                    Request request) {
  const auto reached = co_await Ask<admin::v1::ListFeaturesResponse>(
      cluster, "Features/ListFeatures", admin::v1::ListFeaturesRequest());
  if (!reached && reached.error().is_transient()) co_return std::unexpected(reached.error());
  if constexpr (requires { request.request_id(); }) {
    request.set_request_id(cluster.host.random.NextUuid().ToBytes());
  }
  const Duration patience = cluster.patience.overall + std::chrono::minutes(10);
  client::Admin patient(cluster.host, cluster.routing, {.overall = patience, .attempt = patience});
  auto response = co_await host::Await<client::Outcome<Response>>(
      [&](auto done) { patient.Call<Response>(method, request, std::move(done)); });
  co_return std::move(response);
}

inline int ComplainOfMirror(client::Failure failure) {
  if (failure.reason == "RESOURCE_NOT_FOUND") failure.message += "; see weir mirror list";
  return Complain(failure);
}

template <class Options>
CLI::App* AddMirrorVerb(CLI::App* noun, Invocation& invocation, const std::string& name,
                        const char* help, const std::shared_ptr<Options>& options,
                        host::Task<int> (*command)(Cluster&, Common, Options)) {
  CLI::App* verb = noun->add_subcommand(name, help);
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, [options, command](Cluster& cluster, Common common) {
    return command(cluster, std::move(common), *options);
  });
  return verb;
}

}  // namespace weir::cli
