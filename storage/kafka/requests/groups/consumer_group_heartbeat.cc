// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/consumer_group_heartbeat.h"

#include <chrono>
#include <memory>
#include <string>

#include "storage/kafka/requests/groups/member_requests.h"

namespace weir::kafka {
namespace {

group::ConsumerHeartbeat HeartbeatOf(const Call<ConsumerGroupHeartbeatApi>& call) {
  const ConsumerGroupHeartbeatRequest& request = call.request();
  group::ConsumerHeartbeat heartbeat{
      .claim = {std::string(request.member_id), Owned(request.instance_id), request.member_epoch},
      .client = ClientOf(call.caller()),
      .rack = Owned(request.rack_id),
      .regex = Owned(request.subscribed_topic_regex),
      .assignor = Owned(request.server_assignor),
      .requester = {call.caller().identity, std::string(access::HostOf(call.caller()))}};
  if (request.rebalance_timeout_ms >= 0) {
    heartbeat.rebalance_timeout = std::chrono::milliseconds(request.rebalance_timeout_ms);
  }
  if (const auto& names = request.subscribed_topic_names) {
    heartbeat.topics.emplace(names->begin(), names->end());
  }
  if (request.topic_partitions) heartbeat.owned = group::OfTopicIds(*request.topic_partitions);
  return heartbeat;
}

}  // namespace

void ConsumerGroupHeartbeatApi::Serve(Broker& broker,
                                      std::shared_ptr<Call<ConsumerGroupHeartbeatApi>> call) {
  const auto allowed = AuthorizeMember(RequestAccess(broker, *call), call->request());
  if (!allowed) return AnswerHeartbeat(*call, std::unexpected(allowed.error()));
  // Version 0 gets its member id from the coordinator when it joins.
  if (call->request().member_id.empty() &&
      (call->version() > 0 || call->request().member_epoch != 0)) {
    return AnswerHeartbeat(*call, Refuse(ErrorCode::kInvalidRequest, "the member id is empty"));
  }
  broker.coordinators->Ask(call->request().group_id, HeartbeatOf(*call),
                           [call](const auto& heard) { AnswerHeartbeat(*call, heard); });
}

}  // namespace weir::kafka
