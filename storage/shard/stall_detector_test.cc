// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/stall_detector.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <vector>

namespace weir::storage {
namespace {

class Stalls : public testing::Test {
 protected:
  static PartitionId IdOf(int index) { return {TopicId(), PartitionIndex(index)}; }

  // Returns how many partitions are stalled a second later.
  size_t ReviewNext() {
    now_ = now_ + std::chrono::seconds(1);
    std::vector<PartitionId> ids;
    ids.reserve(busy_.size());
    for (const auto& [id, position] : busy_) ids.push_back(id);
    const auto locate = [this](const PartitionId& id) {
      return busy_.contains(id) ? std::optional(busy_.at(id)) : std::nullopt;
    };
    return detector_.Review(ids, locate, now_).size();
  }

  std::map<PartitionId, StallDetector::Position> busy_;

 private:
  StallDetector detector_;
  Instant now_;
};

TEST_F(Stalls, BeginAfterFiveSecondsAndEndWithAnyProgress) {
  busy_[IdOf(0)] = {LeaderEpoch(1), Offset(7)};
  for (int i = 0; i < 5; ++i) EXPECT_EQ(ReviewNext(), 0U);
  EXPECT_EQ(ReviewNext(), 1U);
  busy_[IdOf(0)].high_watermark = Offset(8);
  EXPECT_EQ(ReviewNext(), 0U);
}

TEST_F(Stalls, AreNotCausedByABacklogThatMoves) {
  for (int second = 0; second < 60; ++second) {
    busy_[IdOf(0)] = {LeaderEpoch(1), Offset(second / 4)};
    EXPECT_EQ(ReviewNext(), 0U) << second;
  }
}

TEST_F(Stalls, AreNotHiddenByAPartitionThatMoves) {
  busy_[IdOf(0)] = {LeaderEpoch(1), Offset(7)};
  busy_[IdOf(1)] = {LeaderEpoch(1), std::nullopt};
  size_t stalled = 0;
  for (int second = 0; second < 6; ++second) {
    busy_[IdOf(2)] = {LeaderEpoch(1), Offset(second)};
    stalled = ReviewNext();
  }
  EXPECT_EQ(stalled, 2U);
}

TEST_F(Stalls, AreNotCausedByManyPartitionsThatOpenInTurn) {
  for (int i = 0; i < 20; ++i) busy_[IdOf(i)] = {LeaderEpoch(0), std::nullopt};
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(ReviewNext(), 0U) << i;
    busy_.erase(IdOf(i));
  }
}

}  // namespace
}  // namespace weir::storage
