// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/heartbeat.h"

#include <memory>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

// Some clients treat COORDINATOR_LOAD_IN_PROGRESS here as fatal. The member loses nothing by NONE:
// it gets a full session when loading ends.
int16_t HeartbeatCode(const Answer<coordinator::Done>& heard) {
  const bool is_loading = !heard && heard.error().code == ErrorCode::kCoordinatorLoadInProgress;
  return is_loading ? static_cast<int16_t>(ErrorCode::kNone) : CodeOf(heard);
}

}  // namespace

void HeartbeatApi::Serve(Broker& broker, std::shared_ptr<Call<HeartbeatApi>> call) {
  const HeartbeatRequest& request = call->request();
  AskIfAllowed(broker, RequestAccess(broker, *call), AclOperation::kRead, request.group_id,
               group::Heartbeat{ClaimOf(request, request.generation_id)},
               [call](const auto& heard) { call->Answer({.error_code = HeartbeatCode(heard)}); });
}

}  // namespace weir::kafka
