// SPDX-License-Identifier: Apache-2.0
// The groups of one partition of __consumer_offsets, while this node coordinates them: brings each
// command to a group of the right kind, and keeps their times. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/core/stall.h"
#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

class Groups {
 public:
  using State = group::State;
  using Command = group::Command;
  using Outcome = group::Outcome;
  static constexpr char kNoun[] = "group";

  Groups(const State& state, const Surroundings& around);
  ~Groups();

  void Decide(Turn& turn, const std::string& id, Ticket ticket, const Command& command);
  // From the committed state, which `turn` has. Nothing: the command needs a log that commits.
  static std::optional<Answer<Outcome>> AnswerStalled(Turn& turn, const std::string& id,
                                                      const Command& command, const Stall& stall);
  // Does what is due for one group, and says which.
  std::optional<std::string> Tick(Turn& turn);
  Instant NextDeadline() const {
    return std::min({ticks_.next(), sweeps_.next(), checkpoint_sweep_});
  }
  // The group is what `state` says, and nobody waits for it.
  void Load(const State& state, const Surroundings& around, const std::string& id);

 private:
  // One of the types of groups. Only groups.cc includes their headers.
  struct Group;
  // One command on its way.
  struct Case {
    Turn& turn;
    const std::string& id;
    Ticket ticket;
    Group& group;
  };

  static Group Restored(const State& state, const Surroundings& around, const std::string& id);
  Group& Wake(Turn& turn, const std::string& id);
  void Rest(const std::string& id);
  void Sweep(const Case& at);
  void SweepCheckpoints(Turn& turn);
  void ExpediteSweep(const State& state, const Surroundings& around, const std::string& id);
  static Answer<void> CheckExists(const Case& at);
  static Answer<void> CheckTakesOffsets(const Case& at);
  static Answer<void> EnsureShareGroup(const Case& at, bool creates);
  static Answer<void> CheckIsStreamsGroup(const Case& at);
  static void DowngradeIfDue(const Case& at);

  // Unless they refuse, the ticket gets its reply.
  static Answer<void> Run(const Case& at, const Join& join);
  static Answer<void> Run(const Case& at, const Sync& sync);
  static Answer<void> Run(const Case& at, const Heartbeat& heartbeat);
  static Answer<void> Run(const Case& at, const Leave& leave);
  static Answer<void> Run(const Case& at, const ConsumerHeartbeat& heartbeat);
  static Answer<void> Run(const Case& at, const Commit& commit);
  static Answer<void> Run(const Case& at, const CopyOffsets& command);
  static Answer<void> Run(const Case& at, const FetchOffsets& fetch);
  static Answer<void> Run(const Case& at, const DeleteOffsets& erase);
  static Answer<void> Run(const Case& at, const EndTransaction& end);
  static Answer<void> Run(const Case& at, const Delete&);
  static Answer<void> Run(const Case& at, const Describe&);
  Answer<void> Run(const Case& at, const List& list) const;
  static Answer<void> Run(const Case& at, const share::Command auto& command);
  static Answer<void> Run(const Case& at, const streams::Heartbeat& heartbeat);
  static Answer<void> Run(const Case& at, const streams::Describe&);
  Answer<void> Run(const Case& at, const routing::SwapCheckpoint& swap);
  static Answer<void> Reply(const Case& at, Outcome outcome);

  // Those that are not idle.
  std::map<std::string, std::unique_ptr<Group>> awake_;
  Deadlines ticks_;
  // When each is looked at for what has expired.
  Deadlines sweeps_;
  // When the checkpoints of deleted routes are looked for.
  Instant checkpoint_sweep_ = Instant::Never();
};

}  // namespace weir::coordinator::group
