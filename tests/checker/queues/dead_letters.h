// SPDX-License-Identifier: Apache-2.0
// The dead letters of a history, by the record that each says it comes from. Pure. The history
// outlives this.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "tests/checker/findings.h"
#include "tests/checker/queues/queue_history.h"

namespace weir::checker {

class DeadLetters {
 public:
  // Reports each dead letter that differs from its record, or whose record was neither rejected nor
  // delivered as often as the limit allows, and each that repeats another.
  DeadLetters(const QueueHistory& history, Findings& findings);

  bool Has(const PartitionId& partition, Offset offset, const Message& message) const {
    return written_.contains({partition.index, offset, message.value});
  }

 private:
  // Dead letters name a topic and not its id, so the value tells a recreated topic's records apart.
  using Source = std::tuple<PartitionIndex, Offset, std::optional<std::string>>;

  // Empty if nothing is wrong.
  std::string FlawOf(const Message& letter);

  const QueueHistory& history_;
  std::set<Source> accepted_;
  std::set<Source> rejected_;
  std::multiset<Source> written_;
};

}  // namespace weir::checker
