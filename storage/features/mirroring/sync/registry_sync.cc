// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/registry_sync.h"

#include <chrono>

namespace weir::mirror {
namespace {

constexpr Duration kRegistryTurnPoll = std::chrono::milliseconds(10);

Problem RegistryProblem(const std::string& mirror, const Refusal& error) {
  if (error.code != ErrorCode::kInvalidRequest) return SourceProblem(error);
  return {Causes::CAUSE_NOT_COPIED, error.message,
          "remove the cause, such as a conflicting schema here, or remove the registry's URL with "
          "weir mirror "
          "update " +
              mirror};
}

}  // namespace

host::Task<RoundResult> RegistrySync::Follow() {
  while (is_running_) co_await scope_.SleepUntil(scope_.Now() + kRegistryTurnPoll);
  is_running_ = true;
  const Answer<int32_t> count = co_await scope_.Wait(SyncSchemas(scope_.link(), state_));
  is_running_ = false;
  if (!count) co_return RoundResult::Failed(RegistryProblem(scope_.link().name, count.error()));
  co_return RoundResult{.count = *count};
}

}  // namespace weir::mirror
