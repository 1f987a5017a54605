// SPDX-License-Identifier: Apache-2.0
// What the tests of SharePartition share: settings, and a coordinator that checks each write.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>

#include "storage/features/queues/share/core/share_partition.h"

namespace weir::share {

inline metadata::ShareGroupConfig DefaultConfig() {
  metadata::ShareGroupConfig config;
  config.lock_duration = std::chrono::seconds(30);
  config.delivery_limit = 5;
  config.locks_max = 2000;
  config.waiting_max = 4'000'000;
  return config;
}

class StoredProgress {
 public:
  void Apply(const StateWrite& write) {
    size_t bytes = 0;
    for (const Page& page : write.pages) {
      bytes += page.bytes.size();
      if (page.bytes.empty()) {
        EXPECT_EQ(pages_.erase(page.index), 1u);
      } else {
        pages_[page.index] = {page, CountsOf(page)};
      }
    }
    EXPECT_LE(bytes, DirtyPages::kWriteBytes + (32 << 10));
    EXPECT_LE(write.pages.size(), DirtyPages::kWritePages);
    summary_ = write.summary;
    Summary counted{
        summary_.frontier,      summary_.frontier,        0, 0, summary_.dead_letter_count,
        summary_.expired_count, summary_.dead_letter_plan};
    for (const auto& [index, stored] : pages_) {
      counted.start = std::min(counted.start, stored.counts.start);
      counted.unfinished_count += stored.counts.unfinished_count;
      counted.delayed_count += stored.counts.delayed_count;
      EXPECT_LE(stored.counts.frontier, summary_.frontier);
    }
    EXPECT_EQ(summary_, counted);
  }

  // Returns the number of writes.
  int Flush(SharePartition& state) {
    int writes = 0;
    for (; state.is_dirty(); ++writes) {
      const StateWrite write = state.TakeWrite();
      Apply(write);
      state.Committed(write.version);
    }
    return writes;
  }

  SharePartition Load(const metadata::ShareGroupConfig& config) const {
    SharePartition state(config, summary_);
    for (const auto& [index, stored] : pages_) EXPECT_TRUE(state.Restore(stored.page));
    return state;
  }

  // Nothing if it is finished.
  std::optional<Run> Find(Offset offset) const {
    if (offset >= summary_.frontier) return Run{offset, offset + 1};
    const auto stored = pages_.find(PageOf(offset));
    if (stored == pages_.end()) return std::nullopt;
    const auto runs = DecodePage(stored->second.page);
    for (const Run& run : runs.value()) {
      if (run.first <= offset && offset < run.end) return run;
    }
    return std::nullopt;
  }

  const Summary& summary() const { return summary_; }
  size_t page_count() const { return pages_.size(); }

 private:
  struct Stored {
    Page page;
    Summary counts;
  };

  static Summary CountsOf(const Page& page) {
    const std::vector<Run> runs = DecodePage(page).value();
    Summary counts{runs.front().first, runs.back().end};
    for (const Run& run : runs) {
      counts.unfinished_count += run.size();
      if (run.state == RecordState::kDelayed) counts.delayed_count += run.size();
    }
    return counts;
  }

  Summary summary_;
  std::map<PageIndex, Stored> pages_;
};

inline void TickUntilIdle(SharePartition& state, Now now) {
  while (state.NextTick(now) <= now.monotonic) state.Tick(now);
}

}  // namespace weir::share
