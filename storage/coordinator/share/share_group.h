// SPDX-License-Identifier: Apache-2.0
// A share group (KIP-932) while this node coordinates it. Members share partitions, so each takes
// its target at its next heartbeat, without a revocation. Only the sessions are not in the log.
// Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/share/group_progress.h"
#include "storage/coordinator/share/simple_assignor.h"

namespace weir::coordinator::share {

// No group of any type has this id.
Answer<void> CreateGroup(group::Turn& turn, const std::string& id);
// The group has no members. Its progress becomes obsolete.
void DeleteGroup(group::Turn& turn, const std::string& id);

class ShareGroup : public group::WithoutClassicMembers {
 public:
  // Each member gets a whole session.
  ShareGroup(std::string id, const GroupState& stored, const Surroundings& around);

  // The command has passed Validate.
  Answer<group::Reconciled> Run(group::Turn& turn, const Heartbeat& heartbeat);
  auto Run(group::Turn& turn, const Command auto& command) {
    return GroupProgress(turn, id_).Run(command);
  }

  // As in ClassicGroup.
  static Answer<void> MayCommit(group::Turn&, const group::Commit&) {
    return group::RefuseType(group::GroupType::kShare, group::GroupType::kConsumer);
  }
  static std::optional<std::set<std::string>> SubscribedTopics(group::Turn&) { return {}; }
  void Tick(group::Turn& turn);
  Instant NextDeadline() const { return sessions_.next(); }
  bool is_idle() const { return sessions_.size() == 0; }
  group::Summary Summarize(group::Turn& turn) const;
  group::Description Describe(group::Turn& turn) const;

 private:
  const GroupState& In(group::Turn& turn) const { return At(turn.state().shares, id_); }
  Answer<void> CheckMember(group::Turn& turn, const Heartbeat& heartbeat, size_t members_max) const;
  // Returns whether the member is new or subscribes to other topics.
  bool Subscribe(group::Turn& turn, const Heartbeat& heartbeat);
  void Remove(group::Turn& turn, const MemberId& member);
  // Raises the epoch if the members or the topics have changed, and computes the targets for it.
  void Refresh(group::Turn& turn, bool have_members_changed);
  void Assign(group::Turn& turn, const PartitionCounts& counts,
              std::vector<Subscriber> subscribers);

  std::string id_;
  // Invariant: one for each member.
  Deadlines sessions_;
  // Of the image in which the subscribed topics were last looked up.
  LogIndex seen_{-1};
  // A large group is not reassigned before this time.
  Instant next_assignment_;
};

}  // namespace weir::coordinator::share
