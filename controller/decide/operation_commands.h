// SPDX-License-Identifier: Apache-2.0
// What the metadata machine may be asked about operations (operations/decisions.h). Values.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/operation.h"
#include "controller/decide/request_key.h"

namespace weir::decide {

// A part of a plan: kPlannedMovesMax at most. Their operation is not known yet.
using PlannedMoves = std::vector<std::pair<PartitionId, metadata::Move>>;

struct StartRebalance {
  std::string description;
  metadata::Pace pace;
  // Of the whole plan, of which `moves` is the first part.
  int32_t total = 0;
  int64_t total_bytes = 0;
  PlannedMoves moves;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

// The next part of a plan.
struct ExtendRebalance {
  metadata::OperationId operation;
  // These moves and all that follow: by this no part is taken twice.
  int32_t unrecorded = 0;
  PlannedMoves moves;
};

struct PaceRebalance {
  metadata::OperationId operation;
  // What is 0 stays as it is.
  metadata::Pace pace;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

struct CancelOperation {
  metadata::OperationId operation;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

// Of the active controller's own accord.
struct OperationStep {
  // Nodes that have been away for longer than a rebalance waits.
  std::set<NodeId> given_up;
};

}  // namespace weir::decide
