// SPDX-License-Identifier: Apache-2.0
// Calls to the node that leads a partition, for backups and restores. One strand.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "common/host/task.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/internal_client/internal_client.h"

namespace weir::tier {

// As InternalClient::AskWithRetries, within a scope that outlives the task.
template <class Request, class Response>
host::Task<Answer<Response>> CallLeader(TaskScope& scope, storage::InternalClient client,
                                        PartitionId partition,
                                        rpc::Method<Request, Response> method, Request request,
                                        Duration patience) {
  co_return co_await scope.Await<Answer<Response>>([&](auto done) {
    host::Spawn<Answer<Response>>(client.AskWithRetries(partition, method, request, patience),
                                  std::move(done));
  });
}

}  // namespace weir::tier
