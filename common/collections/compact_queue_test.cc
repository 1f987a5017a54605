// SPDX-License-Identifier: Apache-2.0
#include "common/collections/compact_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <random>
#include <string>
#include <utility>

namespace weir {
namespace {

TEST(CompactQueue, BehavesLikeADeque) {
  std::seed_seq seed{1};
  std::mt19937 random(seed);
  CompactQueue<std::string> queue;
  std::deque<std::string> model;
  for (int step = 0; step < 20'000; ++step) {
    const bool is_growing = step / 500 % 2 == 0;
    if (model.empty() || random() % 10 < (is_growing ? 7 : 2)) {
      queue.push_back(std::to_string(step));
      model.push_back(std::to_string(step));
    } else if (random() % 4 == 0) {
      ASSERT_EQ(queue.back(), model.back());
      queue.pop_back();
      model.pop_back();
    } else {
      ASSERT_EQ(queue.front(), model.front());
      queue.pop_front();
      model.pop_front();
    }
    ASSERT_EQ(queue.empty(), model.empty());
    ASSERT_EQ(queue.size(), model.size());
    ASSERT_TRUE(std::ranges::equal(queue, model)) << "step " << step;
  }
}

TEST(CompactQueue, HoldsNoMemoryBeforeOrAfterABurst) {
  CompactQueue<int> queue;
  EXPECT_EQ(queue.capacity(), 0U);
  for (int i = 0; i < 100'000; ++i) queue.push_back(i);
  while (!queue.empty()) queue.pop_front();
  EXPECT_LE(queue.capacity(), 256U);
}

TEST(CompactQueue, DestroysAnElementWhenItIsRemoved) {
  const auto shared = std::make_shared<int>();
  CompactQueue<std::shared_ptr<int>> queue;
  for (int i = 0; i < 10; ++i) queue.push_back(shared);
  queue.pop_front();
  EXPECT_EQ(shared.use_count(), 10);
  queue.clear();
  EXPECT_EQ(shared.use_count(), 1);
  EXPECT_EQ(queue.size(), 0U);
}

struct CountsMoves {
  explicit CountsMoves(int* counter) : moves(counter) {}
  CountsMoves(CountsMoves&& other) noexcept : moves(other.moves) { ++*moves; }
  CountsMoves& operator=(CountsMoves&&) noexcept {
    ++*moves;
    return *this;
  }
  int* moves;
};

TEST(CompactQueue, ALongQueueInSteadyUseNeitherGrowsNorMovesMuch) {
  constexpr int kLength = 1000;
  constexpr int kSteps = 50'000;
  int moves = 0;
  CompactQueue<CountsMoves> queue;
  for (int step = 0; step < kSteps; ++step) {
    queue.push_back(CountsMoves(&moves));
    if (step >= kLength) queue.pop_front();
  }
  EXPECT_LE(moves, 4 * kSteps);
  EXPECT_LE(queue.capacity(), 4U * kLength);
}

}  // namespace
}  // namespace weir
