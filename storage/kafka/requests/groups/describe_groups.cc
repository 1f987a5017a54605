// SPDX-License-Identifier: Apache-2.0
// Groups of the consumer protocol are described too, which Kafka calls dead: older tools see them.
#include "storage/kafka/schema/describe_groups.h"

#include <memory>
#include <string_view>
#include <utility>

#include "storage/coordinator/group/membership.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/assigned_topics.h"

namespace weir::kafka {
namespace {

using Group = DescribeGroupsResponse::Group;

// Before it, a group that is not there is a dead one.
constexpr int kKnowsNotFound = 6;

Group GroupOf(std::string_view id, const Answer<group::Description>& described, int version) {
  Group out{.group_id = id};
  if (!described) {
    const bool is_dead = described.error().code == ErrorCode::kGroupIdNotFound;
    if (is_dead) out.group_state = "Dead";
    if (!is_dead || version >= kKnowsNotFound) Tell(described, out);
    return out;
  }
  out.group_state = described->state;
  out.protocol_type = described->protocol_type;
  out.protocol_data = described->protocol;
  for (const group::Description::Member& member : described->members) {
    const group::Subscription& its = member.subscription;
    out.members.push_back({member.id, its.instance, its.client.id, its.client.host, member.metadata,
                           member.assignment});
  }
  return out;
}

}  // namespace

void DescribeGroupsApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeGroupsApi>> call) {
  const RequestAccess access(broker, *call);
  auto respond = [&broker, call, access](auto answers) {
    Response response;
    for (std::string_view id : call->request().groups) {
      Answer<group::Description>& described = answers[response.groups.size()];
      if (described && described->type != group::GroupType::kClassic &&
          described->type != group::GroupType::kConsumer) {
        described = group::RefuseType(described->type, group::GroupType::kClassic);
      }
      AuthorizeAssignedTopics(access, broker.catalog->image(), described);
      response.groups.push_back(GroupOf(id, described, call->version()));
      const bool is_denied = !described && IsDenial(described.error().code);
      if (call->request().include_authorized_operations && !is_denied) {
        response.groups.back().authorized_operations = access.OperationsOn(AclResource::Group(id));
      }
    }
    call->Answer(response);
  };
  AskEach<group::Describe>(broker, access, AclOperation::kDescribe, call->request().groups,
                           std::move(respond));
}

}  // namespace weir::kafka
