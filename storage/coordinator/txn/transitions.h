// SPDX-License-Identifier: Apache-2.0
// The rules of a transactional id: what becomes of it by each command. Pure.
#pragma once

#include <optional>

#include "storage/coordinator/txn/commands.h"

namespace weir::coordinator::txn {

struct Transition {
  // Nothing: it stays as it is.
  std::optional<Transaction> next;
  // Nothing: the command is to be decided again when the markers are written.
  std::optional<Outcome> outcome;
};

Transition Begin(const Init& init);
Answer<Transition> Step(const Transaction& now, const Init& init, const Surroundings& around);
Answer<Transition> Step(const Transaction& now, const Enlist& enlist, const Surroundings& around);
Answer<Transition> Step(const Transaction& now, const End& end, const Surroundings& around);
Answer<Transition> Step(const Transaction& now, const Complete&, const Surroundings& around);
Answer<Transition> Step(const Transaction& now, const Abort&, const Surroundings& around);

}  // namespace weir::coordinator::txn
