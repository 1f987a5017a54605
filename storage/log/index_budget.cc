// SPDX-License-Identifier: Apache-2.0
#include "storage/log/index_budget.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::log {
namespace {

// An offset entry takes 8 bytes and its time entry 16, in vectors that may be half empty.
constexpr size_t kHeapBytesPerIndexEntry = 48;

}  // namespace

void IndexBudget::AddClosed(const SegmentPointer& segment) {
  // A weak pointer keeps the segment's allocation, so even an empty index has a cost.
  const size_t bytes =
      sizeof(Segment) + segment->file.fold.offset_entries * kHeapBytesPerIndexEntry;
  while (!closed_.empty()) {
    const SegmentPointer oldest = closed_.front().segment.lock();
    const bool is_loaded = oldest && oldest->indexes;
    if (is_loaded && closed_bytes_ + bytes <= bytes_max_ / 2) break;
    if (is_loaded && oldest != segment) oldest->indexes = nullptr;
    closed_bytes_ -= closed_.front().bytes;
    closed_.pop_front();
  }
  closed_.push_back({.segment = segment, .bytes = bytes});
  closed_bytes_ += bytes;
}

void IndexBudget::RemoveLog(uint32_t entries) {
  CHECK_GT(log_count_, 0U);
  --log_count_;
  CountActive(entries, 0);
}

void IndexBudget::CountActive(uint32_t entries_before, uint32_t entries) {
  CHECK_GE(active_entries_, entries_before);
  active_entries_ = active_entries_ - entries_before + entries;
}

// Logs take the first quarter of the budget as they come, and may keep it when they fall idle. So
// the equal shares that apply from then on are parts of a second quarter.
std::optional<uint32_t> IndexBudget::ActiveEntriesMax() const {
  const size_t quarter = bytes_max_ / 4 / kHeapBytesPerIndexEntry;
  if (active_entries_ <= quarter) return std::nullopt;
  CHECK_GT(log_count_, 0U);
  return static_cast<uint32_t>(std::clamp<size_t>(quarter / log_count_, kEntriesMin, UINT32_MAX));
}

}  // namespace weir::log
