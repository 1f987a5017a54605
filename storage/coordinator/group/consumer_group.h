// SPDX-License-Identifier: Apache-2.0
// A group of the consumer protocol (KIP-848): the coordinator assigns, and each member comes to its
// target by itself. All but who was heard when is in the log. While a group changes over, members
// of the classic protocol take part: a join is their heartbeat, and their generation their epoch.
// Pure.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/group/commands.h"
#include "storage/coordinator/group/targets.h"

namespace weir::coordinator::group {

// What can be known without the group.
Answer<void> Validate(const ConsumerHeartbeat& heartbeat);

class ConsumerGroup {
 public:
  // All its members have a whole session from now on.
  ConsumerGroup(std::string id, const Consumers& consumers, const Surroundings& around);

  Answer<Reconciled> Hear(Turn& turn, const ConsumerHeartbeat& heartbeat);
  Answer<void> MayFetch(Turn& turn, const Claim& claim) const;

  // As in ClassicGroup.
  Answer<void> Admit(Turn& turn, Ticket ticket, const Join& join);
  Answer<void> Admit(Turn& turn, Ticket ticket, const Sync& sync);
  Answer<void> Hear(Turn& turn, const Claim& claim);
  Verdicts Dismiss(Turn& turn, const Leave& leave);
  Answer<void> MayCommit(Turn& turn, const Commit& commit) const;
  void Tick(Turn& turn);
  Instant NextDeadline() const { return std::min(sessions_.next(), duties_.next()); }
  bool is_idle() const { return sessions_.size() == 0; }
  std::optional<std::set<std::string>> SubscribedTopics(Turn& turn);
  Summary Summarize(Turn& turn) const;
  Description Describe(Turn& turn) const;

 private:
  const Consumers& In(Turn& turn) const { return At(turn.state().consumers, id_); }
  Answer<void> CheckKnown(Turn& turn, const Claim& claim) const;
  Answer<void> CheckEpoch(Turn& turn, const ConsumerHeartbeat& heartbeat) const;
  Answer<void> CheckClassic(Turn& turn, const Claim& claim) const;

  // For one who joins. A static one takes over from the member that had its instance, if that has
  // left, or in any case where it `evicts`.
  Answer<void> MakeRoom(Turn& turn, const Claim& claim, bool evicts);
  Assignment Advance(Turn& turn, const MemberId& member, const Subscription& subscription,
                     const std::optional<Partitions>& owned);
  Answer<Reconciled> LetGo(Turn& turn, const Claim& claim);
  void Remove(Turn& turn, const MemberId& member);
  void Erase(Turn& turn, const MemberId& member);
  void Renew(const Surroundings& around, const MemberId& member, const Subscription& subscription);

  std::string id_;
  Targets targets_;
  // Invariant: one for each member.
  Deadlines sessions_;
  // Until when it has given up what it was told to; a classic one: joined again, or synced.
  Deadlines duties_;
};

}  // namespace weir::coordinator::group
