// SPDX-License-Identifier: Apache-2.0
// The transactional ids of one partition of __transaction_state, while this node coordinates them:
// their times, and who waits for a transaction's markers, where Kafka would have it ask again.
// Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/core/stall.h"
#include "storage/coordinator/txn/commands.h"

namespace weir::coordinator::txn {

class Transactions {
 public:
  using State = txn::State;
  using Command = txn::Command;
  using Outcome = txn::Outcome;
  static constexpr char kNoun[] = "transactional id";

  Transactions(const State& state, const Surroundings& around);

  // As in group::Groups.
  void Decide(Turn& turn, const std::string& id, Ticket ticket, const Command& command);
  static std::optional<Answer<Outcome>> AnswerStalled(Turn& turn, const std::string& id,
                                                      const Command& command, const Stall&);
  std::optional<std::string> Tick(Turn& turn);
  Instant NextDeadline() const { return std::min(ends_.next(), patience_.next()); }
  void Load(const State& state, const Surroundings& around, const std::string& id);

 private:
  using Parked = std::vector<std::pair<Ticket, Command>>;

  void Run(Turn& turn, const std::string& id, Ticket ticket, const Command& command);
  Parked TakeParked(const std::string& id);
  void Watch(const Surroundings& around, const std::string& id, const Transaction* its);
  void Expire(Turn& turn, const std::string& id);

  // When an open transaction is aborted, or an id without one forgotten.
  Deadlines ends_;
  std::map<std::string, Parked> parked_;
  Deadlines patience_;
};

}  // namespace weir::coordinator::txn
