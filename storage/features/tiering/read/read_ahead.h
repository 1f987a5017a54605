// SPDX-License-Identifier: Apache-2.0
// How far to download ahead of one reader. The window opens once the reader has gone through two
// blocks in a row, so a lookup downloads only what it reads. It then follows the reader's speed, so
// a slow reader does not hold memory that a fast one could use. One strand; takes the time as an
// argument.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "common/base/time.h"

namespace weir::tier {

// The memory for read-ahead, which the open windows of a shard share equally.
struct ReadAheadBudget {
  int64_t bytes = 0;
  int64_t window_count = 0;
};

class ReadAheadWindow {
 public:
  static constexpr int64_t kBytesMax = 128 << 20;

  // `budget` outlives it.
  explicit ReadAheadWindow(ReadAheadBudget& budget) : budget_(budget) {}
  ~ReadAheadWindow() { Close(); }
  ReadAheadWindow(const ReadAheadWindow&) = delete;
  ReadAheadWindow& operator=(const ReadAheadWindow&) = delete;

  // The reader has taken these whole blocks, and continues after them.
  void Advance(int64_t block_count, int64_t bytes, Instant now) {
    if (!is_open() && block_count_ + block_count >= kBlocksToOpen) ++budget_.window_count;
    block_count_ += block_count;
    const int64_t halvings = (now - halved_at_) / kHalfLife;
    if (halvings > 0) {
      recent_bytes_ >>= std::min<int64_t>(halvings, 62);
      halved_at_ = now;
    }
    recent_bytes_ += bytes;
  }

  void Close() {
    if (is_open()) --budget_.window_count;
    block_count_ = recent_bytes_ = 0;
  }

  int64_t bytes() const {
    if (!is_open()) return 0;
    return std::min({recent_bytes_ * kGrowth, kBytesMax, budget_.bytes / budget_.window_count});
  }

 private:
  static constexpr int64_t kBlocksToOpen = 2;
  static constexpr int64_t kGrowth = 4;
  static constexpr Duration kHalfLife = std::chrono::seconds(1);

  bool is_open() const { return block_count_ >= kBlocksToOpen; }

  ReadAheadBudget& budget_;
  int64_t block_count_ = 0;
  int64_t recent_bytes_ = 0;
  Instant halved_at_;
};

}  // namespace weir::tier
