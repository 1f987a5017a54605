// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/join_group.h"

#include <glog/logging.h>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;

group::Join JoinOf(const Call<JoinGroupApi>& call) {
  const JoinGroupRequest& request = call.request();
  const int32_t rebalance_ms =
      request.rebalance_timeout_ms < 0 ? request.session_timeout_ms : request.rebalance_timeout_ms;
  group::Join join{.id = std::string(request.member_id),
                   .protocol_type = std::string(request.protocol_type),
                   .member = {.instance = Owned(request.group_instance_id),
                              .client = ClientOf(call.caller()),
                              .rebalance_timeout = milliseconds(rebalance_ms),
                              .session_timeout = milliseconds(request.session_timeout_ms)},
                   .can_be_named_first = call.version() >= 4,
                   .can_skip_assignment = call.version() >= 9};
  for (const auto& [name, metadata] : request.protocols) {
    join.member.protocols.push_back({std::string(name), std::string(metadata)});
  }
  return join;
}

JoinGroupResponse ErrorResponse(ErrorCode code, std::string_view member, int version) {
  constexpr int kHasNullProtocol = 7;
  JoinGroupResponse response{.error_code = static_cast<int16_t>(code), .member_id = member};
  if (version >= kHasNullProtocol) response.protocol_name = std::nullopt;
  return response;
}

JoinGroupResponse ResponseOf(const group::Joined& joined, int version) {
  if (joined.is_only_named)
    return ErrorResponse(ErrorCode::kMemberIdRequired, joined.member, version);
  JoinGroupResponse response{.generation_id = joined.generation,
                             .protocol_type = joined.protocol_type,
                             .protocol_name = joined.protocol,
                             .leader = joined.leader,
                             .skip_assignment = joined.skips_assignment,
                             .member_id = joined.member};
  for (const auto& [id, instance, metadata] : joined.members) {
    response.members.push_back({id, instance, metadata});
  }
  return response;
}

}  // namespace

void JoinGroupApi::Serve(Broker& broker, std::shared_ptr<Call<JoinGroupApi>> call) {
  const JoinGroupRequest& request = call->request();
  auto respond = [call,
                  member = std::string(request.member_id)](const Answer<group::Joined>& joined) {
    if (joined) return call->Answer(ResponseOf(*joined, call->version()));
    // The answer has no place for words.
    if (joined.error().code == ErrorCode::kInvalidSessionTimeout) {
      LOG_EVERY_T(WARNING, 10) << call->caller().address << " (" << call->caller().client_id
                               << ") cannot join its group: " << joined.error();
    }
    const ErrorCode code = joined.error().code;
    call->Answer(
        ErrorResponse(code, IsDenial(code) ? std::string_view() : member, call->version()));
  };
  AskIfAllowed(broker, RequestAccess(broker, *call), AclOperation::kRead, request.group_id,
               JoinOf(*call), std::move(respond));
  call->ForgetRequest();
}

}  // namespace weir::kafka
