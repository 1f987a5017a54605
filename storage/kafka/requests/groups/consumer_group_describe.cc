// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/consumer_group_describe.h"

#include <memory>
#include <string_view>
#include <utility>

#include "storage/coordinator/group/membership.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/assigned_topics.h"

namespace weir::kafka {
namespace {

using Response = ConsumerGroupDescribeResponse;

Response::Assignment Listed(const metadata::Image& image, const group::Partitions& partitions) {
  auto topics = group::ByTopicId<Response::Topic>(partitions);
  for (auto& each : topics) each.topic_name = group::At(image.topics, TopicId(each.topic_id)).name;
  std::erase_if(topics, [](const auto& each) { return each.topic_name.empty(); });
  return {std::move(topics)};
}

void Put(const metadata::Image& image, const group::Description& described, Response::Group& out) {
  out.group_state = described.state;
  out.group_epoch = described.epoch;
  out.assignment_epoch = described.target_epoch;
  out.assignor_name = described.protocol;
  for (const group::Description::Member& member : described.members) {
    const group::Subscription& its = member.subscription;
    out.members.push_back({.member_id = member.id,
                           .instance_id = its.instance,
                           .member_epoch = member.epoch,
                           .client_id = its.client.id,
                           .client_host = its.client.host,
                           .subscribed_topic_names = {its.topics.begin(), its.topics.end()},
                           .subscribed_topic_regex = its.regex,
                           .assignment = Listed(image, member.assigned),
                           .target_assignment = Listed(image, member.target),
                           .member_type = static_cast<int8_t>(its.is_classic() ? 0 : 1)});
    if (!its.rack.empty()) out.members.back().rack_id = its.rack;
  }
}

}  // namespace

void ConsumerGroupDescribeApi::Serve(Broker& broker,
                                     std::shared_ptr<Call<ConsumerGroupDescribeApi>> call) {
  const RequestAccess access(broker, *call);
  auto respond = [&broker, call, access](auto answers) {
    Response response;
    for (std::string_view id : call->request().group_ids) {
      Answer<group::Description>& described = answers[response.groups.size()];
      AuthorizeAssignedTopics(access, broker.catalog->image(), described);
      const bool is_denied = !described && IsDenial(described.error().code);
      if (id.empty() && !is_denied) {
        described = Refuse(ErrorCode::kInvalidGroupId, "the group.id is empty");
      } else if (described && described->type != group::GroupType::kConsumer) {
        described = group::RefuseType(described->type, group::GroupType::kConsumer);
      }
      auto& out = response.groups.emplace_back(Response::Group{.group_id = id});
      Tell(described, out);
      if (described) Put(broker.catalog->image(), *described, out);
      if (call->request().include_authorized_operations && !is_denied) {
        out.authorized_operations = access.OperationsOn(AclResource::Group(id));
      }
    }
    call->Answer(response);
  };
  AskEach<group::Describe>(broker, access, AclOperation::kDescribe, call->request().group_ids,
                           std::move(respond));
}

}  // namespace weir::kafka
