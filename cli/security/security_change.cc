// SPDX-License-Identifier: Apache-2.0
#include "cli/security/security_change.h"

#include <vector>

#include "proto/log/log.pb.h"

namespace weir::cli {
namespace {

constexpr Duration kNodeTimeout = std::chrono::seconds(2);

host::Task<bool> AwaitNode(host::Host host, host::Endpoint node, std::string request) {
  co_return co_await host::Await<bool>([&](auto done) {
    host.network.Call(node, log::v1::Log::kLocate, {Bytes::FromString(request)}, kNodeTimeout,
                      [done = std::move(done)](const host::CallStatus& status,
                                               const Bytes&) mutable { done(status.ok()); });
  });
}

}  // namespace

// Locate needs no rights, and a node responds to it only once it has applied the index.
host::Task<void> AwaitNodes(Cluster& cluster, int64_t index) {
  const auto located =
      co_await host::Await<client::Outcome<weir::log::v1::LocateResponse>>([&](auto done) {
        cluster.routing.Locate({}, index, {kNodeTimeout, kNodeTimeout}, std::move(done));
      });
  if (!located) co_return;
  weir::log::v1::LocateRequest request;
  request.set_min_metadata_index(index);
  // Naming one topic keeps the responses small.
  if (located->topics_size() > 0) request.add_topics(located->topics(0).name());
  std::vector<host::Task<bool>> calls;
  for (const auto& node : located->nodes()) {
    if (node.endpoint().empty()) continue;
    calls.push_back(AwaitNode(cluster.host, node.endpoint(), request.SerializeAsString()));
  }
  co_await host::All(std::move(calls));
}

}  // namespace weir::cli
