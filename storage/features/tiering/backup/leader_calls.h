// SPDX-License-Identifier: Apache-2.0
// Calls to the node that leads a partition, for backups and restores. One strand.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// Tries again for `patience` whatever the error, which covers a failover and a coordinator that is
// loading. So the method must be idempotent. `scope` and `peers` outlive the task.
template <class Response, class Request>
host::Task<Answer<Response>> CallLeader(TaskScope& scope, coordinator::Peers& peers,
                                        PartitionId partition,
                                        rpc::Method<Request, Response> method, Request request,
                                        Duration patience) {
  const Instant deadline = peers.host().clock.Now() + patience;
  while (true) {
    auto response = co_await scope.Await<Answer<Response>>(
        [&](auto done) { peers.Ask(peers.LeaderOf(partition), method, request, std::move(done)); });
    if (response || peers.host().clock.Now() >= deadline) co_return response;
    co_await scope.Sleep(std::chrono::milliseconds(100));
  }
}

}  // namespace weir::tier
