// SPDX-License-Identifier: Apache-2.0
// Calls of the Queues service.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "cli/command/cluster.h"
#include "common/base/strings.h"
#include "common/host/sleep.h"
#include "common/metadata/config_definition.h"

namespace weir::cli {

inline constexpr std::string_view kQueuePrefix = "queues/";

template <class Request>
Request RequestForQueue(const std::string& queue) {
  Request request;
  request.set_name(std::string(kQueuePrefix) + queue);
  return request;
}

inline host::Task<client::Outcome<std::string>> OffsetResetOf(Cluster& cluster, std::string queue) {
  weir::admin::v1::GetConfigsRequest request;
  request.set_name("configs/groups/" + queue);
  const auto settings =
      co_await Ask<weir::admin::v1::GetConfigsResponse>(cluster, "Configs/GetConfigs", request);
  if (!settings) co_return std::unexpected(settings.error());
  for (const auto& each : settings->configs()) {
    if (each.key() == "share.auto.offset.reset") co_return std::string(Trimmed(each.value()));
  }
  co_return "latest";
}

// Unlike Ask, it waits as long for a node as that node may need. A second node would otherwise
// repeat a receive, a purge or a redrive that is still running. It also waits out a quota, and the
// last call of a redrive that was interrupted.
template <class Response, class Request>
host::Task<client::Outcome<Response>> AskQueues(Cluster& cluster, std::string method,
                                                Request request, Duration wait = {}) {
  const Duration overall = cluster.patience.overall + wait;
  client::Admin admin(cluster.host, cluster.routing,
                      {.overall = overall, .attempt = wait + std::chrono::seconds(20)});
  const Instant deadline = cluster.host.clock.Now() + overall;
  while (true) {
    auto outcome = co_await host::Await<client::Outcome<Response>>(
        [&](auto done) { admin.Call<Response>("Queues/" + method, request, std::move(done)); });
    const bool must_wait = !outcome && (outcome.error().reason == "THROTTLING_QUOTA_EXCEEDED" ||
                                        outcome.error().reason == "OPERATION_NOT_ATTEMPTED");
    if (!must_wait || cluster.host.clock.Now() >= deadline) co_return std::move(outcome);
    co_await host::Sleep(cluster.host, std::chrono::seconds(1));
  }
}

}  // namespace weir::cli
