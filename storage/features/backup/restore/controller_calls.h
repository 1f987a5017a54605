// SPDX-License-Identifier: Apache-2.0
// What a restore asks of the controller. Each call is retried for a while, and returns once this
// node has applied what the controller had decided. One strand.
#pragma once

#include <span>
#include <string>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restore_service.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class ControllerCalls {
 public:
  // Both outlive it.
  ControllerCalls(const RestoreDependencies& with, TaskScope& scope) : with_(with), scope_(scope) {}

  host::Task<Answer<void>> CatchUp();
  host::Task<Answer<void>> Claim(metadata::BucketClaim claim);
  host::Task<Answer<void>> RestoreMetadata(metadata::BucketClaim claim,
                                           std::span<const MetadataBatch> batches);

 private:
  template <class Request, class Response>
  host::Task<Answer<void>> Call(rpc::Method<Request, Response> method, Request request);

  const RestoreDependencies& with_;
  TaskScope& scope_;
};

}  // namespace weir::tier
