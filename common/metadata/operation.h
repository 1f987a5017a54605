// SPDX-License-Identifier: Apache-2.0
// Work that takes longer than a call, and the moves that it consists of. An operation is a record
// of the cluster's metadata, not a thread: whichever controller is active carries it on. Values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::metadata {

// From 1 on, in the order in which they began.
using OperationId = Strong<struct OperationIdTag, int64_t>;
inline constexpr OperationId kNoOperation{0};

// Both are numbered as in OperationRecord.
enum class OperationKind { kMove = 1, kDrain, kDecommission, kRebalance, kUpgrade };
enum class OperationState { kRunning = 1, kCancelling, kSucceeded, kCancelled, kFailed };

inline std::string_view NameOf(OperationKind kind) {
  switch (kind) {
    case OperationKind::kMove:
      return "move";
    case OperationKind::kDrain:
      return "drain";
    case OperationKind::kDecommission:
      return "decommission";
    case OperationKind::kRebalance:
      return "rebalance";
    case OperationKind::kUpgrade:
      return "upgrade";
  }
  return "unknown";
}

inline std::string_view NameOf(OperationState state) {
  switch (state) {
    case OperationState::kRunning:
      return "running";
    case OperationState::kCancelling:
      return "cancelling";
    case OperationState::kSucceeded:
      return "succeeded";
    case OperationState::kCancelled:
      return "cancelled";
    case OperationState::kFailed:
      return "failed";
  }
  return "unknown";
}

// What a rebalance may ask of one node, as a sender and as a receiver each.
struct Pace {
  int64_t bytes_per_second = 0;
  int32_t moves_per_node = 0;
  bool operator==(const Pace&) const = default;
};

struct Operation {
  OperationId id;
  OperationKind kind = OperationKind::kMove;
  OperationState state = OperationState::kRunning;
  // The one that is emptied.
  NodeId node = kNoNode;
  WallTime started_at;
  WallTime ended_at;
  // For people: what it is to do, and what it waits for or has left undone.
  std::string description;
  std::string note;
  // Partitions: all, and those that have arrived, were not wanted any more, or could not move.
  int32_t total = 0;
  int32_t done = 0;
  int32_t skipped = 0;
  int32_t failed = 0;
  // From here on, of a rebalance. Bytes are those that it was planned with.
  int64_t total_bytes = 0;
  int64_t done_bytes = 0;
  Pace pace;
  // Moves of a large plan that later entries of that term are to bring.
  int32_t unrecorded = 0;
  Term planned_in;

  bool operator==(const Operation&) const = default;

  bool has_ended() const { return state > OperationState::kCancelling; }
  int32_t left() const { return total - done - skipped - failed; }
};

// Where an operation wants a partition. It outlives a deleted partition until that is noticed.
struct Move {
  OperationId operation;
  // In order of preference.
  std::vector<NodeId> origin;
  std::vector<NodeId> target;
  // What is copied; 0 where that is not known.
  int64_t bytes = 0;
  // The partition's own record has been changed for it.
  bool has_begun = false;
  bool operator==(const Move&) const = default;
};

}  // namespace weir::metadata
