// SPDX-License-Identifier: Apache-2.0
#include "controller/service/isr_batcher.h"

#include <chrono>
#include <utility>

#include "controller/decide/change_isrs.h"

namespace weir::service {
namespace {

constexpr size_t kUnbatchedChangesMax = 4;
constexpr size_t kBatchChangesMax = 500;
constexpr Duration kBatchLinger = std::chrono::milliseconds(10);

}  // namespace

void IsrBatcher::Add(decide::ChangeIsr change, Refused refused) {
  const PartitionId id = change.partition;
  if (waiting_.contains(id) || waiting_.size() == kBatchChangesMax) Flush();
  if (waiting_.empty()) {
    if (uncommitted_ < kUnbatchedChangesMax) return Submit(change, 1, std::move(refused));
    host_.strand.RunAt(host_.clock.Now() + kBatchLinger, lifetime_.Bind([this] { Flush(); }));
  }
  waiting_.emplace(id, Request{std::move(change), std::move(refused)});
}

void IsrBatcher::Flush() {
  if (waiting_.empty()) return;
  auto requests = std::exchange(waiting_, {});
  decide::ChangeIsrs batch;
  for (const auto& [id, request] : requests) batch.changes.push_back(request.change);
  const auto before = machine_->tip().partitions;
  // An entry that was written fails only when this controller is deposed, which ends the session.
  Submit(std::move(batch), requests.size(), [](const Refusal&) {});
  // A change that the entry lacks is decided alone, which gives the node the reason.
  for (auto& [id, request] : requests) {
    const metadata::Partition* was = before.Find(id);
    const bool is_written = was != nullptr && *was != *machine_->tip().partitions.Find(id);
    if (!is_written) Submit(request.change, 1, std::move(request.refused));
  }
}

void IsrBatcher::Submit(const decide::Command& command, size_t changes, Refused refused) {
  uncommitted_ += changes;
  auto told = [this, changes,
               refused = std::move(refused)](const MetadataDriver::Told& result) mutable {
    uncommitted_ -= changes;
    if (!result.answer) refused(result.answer.error());
  };
  machine_->Submit(command, {host_.clock.Now(), host_.clock.WallNow()},
                   lifetime_.Bind(std::move(told)));
}

}  // namespace weir::service
