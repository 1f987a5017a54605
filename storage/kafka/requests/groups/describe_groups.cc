// SPDX-License-Identifier: Apache-2.0
// Groups of the consumer protocol are described too, which Kafka calls dead: older tools see them.
#include "storage/kafka/schema/describe_groups.h"

#include <memory>
#include <string_view>

#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/coordinating.h"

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
  AskEach<group::Describe>(broker, call->request().groups, [call](const auto& answers) {
    Response response;
    for (std::string_view id : call->request().groups) {
      response.groups.push_back(GroupOf(id, answers[response.groups.size()], call->version()));
      if (call->request().include_authorized_operations) {
        response.groups.back().authorized_operations = kMayDoAllWithGroup;
      }
    }
    call->Answer(response);
  });
}

}  // namespace weir::kafka
