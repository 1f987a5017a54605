// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/validation.h"

#include <utility>

#include "storage/coordinator/group/state.h"
#include "storage/coordinator/streams/topic_plan.h"

namespace weir::coordinator::streams {
namespace {

// The state has a copy of the id for each of the member's tasks.
constexpr size_t kMemberIdBytesMax = 255;

std::unexpected<Refusal> RefuseRequest(std::string why) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(why));
}

Answer<void> ValidateJoin(const Heartbeat& heartbeat) {
  if (!heartbeat.rebalance_timeout || !heartbeat.topology) {
    return RefuseRequest("a member that joins must send its rebalance timeout and its topology");
  }
  if (!heartbeat.owned || !heartbeat.owned->empty()) {
    return RefuseRequest("a member that joins must send empty lists of tasks");
  }
  return ValidateTopology(*heartbeat.topology);
}

}  // namespace

Answer<void> Validate(const std::string& group, const Heartbeat& heartbeat) {
  const group::Claim& claim = heartbeat.claim;
  if (group.empty()) return RefuseRequest("the application.id must not be empty");
  if (claim.member.empty() || claim.member.size() > kMemberIdBytesMax) {
    return RefuseRequest("a member id has 1 to " + std::to_string(kMemberIdBytesMax) + " bytes");
  }
  if (claim.instance == "") return RefuseRequest("the group.instance.id must not be empty");
  if (heartbeat.rack == "") return RefuseRequest("the client.rack must not be empty");
  if (claim.epoch < (claim.instance ? group::kAwayEpoch : -1)) {
    return RefuseRequest("a member epoch is -1 or more, or -2 with a group.instance.id");
  }
  if (claim.epoch == 0) return ValidateJoin(heartbeat);
  if (heartbeat.topology) return RefuseRequest("a member sends its topology only when it joins");
  return {};
}

}  // namespace weir::coordinator::streams
