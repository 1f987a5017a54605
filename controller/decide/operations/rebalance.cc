// SPDX-License-Identifier: Apache-2.0
// A plan is written down, and nothing more: the steps judge each move when its turn comes.
#include <glog/logging.h>

#include <utility>

#include "controller/decide/operations/decisions.h"
#include "controller/decide/operations/ledger.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Operation;

void Record(Ledger& ledger, Operation& operation, const PlannedMoves& moves) {
  CHECK_LE(moves.size(), kPlannedMovesMax);
  CHECK_LE(std::ssize(moves), operation.unrecorded);
  for (auto [id, move] : moves) {
    --operation.unrecorded;
    move.operation = operation.id;
    if (ledger.image().moves.Contains(id)) {
      ++operation.skipped;
    } else {
      ledger.draft().Add(metadata::ToRecord(id, move));
    }
  }
}

}  // namespace

Answer<void> CheckRebalance(const Image& image) {
  for (const auto& [id, operation] : image.operations) {
    if (operation.has_ended() || operation.kind == metadata::OperationKind::kMove) continue;
    const std::string number = std::to_string(id.value());
    return Refuse(ErrorCode::kReassignmentInProgress,
                  "operation " + number + " (" + operation.description + ") is still " +
                      std::string(NameOf(operation.state)) +
                      ": rebalance after 'weir operation wait " + number +
                      "', or after 'weir operation cancel " + number + "'");
  }
  return {};
}

Decision Decide(const Image& tip, const StartRebalance& command, Now now) {
  if (auto may = CheckRebalance(tip); !may) return {std::nullopt, std::unexpected(may.error())};
  if (command.total == 0) return {std::nullopt, Decided{}};
  Ledger ledger(tip, now.wall);
  Operation& operation = ledger.Begin(metadata::OperationKind::kRebalance, command.description);
  operation.total = operation.unrecorded = command.total;
  operation.total_bytes = command.total_bytes;
  operation.pace = command.pace;
  operation.planned_in = tip.opened_term;
  Record(ledger, operation, command.moves);
  return std::move(ledger).Finish(operation.id);
}

Decision Decide(const Image& tip, const ExtendRebalance& command, Now now) {
  const Operation* known = tip.operations.Find(command.operation);
  if (!known || known->has_ended() || known->unrecorded != command.unrecorded) {
    return RefuseDecision(ErrorCode::kOperationNotAttempted, "no rebalance waits for these moves");
  }
  Ledger ledger(tip, now.wall);
  Record(ledger, ledger.Open(command.operation), command.moves);
  return std::move(ledger).Finish();
}

Decision Decide(const Image& tip, const PaceRebalance& command, Now now) {
  const auto operation = Find(tip, command.operation);
  if (!operation) return {std::nullopt, std::unexpected(operation.error())};
  if (operation->id != tip.rebalance) {
    return RefuseDecision(ErrorCode::kOperationNotAttempted,
                          "only a rebalance that runs has a pace, and operation " +
                              std::to_string(operation->id.value()) +
                              " is none: " + operation->description + ", " +
                              std::string(NameOf(operation->state)));
  }
  Ledger ledger(tip, now.wall);
  metadata::Pace& pace = ledger.Open(operation->id).pace;
  if (command.pace.bytes_per_second > 0) pace.bytes_per_second = command.pace.bytes_per_second;
  if (command.pace.moves_per_node > 0) pace.moves_per_node = command.pace.moves_per_node;
  return std::move(ledger).Finish();
}

}  // namespace weir::decide
