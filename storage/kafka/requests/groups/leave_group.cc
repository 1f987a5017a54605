// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/leave_group.h"

#include <memory>
#include <string>
#include <utility>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

constexpr int kNamesSeveral = 3;

void Respond(Call<LeaveGroupApi>& call, const Answer<group::Verdicts>& left) {
  if (!left || call.version() < kNamesSeveral) return call.Answer({.error_code = CodeOf(left, 0)});
  LeaveGroupResponse response;
  for (const auto& member : call.request().members) {
    response.members.push_back(
        {member.member_id, member.group_instance_id, CodeOf(left, response.members.size())});
  }
  call.Answer(response);
}

}  // namespace

void LeaveGroupApi::Serve(Broker& broker, std::shared_ptr<Call<LeaveGroupApi>> call) {
  const LeaveGroupRequest& request = call->request();
  group::Leave leave;
  if (call->version() < kNamesSeveral) leave.members.push_back({std::string(request.member_id)});
  for (const auto& member : request.members) leave.members.push_back(ClaimOf(member, -1));
  AskIfAllowed(broker, RequestAccess(broker, *call), AclOperation::kRead, request.group_id,
               std::move(leave), [call](const auto& left) { Respond(*call, left); });
}

}  // namespace weir::kafka
