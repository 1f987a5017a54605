// SPDX-License-Identifier: Apache-2.0
// The decisions about operations, as those of ../decisions.h. Pure.
#pragma once

#include "controller/decide/decisions.h"

namespace weir::decide {

Answer<metadata::Operation> Find(const metadata::Image& image, metadata::OperationId id);

// Whether a rebalance could begin: asked before the work of planning it, and again after.
Answer<void> CheckRebalance(const metadata::Image& image);

Decision Decide(const metadata::Image& tip, const StartRebalance& command, Now now);
Decision Decide(const metadata::Image& tip, const ExtendRebalance& command, Now now);
Decision Decide(const metadata::Image& tip, const PaceRebalance& command, Now now);
Decision Decide(const metadata::Image& tip, const CancelOperation& command, Now now);
// Counts what has arrived, begins what has its turn, calls back what is not wanted, forgets what is
// old.
Decision Decide(const metadata::Image& tip, const OperationStep& command, Now now);

// Through how many moves and partitions a step would go; nothing where it has nothing to do.
std::optional<size_t> CostOfStep(const metadata::Image& image);

// `decision`, and in the same entry the operation that it begins or ends, if `command` is of such a
// kind.
Decision WithOperation(const metadata::Image& tip, const Command& command, Decision decision,
                       Now now);

}  // namespace weir::decide
