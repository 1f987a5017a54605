// SPDX-License-Identifier: Apache-2.0
// What the heartbeats and the descriptions of consumer groups and share groups have in common.
#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "storage/coordinator/group/membership.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/assigned_topics.h"

namespace weir::kafka {

// What a regular expression matches is filtered by the coordinator.
template <class Request>
Answer<void> AuthorizeMember(const RequestAccess& access, const Request& request) {
  auto allowed = access.Group(AclOperation::kRead, request.group_id);
  if (!request.subscribed_topic_names) return allowed;
  for (const std::string_view topic : *request.subscribed_topic_names) {
    if (allowed) allowed = access.Topic(AclOperation::kDescribe, topic);
  }
  return allowed;
}

template <class Api>
void AnswerHeartbeat(Call<Api>& call, const Answer<group::Reconciled>& reconciled) {
  using Response = typename Api::Response;
  Response response;
  Tell(reconciled, response);
  if (!reconciled) return call.Answer(response);
  response.member_id = reconciled->member;
  response.member_epoch = reconciled->epoch;
  response.heartbeat_interval_ms = coordinator::MillisecondsOf(reconciled->next_heartbeat);
  if (reconciled->assignment) {
    response.assignment = {group::ByTopicId<typename Response::Topic>(*reconciled->assignment)};
  }
  call.Answer(response);
}

// Without deleted topics. The names point into the image.
template <class Response>
typename Response::Assignment NamedAssignment(const metadata::Image& image,
                                              const group::Partitions& partitions) {
  auto topics = group::ByTopicId<typename Response::Topic>(partitions);
  for (auto& each : topics) each.topic_name = group::At(image.topics, TopicId(each.topic_id)).name;
  std::erase_if(topics, [](const auto& each) { return each.topic_name.empty(); });
  return {std::move(topics)};
}

// `member_of(image, member)` translates a member of the description.
template <class Api, class MemberOf>
void DescribeGroupsOfType(Broker& broker, const std::shared_ptr<Call<Api>>& call,
                          group::GroupType type, MemberOf member_of) {
  const RequestAccess access(broker, *call);
  auto respond = [&broker, call, access, type, member_of](auto answers) {
    const metadata::Image& image = broker.catalog->image();
    typename Api::Response response;
    for (std::string_view id : call->request().group_ids) {
      Answer<group::Description>& described = answers[response.groups.size()];
      if (described && described->type != type) {
        described = group::RefuseType(described->type, type);
      }
      AuthorizeAssignedTopics(access, image, described);
      const bool is_denied = !described && IsDenial(described.error().code);
      if (id.empty() && !is_denied) {
        described = Refuse(ErrorCode::kInvalidGroupId, "the group.id is empty");
      }
      response.groups.push_back({.group_id = id});
      auto& out = response.groups.back();
      Tell(described, out);
      if (!described) continue;
      if (call->request().include_authorized_operations) {
        out.authorized_operations = access.OperationsOn(AclResource::Group(id));
      }
      out.group_state = described->state;
      out.group_epoch = described->epoch;
      out.assignment_epoch = described->target_epoch;
      out.assignor_name = described->protocol;
      for (const auto& each : described->members) out.members.push_back(member_of(image, each));
    }
    call->Answer(response);
  };
  AskEach<group::Describe>(broker, access, AclOperation::kDescribe, call->request().group_ids,
                           std::move(respond));
}

}  // namespace weir::kafka
