// SPDX-License-Identifier: Apache-2.0
#include "storage/sharding/turn_queue.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "tests/sim/world.h"

namespace weir::sharding {
namespace {

class TurnQueueTest : public testing::Test {
 protected:
  void Settle() { world_.RunFor(std::chrono::milliseconds(1)); }
  void Request(int number) {
    queue_->Request(process_.AddStrand().strand, [this, number](TurnQueue::Turn turn) {
      granted_.push_back(number);
      turn_ = std::move(turn);
    });
    Settle();
  }
  void EndTurn() {
    turn_.reset();
    Settle();
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  std::shared_ptr<TurnQueue> queue_ = std::make_shared<TurnQueue>(process_.host().strand);
  std::vector<int> granted_;
  TurnQueue::Turn turn_;
};

TEST_F(TurnQueueTest, GrantsOneTurnAtATimeInOrder) {
  for (const int number : {1, 2, 3}) Request(number);
  EXPECT_EQ(granted_, std::vector({1}));
  EndTurn();
  EXPECT_EQ(granted_, std::vector({1, 2}));
  EndTurn();
  EndTurn();
  Request(4);
  EXPECT_EQ(granted_, std::vector({1, 2, 3, 4}));
}

TEST_F(TurnQueueTest, SkipsARequesterThatDropsItsTurn) {
  queue_->Request(process_.host().strand, [](const TurnQueue::Turn&) {});
  Request(1);
  EXPECT_EQ(granted_, std::vector({1}));
}

}  // namespace
}  // namespace weir::sharding
