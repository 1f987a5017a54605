// SPDX-License-Identifier: Apache-2.0
// What may be asked of a transactional id, each with the outcome that answers it. Values.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "storage/coordinator/core/turn.h"
#include "storage/coordinator/txn/state.h"

namespace weir::coordinator::txn {

// No producer gets a later one: the next is for its last markers.
inline constexpr ProducerEpoch kLastEpoch = ProducerEpoch::Max() - 1;

// Fences whoever had the id, and aborts what that one has open.
struct Init {
  using Outcome = ProducerLife;
  Duration timeout{};
  // Nobody else has it.
  ProducerId spare;
  // Of one that goes on after an error, and must not where it was fenced (KIP-360).
  std::optional<ProducerLife> was;
};

// Makes partitions a part of the open transaction, or opens one.
struct Enlist {
  using Outcome = Done;
  ProducerLife producer;
  std::vector<PartitionId> partitions;
  // Asks only whether they are.
  bool verifies = false;
};

struct End {
  // With which the producer goes on.
  using Outcome = ProducerLife;
  ProducerLife producer;
  bool commits = false;
  // Protocol 2. At kLastEpoch, that takes a spare id.
  bool raises_epoch = false;
  ProducerId spare = kNoProducer;
};

// All markers are committed.
struct Complete {
  using Outcome = Done;
};

// As if its time were over.
struct Abort {
  using Outcome = Done;
  // Only the transaction that began then.
  std::optional<WallTime> began_at = {};
};

struct Describe {
  using Outcome = Transaction;
};

// All ids of the partition.
struct List {
  using Outcome = State;
};

using Command = std::variant<Init, Enlist, End, Complete, Abort, Describe, List>;
using Outcome = std::variant<Done, ProducerLife, Transaction, State>;
using Turn = coordinator::Turn<State, Outcome>;

}  // namespace weir::coordinator::txn
