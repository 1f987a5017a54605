// SPDX-License-Identifier: Apache-2.0
// A group of the classic protocol: all members join, their leader shares out the work, all sync.
// Only a finished generation is written: the next coordinator goes on from that. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

class ClassicGroup {
 public:
  // All its members have a whole session from `now` on.
  ClassicGroup(std::string id, Generation generation, Instant now);

  // Unless they refuse, the ticket gets its reply in this turn or a later one.
  Answer<void> Admit(Turn& turn, Ticket ticket, const Join& join);
  Answer<void> Admit(Turn& turn, Ticket ticket, const Sync& sync);
  Answer<void> Hear(Turn& turn, const Claim& claim);
  Verdicts Dismiss(Turn& turn, const Leave& leave);
  Answer<void> MayCommit(Turn& turn, const Commit& commit);

  void Rebalance(Turn& turn);
  // All who wait are to join again: the group becomes one of the other kind.
  void Dissolve(Turn& turn);

  void Tick(Turn& turn);
  Instant NextDeadline() const;

  // The log says all that there is to know.
  bool is_idle() const { return generation_.members.empty() && named_.size() == 0; }
  const Generation& generation() const { return generation_; }
  // Nothing where nobody can tell.
  std::optional<std::set<std::string>> SubscribedTopics(Turn& turn) const;
  Summary Summarize(Turn& turn) const;
  Description Describe(Turn& turn) const;

 private:
  enum class Phase { kStable, kJoining, kSyncing };

  Answer<void> CheckKnown(const Claim& claim) const;
  Answer<void> CheckCurrent(const Claim& claim) const;
  // With `newcomer` in the place of the member `instead_of`, if there is one.
  std::optional<std::string> Elect(const ClassicMember* newcomer = nullptr,
                                   const MemberId& instead_of = {}) const;

  Answer<void> Welcome(Turn& turn, Ticket ticket, const Join& join);
  void Replace(Turn& turn, Ticket ticket, const MemberId& before, const Join& join);
  void Enter(Turn& turn, Ticket ticket, const MemberId& id, const Join& join);
  void SaveStaticId(Turn& turn, const MemberId& id, const std::optional<std::string>& instance);
  void Remove(Turn& turn, const MemberId& id, const std::unexpected<Refusal>& why);

  void Park(Turn& turn, Ticket ticket, const MemberId& id);
  void EndJoiningIfDue(Turn& turn);
  void BeginGeneration(Turn& turn);
  void Settle(Turn& turn, const std::map<MemberId, std::string>& assignments);
  void Save(Turn& turn);

  void Renew(Instant now, const MemberId& id);
  Duration RebalanceTimeout() const;
  Joined JoinedAs(const MemberId& id) const;
  Synced SyncedAs(const MemberId& id) const;

  std::string id_;
  Generation generation_;
  Phase phase_ = Phase::kStable;
  // Who waits for the phase to end; their sessions stand still.
  std::map<MemberId, Ticket> parked_;
  Deadlines sessions_;
  // They were given an id, and have yet to come with it.
  Deadlines named_;
  // They have joined, and have yet to ask for their assignments.
  Deadlines unsynced_;
  // While joining: who has not come by then is not waited for.
  Instant joining_until_ = Instant::Never();
  // A group that was empty waits for more members until then.
  std::optional<Instant> gathering_until_;
};

}  // namespace weir::coordinator::group
