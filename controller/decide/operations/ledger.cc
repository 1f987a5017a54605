// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/operations/ledger.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Operation;
using metadata::OperationId;
using metadata::OperationState;

OperationState EndOf(const Operation& operation) {
  if (operation.state == OperationState::kCancelling) return OperationState::kCancelled;
  if (operation.failed > 0) return OperationState::kFailed;
  const bool is_overtaken = operation.done == 0 && operation.skipped > 0;
  return is_overtaken ? OperationState::kCancelled : OperationState::kSucceeded;
}

}  // namespace

Operation& Ledger::Begin(metadata::OperationKind kind, std::string description) {
  OperationId id = LastOperation(image()) + 1;
  while (open_.contains(id)) ++id;
  return open_[id] = {
             .id = id, .kind = kind, .started_at = now_, .description = std::move(description)};
}

Operation& Ledger::Open(OperationId id) {
  if (auto open = open_.find(id); open != open_.end()) return open->second;
  const Operation* known = image().operations.Find(id);
  CHECK(known) << "there is no operation " << id;
  CHECK(!known->has_ended());
  return open_[id] = *known;
}

void Ledger::Close(const PartitionId& id, Fate fate) {
  const metadata::Move* move = image().moves.Find(id);
  CHECK(move) << id << " has no move";
  Operation& operation = Open(move->operation);
  switch (fate) {
    case Fate::kDone:
      ++operation.done;
      operation.done_bytes += move->bytes;
      break;
    case Fate::kSkipped:
      ++operation.skipped;
      break;
    case Fate::kFailed:
      ++operation.failed;
      break;
  }
  draft_.Add(metadata::ToRemoveMoveRecord(id));
}

Decision Ledger::Finish(OperationId told) && {
  for (auto& [id, operation] : open_) {
    CHECK_GE(operation.left(), 0);
    if (!operation.has_ended() && operation.left() == 0) operation.state = EndOf(operation);
    if (operation.has_ended()) {
      // It may have begun by another controller's clock.
      operation.ended_at = std::max(now_, operation.started_at);
      if (operation.failed == 0) operation.note.clear();
    }
    const Operation* known = image().operations.Find(id);
    if (!known || *known != operation) draft_.Add(metadata::ToRecord(operation));
  }
  return std::move(draft_).Finish(Decided{told});
}

OperationId LastOperation(const Image& image) {
  OperationId last = metadata::kNoOperation;
  for (int64_t step = int64_t{1} << 62; step > 0; step /= 2) {
    if (image.operations.Rank(last + step) < image.operations.size()) last += step;
  }
  return last;
}

std::string NameIn(const Image& image, const PartitionId& id) {
  return image.topics.Find(id.topic)->name + "/" + std::to_string(id.index.value());
}

std::string WhyStalled(const Image& image, const PartitionId& id,
                       const metadata::Partition& partition) {
  if (partition.leader == kNoNode) return NameIn(image, id) + " has no leader to copy from";
  for (NodeId joining : partition.adding) {
    const metadata::Node* node = image.nodes.Find(joining);
    const bool is_there = node && node->is_active();
    if (is_there && node->Offers(partition.ReplicaOn(joining)->directory)) continue;
    return NameIn(image, id) + " waits for node " + std::to_string(joining.value()) +
           (is_there ? ", whose disk has failed" : ", which is away");
  }
  return "";
}

}  // namespace weir::decide
