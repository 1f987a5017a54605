// SPDX-License-Identifier: Apache-2.0
// The memory budget for the offset and time indexes of all logs of one thread. Half is for closed
// segments, whose indexes are evicted and later read from their files again. The other half is for
// active segments, which need their indexes for every append, and so make them sparser instead.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "storage/log/segment.h"

namespace weir::log {

class IndexBudget {
 public:
  // A sparser index would make lookups too slow. This much counts as the memory of a replica.
  static constexpr uint32_t kEntriesMin = 128;

  explicit IndexBudget(size_t bytes_max) : bytes_max_(bytes_max) {}

  // The indexes of this closed segment are in memory now. Evicts those of other segments that do
  // not fit beside them, the oldest first.
  void AddClosed(const SegmentPointer& segment);

  void AddLog() { ++log_count_; }
  // `entries` is the log's last count.
  void RemoveLog(uint32_t entries);
  // A log's active segment has this many entries now. They count even while they are only in its
  // files, because clients can make all logs load them at once.
  void CountActive(uint32_t entries_before, uint32_t entries);
  // The entries that each active segment may have. Nothing while there is enough memory for all.
  std::optional<uint32_t> ActiveEntriesMax() const;

 private:
  struct Closed {
    std::weak_ptr<Segment> segment;
    size_t bytes = 0;
  };

  const size_t bytes_max_;
  // A log also drops indexes by itself. Those are counted until they reach the front.
  std::deque<Closed> closed_;
  size_t closed_bytes_ = 0;
  size_t log_count_ = 0;
  size_t active_entries_ = 0;
};

}  // namespace weir::log
