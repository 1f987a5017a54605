// SPDX-License-Identifier: Apache-2.0
// Who is a member, by the same rules in both protocols. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

inline std::unexpected<Refusal> RefuseStranger() {
  return Refuse(ErrorCode::kUnknownMemberId, "the group has no such member: join it anew");
}
inline std::unexpected<Refusal> RefuseReplaced() {
  return Refuse(ErrorCode::kFencedInstanceId,
                "another member has this group.instance.id: each process needs its own");
}
inline std::unexpected<Refusal> RefuseGeneration() {
  return Refuse(ErrorCode::kIllegalGeneration, "the group is in another generation: join it anew");
}
inline std::unexpected<Refusal> RefuseRebalancing() {
  return Refuse(ErrorCode::kRebalanceInProgress, "the group is rebalancing: join it again");
}
inline std::unexpected<Refusal> RefuseProtocol() {
  return Refuse(ErrorCode::kInconsistentGroupProtocol,
                "a member needs a protocol that all others of its group have");
}
inline std::unexpected<Refusal> RefuseCrowd(size_t members_max) {
  return Refuse(ErrorCode::kGroupMaxSizeReached, "the group has " + std::to_string(members_max) +
                                                     " members, the most that it may have");
}
inline std::unexpected<Refusal> RefuseInUse() {
  return Refuse(ErrorCode::kNonEmptyGroup, "the group has members: stop them first");
}
inline std::unexpected<Refusal> RefuseType(GroupType actual, GroupType expected) {
  return Refuse(ErrorCode::kGroupIdNotFound,
                std::string("this id belongs to a ") + TypeName(actual) +
                    " group, and the request needs a " + TypeName(expected) + " group");
}

// How a group that cannot have classic members responds to them.
struct WithoutClassicMembers {
  static Answer<void> Admit(Turn&, Ticket, const Join&) {
    return Refuse(ErrorCode::kInconsistentGroupProtocol,
                  "the group has a type that classic members cannot join: use another group id");
  }
  static Answer<void> Admit(Turn&, Ticket, const Sync&) { return RefuseStranger(); }
  static Answer<void> Hear(Turn&, const Claim&) { return RefuseStranger(); }
  static Verdicts Dismiss(Turn&, const Leave& leave) {
    return Verdicts(leave.members.size(), ErrorCode::kUnknownMemberId);
  }
};

// Of a generation too. 0 and less mean something else.
inline int32_t EpochAfter(int32_t epoch) { return epoch == INT32_MAX ? 1 : epoch + 1; }

inline MemberId NewMemberId(const Turn& turn, const ClassicMember& member) {
  constexpr size_t kNameBytesMax = 255;
  const std::string name = member.instance.value_or(member.client.id);
  return (name.size() > kNameBytesMax ? "" : name) + "-" + turn.chance.ToString();
}

// `members` has, by their ids, what has an `instance`.
template <class Members>
std::optional<MemberId> MemberWith(const Members& members,
                                   const std::optional<std::string>& instance) {
  if (!instance) return std::nullopt;
  for (const auto& [id, member] : members) {
    if (member.instance == instance) return id;
  }
  return std::nullopt;
}

// `named` is the one of `members` with the claim's id, or null.
template <class Members, class Member>
Answer<void> CheckMember(const Members& members, const Member* named, const Claim& claim) {
  if (named && (!claim.instance || named->instance == claim.instance)) return {};
  return MemberWith(members, claim.instance) ? RefuseReplaced() : RefuseStranger();
}

// With its id, where it names its instance alone.
template <class Members>
Claim Completed(const Members& members, Claim claim) {
  if (claim.member.empty()) claim.member = MemberWith(members, claim.instance).value_or("");
  return claim;
}

// Of those that all members know, the one that most prefer; nothing where they share none.
std::optional<std::string> ElectProtocol(const std::vector<const std::vector<Protocol>*>& members);

}  // namespace weir::coordinator::group
