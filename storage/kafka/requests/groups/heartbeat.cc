// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/heartbeat.h"

#include <memory>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

void HeartbeatApi::Serve(Broker& broker, std::shared_ptr<Call<HeartbeatApi>> call) {
  const HeartbeatRequest& request = call->request();
  broker.coordinators->Ask(
      request.group_id, group::Heartbeat{ClaimOf(request, request.generation_id)},
      [call](const auto& heard) { call->Answer({.error_code = CodeOf(heard)}); });
}

}  // namespace weir::kafka
