// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/sync_group.h"

#include <memory>
#include <utility>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

// Some clients treat COORDINATOR_LOAD_IN_PROGRESS here as fatal. All of them retry a JoinGroup, and
// an unfinished rebalance must begin again at a new coordinator anyway.
int16_t SyncCode(const Refusal& refusal) {
  const bool is_loading = refusal.code == ErrorCode::kCoordinatorLoadInProgress;
  return static_cast<int16_t>(is_loading ? ErrorCode::kRebalanceInProgress : refusal.code);
}

}  // namespace

void SyncGroupApi::Serve(Broker& broker, std::shared_ptr<Call<SyncGroupApi>> call) {
  const SyncGroupRequest& request = call->request();
  constexpr int kNamesProtocol = 5;
  if (call->version() >= kNamesProtocol && (!request.protocol_type || !request.protocol_name)) {
    return call->Answer(
        {.error_code = static_cast<int16_t>(ErrorCode::kInconsistentGroupProtocol)});
  }
  group::Sync sync{ClaimOf(request, request.generation_id), Owned(request.protocol_type),
                   Owned(request.protocol_name)};
  for (const auto& [member, its] : request.assignments) sync.assignments.emplace(member, its);
  auto respond = [call](const auto& synced) {
    if (!synced) return call->Answer({.error_code = SyncCode(synced.error())});
    call->Answer({.protocol_type = synced->protocol_type,
                  .protocol_name = synced->protocol,
                  .assignment = synced->assignment});
  };
  AskIfAllowed(broker, RequestAccess(broker, *call), AclOperation::kRead, request.group_id,
               std::move(sync), std::move(respond));
  call->ForgetRequest();
}

}  // namespace weir::kafka
