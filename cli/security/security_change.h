// SPDX-License-Identifier: Apache-2.0
// Changes to users, ACLs, roles and quotas, which each node applies for itself.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "cli/command/cluster.h"
#include "cli/command/consent.h"

namespace weir::cli {

// Returns when every reachable node has applied the metadata up to `index`, or after two seconds.
host::Task<void> AwaitNodes(Cluster& cluster, int64_t index);

// Honours --dry-run. Otherwise the change holds for the next client, whichever node it connects to.
template <class Response, class Request>
host::Task<client::Outcome<Response>> ChangeSecurity(Cluster& cluster, Common common,
                                                     std::string method, Request request) {
  request.set_validate_only(common.dry_run);
  if constexpr (requires { request.allow_unusual_names(); }) {
    request.set_allow_unusual_names(cluster.allows_unusual_names);
  }
  auto response = co_await AskToChange<Response>(cluster, std::move(method), std::move(request));
  if (response && !common.dry_run) co_await AwaitNodes(cluster, response->metadata_index());
  co_return response;
}

// The same for a deletion, whose effect is shown first.
template <class Response, class Request>
host::Task<Consented<Response>> DeleteFromSecurity(Cluster& cluster, Common common,
                                                   std::string method, Request request,
                                                   Question question,
                                                   std::function<void(const Response&)> show = {}) {
  auto deleted =
      co_await AskWithConsent<Response>(cluster, common, method, request, question, show);
  if (!deleted.declined && deleted.response && !common.dry_run) {
    co_await AwaitNodes(cluster, deleted.response->metadata_index());
  }
  co_return deleted;
}

}  // namespace weir::cli
