// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/share_group_heartbeat.h"

#include <memory>
#include <string>
#include <utility>

#include "storage/kafka/requests/groups/member_requests.h"

namespace weir::kafka {

void ShareGroupHeartbeatApi::Serve(Broker& broker,
                                   std::shared_ptr<Call<ShareGroupHeartbeatApi>> call) {
  const ShareGroupHeartbeatRequest& request = call->request();
  const auto allowed = AuthorizeMember(RequestAccess(broker, *call), request);
  if (!allowed) return AnswerHeartbeat(*call, std::unexpected(allowed.error()));
  coordinator::share::Heartbeat heartbeat{.member = std::string(request.member_id),
                                          .epoch = request.member_epoch,
                                          .client = ClientOf(call->caller()),
                                          .rack = Owned(request.rack_id)};
  if (const auto& names = request.subscribed_topic_names) {
    heartbeat.topics.emplace(names->begin(), names->end());
  }
  broker.coordinators->Ask(request.group_id, std::move(heartbeat),
                           [call](const auto& reconciled) { AnswerHeartbeat(*call, reconciled); });
}

}  // namespace weir::kafka
