// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/consumer_group_heartbeat.h"

#include <chrono>
#include <memory>
#include <string>

#include "storage/coordinator/group/records.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

using Response = ConsumerGroupHeartbeatResponse;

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

// What a regular expression matches is filtered by the coordinator.
Answer<void> AuthorizeMember(const RequestAccess& access,
                             const ConsumerGroupHeartbeatRequest& request) {
  auto allowed = access.Group(AclOperation::kRead, request.group_id);
  if (!request.subscribed_topic_names) return allowed;
  for (const std::string_view topic : *request.subscribed_topic_names) {
    if (allowed) allowed = access.Topic(AclOperation::kDescribe, topic);
  }
  return allowed;
}

Response ResponseOf(const Answer<group::Reconciled>& reconciled) {
  Response response;
  Tell(reconciled, response);
  if (!reconciled) return response;
  response.member_id = reconciled->member;
  response.member_epoch = reconciled->epoch;
  response.heartbeat_interval_ms = coordinator::MillisecondsOf(reconciled->next_heartbeat);
  if (reconciled->assignment) {
    response.assignment = {group::ByTopicId<Response::Topic>(*reconciled->assignment)};
  }
  return response;
}

}  // namespace

void ConsumerGroupHeartbeatApi::Serve(Broker& broker,
                                      std::shared_ptr<Call<ConsumerGroupHeartbeatApi>> call) {
  const auto allowed = AuthorizeMember(RequestAccess(broker, *call), call->request());
  if (!allowed) return call->Answer(ResponseOf(std::unexpected(allowed.error())));
  // Version 0 gets its member id from the coordinator when it joins.
  if (call->request().member_id.empty() &&
      (call->version() > 0 || call->request().member_epoch != 0)) {
    return call->Answer(ResponseOf(Refuse(ErrorCode::kInvalidRequest, "the member id is empty")));
  }
  broker.coordinators->Ask(call->request().group_id, HeartbeatOf(*call),
                           [call](const auto& heard) { call->Answer(ResponseOf(heard)); });
}

}  // namespace weir::kafka
