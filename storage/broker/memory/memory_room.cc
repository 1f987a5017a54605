// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/memory_room.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::broker {
namespace {

// A large request does not wait for the last sixteenth of the budget. A stalled partition may hold
// that for long, and nobody passes a request that waits for the budget.
constexpr int64_t kNegligiblePart = 16;

}  // namespace

bool MemoryRoom::FitsNode(int64_t bytes) const {
  return taken_ <= bytes_ / kNegligiblePart || taken_ + bytes <= bytes_;
}

bool MemoryRoom::FitsShare(const Share& share, int64_t bytes) const {
  return share.taken == 0 || share.taken + bytes <= (bytes_ - taken_) / part_of_free_;
}

int64_t MemoryRoom::LeftFor(const PartitionId& partition) const {
  auto share = shares_.find(partition);
  const int64_t taken = share == shares_.end() ? 0 : share->second.taken;
  return std::max<int64_t>(0, (bytes_ - taken_) / part_of_free_ - taken);
}

void MemoryRoom::TakeFor(Share& share, int64_t bytes) {
  share.taken += bytes;
  taken_ += bytes;
}

bool MemoryRoom::Take(const PartitionId& partition, int64_t bytes) {
  CHECK_GT(bytes, 0);
  if (is_full_) return false;
  Share& share = shares_[partition];
  if (share.line.empty() && FitsShare(share, bytes) && FitsNode(bytes)) {
    TakeFor(share, bytes);
    return true;
  }
  ForgetIfIdle(partition);
  return false;
}

MemoryRoom::Ticket MemoryRoom::Wait(const PartitionId& partition, int64_t bytes) {
  CHECK_GT(bytes, 0);
  Share& share = shares_[partition];
  if (share.line.empty()) turns_.push_back(partition);
  share.line.push_back({++last_ticket_, bytes});
  partition_of_.emplace(last_ticket_, partition);
  // One that queues behind its own partition does not wait for the node's budget.
  const bool is_next = share.line.size() == 1 || PLANTED_BUG("isolation: any queue stops all");
  if (is_next && FitsShare(share, bytes)) is_full_ = true;
  return last_ticket_;
}

void MemoryRoom::Leave(Ticket ticket) {
  auto known = partition_of_.extract(ticket);
  if (known.empty()) return;
  const PartitionId partition = known.mapped();
  Share& share = shares_.at(partition);
  std::erase_if(share.line, [&](const Waiter& waiter) { return waiter.ticket == ticket; });
  if (share.line.empty()) std::erase(turns_, partition);
  if (turns_.empty()) is_full_ = false;
  ForgetIfIdle(partition);
}

std::optional<MemoryRoom::Ticket> MemoryRoom::Next() {
  is_full_ = false;
  for (size_t asked = 0; asked < turns_.size(); ++asked) {
    const PartitionId partition = turns_.front();
    Share& share = shares_.at(partition);
    const Waiter first = share.line.front();
    const bool fits = FitsShare(share, first.bytes);
    if (fits && !FitsNode(first.bytes)) {
      // Who needs much would wait for ever behind those who need little.
      is_full_ = true;
      return std::nullopt;
    }
    turns_.pop_front();
    if (fits) {
      TakeFor(share, first.bytes);
      share.line.pop_front();
      partition_of_.erase(first.ticket);
    }
    if (!share.line.empty()) turns_.push_back(partition);
    if (fits) return first.ticket;
  }
  return std::nullopt;
}

void MemoryRoom::GiveBack(const PartitionId& partition, int64_t bytes) {
  auto share = shares_.find(partition);
  CHECK(share != shares_.end()) << partition;
  CHECK_GE(share->second.taken, bytes);
  share->second.taken -= bytes;
  share->second.stalled_since.reset();
  taken_ -= bytes;
  ForgetIfIdle(partition);
}

std::vector<MemoryRoom::Ticket> MemoryRoom::Stalled(Instant now, Duration patience) {
  std::vector<Ticket> stalled;
  for (const PartitionId& partition : turns_) {
    Share& share = shares_.at(partition);
    if (share.taken == 0) continue;
    if (!share.stalled_since) share.stalled_since = now;
    if (now - *share.stalled_since < patience) continue;
    for (const Waiter& waiter : share.line) stalled.push_back(waiter.ticket);
  }
  return stalled;
}

void MemoryRoom::ForgetIfIdle(const PartitionId& partition) {
  auto share = shares_.find(partition);
  if (share != shares_.end() && share->second.taken == 0 && share->second.line.empty()) {
    shares_.erase(share);
  }
}

}  // namespace weir::broker
