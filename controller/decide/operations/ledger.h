// SPDX-License-Identifier: Apache-2.0
// A draft that keeps the accounts of operations: each move leaves with a fate that its operation
// counts, an operation ends with its last move, and each is written once, at the end. A value.
#pragma once

#include <map>
#include <string>

#include "controller/decide/draft.h"

namespace weir::decide {

enum class Fate { kDone, kSkipped, kFailed };

class Ledger {
 public:
  Ledger(const metadata::Image& tip, WallTime now) : draft_(tip), now_(now) {}

  Draft& draft() { return draft_; }
  // Without what was done to operations here.
  const metadata::Image& image() const { return draft_.image(); }

  // Both are to be changed in place, until Finish.
  metadata::Operation& Begin(metadata::OperationKind kind, std::string description);
  metadata::Operation& Open(metadata::OperationId id);

  // The move of this partition is over.
  void Close(const PartitionId& id, Fate fate);

  Decision Finish(metadata::OperationId told = metadata::kNoOperation) &&;

 private:
  Draft draft_;
  const WallTime now_;
  std::map<metadata::OperationId, metadata::Operation> open_;
};

// kNoOperation before the first. The last is never forgotten, so no id is given out twice.
metadata::OperationId LastOperation(const metadata::Image& image);

// "orders/3", of a partition that is there.
std::string NameIn(const metadata::Image& image, const PartitionId& id);

// Why no copy of it can come to an end as things are, with its name; empty if one can.
std::string WhyStalled(const metadata::Image& image, const PartitionId& id,
                       const metadata::Partition& partition);

}  // namespace weir::decide
