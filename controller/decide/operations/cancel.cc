// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "controller/decide/operations/decisions.h"
#include "controller/decide/operations/ledger.h"

namespace weir::decide {

using metadata::OperationState;

Answer<metadata::Operation> Find(const metadata::Image& image, metadata::OperationId id) {
  if (const metadata::Operation* operation = image.operations.Find(id)) return *operation;
  const std::string name = "operation " + std::to_string(id.value());
  if (id > LastOperation(image)) {
    return Refuse(ErrorCode::kResourceNotFound,
                  "there is no " + name + ": 'weir operation list' shows those that there are");
  }
  return Refuse(ErrorCode::kResourceNotFound, name + " has ended, and is forgotten: the last " +
                                                  std::to_string(kEndedOperationsMax) +
                                                  " are kept");
}

Decision Decide(const metadata::Image& tip, const CancelOperation& command, Now now) {
  const auto operation = Find(tip, command.operation);
  if (!operation) return {std::nullopt, std::unexpected(operation.error())};
  if (operation->state == OperationState::kCancelled) return {std::nullopt, Decided{}};
  if (operation->has_ended()) {
    return RefuseDecision(ErrorCode::kOperationNotAttempted,
                          "operation " + std::to_string(operation->id.value()) + " (" +
                              operation->description + ") has " +
                              std::string(NameOf(operation->state)) +
                              " already: only one that runs can be cancelled");
  }
  if (operation->node != kNoNode) {
    const UndrainNode undrain{.node = operation->node};
    return WithOperation(tip, undrain, Decide(tip, undrain, now), now);
  }
  // Its moves may be more than one entry holds: the steps call them back.
  Ledger ledger(tip, now.wall);
  metadata::Operation& cancelled = ledger.Open(operation->id);
  cancelled.state = OperationState::kCancelling;
  cancelled.skipped += std::exchange(cancelled.unrecorded, 0);
  return std::move(ledger).Finish();
}

}  // namespace weir::decide
