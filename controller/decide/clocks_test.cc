// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/clocks.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace weir::decide {
namespace {

constexpr int64_t kTenDaysMs = 864'000'000;
constexpr Instant kBegun{5'000'000'000};
constexpr WallTime kWall{1'767'225'600'000};
constexpr Instant kSettled = kBegun + Clocks::kPatience;

class ClocksTest : public testing::Test {
 protected:
  ClocksTest() { clocks.Activate(kBegun, kWall); }

  void Nodes(std::initializer_list<metadata::NodeState> states) {
    int32_t id = 0;
    for (metadata::NodeState state : states) {
      metadata::Node node;
      node.id = NodeId(++id);
      node.state = state;
      image.nodes.Set(node.id, node);
    }
  }
  // Nodes 1, 2, ... say so.
  void Hear(std::initializer_list<int64_t> aheads_ms) {
    int32_t id = 0;
    for (int64_t ahead : aheads_ms) clocks.Heard(NodeId(++id), ahead);
  }
  // This controller's clock is so far ahead of what it was.
  Clocks::Comparison Compare(int64_t own_ms = 0, Instant now = kSettled) const {
    return clocks.Compare(image, now, {clocks.Count(now).ms + own_ms});
  }

  static constexpr auto kActive = metadata::NodeState::kActive;
  static constexpr auto kFenced = metadata::NodeState::kFenced;
  metadata::Image image;
  Clocks clocks;
};

TEST_F(ClocksTest, CountsOnWhateverTheWallClockDoes) {
  EXPECT_EQ(clocks.Count(kBegun), kWall);
  EXPECT_EQ(clocks.Count(kBegun + std::chrono::hours(1)), WallTime{kWall.ms + 3'600'000});
}

TEST_F(ClocksTest, AgreeOnWhatMostNodesShow) {
  Nodes({kActive, kActive, kActive});
  Hear({20, kTenDaysMs, -30});
  const Clocks::Comparison found = Compare();
  EXPECT_EQ(found.agreed_ahead_ms, 20);
  EXPECT_TRUE(found.differ);
  EXPECT_EQ(
      found.nodes_ahead_ms,
      (std::map<NodeId, int64_t>{{NodeId(1), 0}, {NodeId(2), kTenDaysMs - 20}, {NodeId(3), -50}}));
  Hear({20, 59'000, -30});
  EXPECT_FALSE(Compare().differ);
}

// It may have become active just now.
TEST_F(ClocksTest, AreNotMisledByTheController) {
  Nodes({kActive, kActive, kActive});
  Hear({-kTenDaysMs, -kTenDaysMs, -kTenDaysMs});
  const Clocks::Comparison found = Compare();
  EXPECT_EQ(found.agreed_ahead_ms, -kTenDaysMs);
  EXPECT_EQ(found.own_ahead_ms, kTenDaysMs);
  EXPECT_TRUE(found.differ);
  // Nor when the machine that it shares with one of them is wrong.
  Hear({0, -kTenDaysMs, -kTenDaysMs});
  EXPECT_EQ(Compare().agreed_ahead_ms, -kTenDaysMs);
}

TEST_F(ClocksTest, AgreeOnNothingWhereNoneHasTheMost) {
  Nodes({kActive, kActive});
  Hear({0, kTenDaysMs});
  EXPECT_EQ(Compare().agreed_ahead_ms, std::nullopt);
  EXPECT_TRUE(Compare().differ);
  Nodes({kActive, kActive, kActive, kActive});
  Hear({0, 0, kTenDaysMs, kTenDaysMs});
  EXPECT_EQ(Compare().agreed_ahead_ms, std::nullopt);
}

TEST_F(ClocksTest, AskTheControllerWhereThereIsOneNode) {
  Nodes({kActive});
  Hear({40});
  EXPECT_EQ(Compare().agreed_ahead_ms, 0);
  EXPECT_FALSE(Compare().differ);
  EXPECT_EQ(Compare(kTenDaysMs).agreed_ahead_ms, std::nullopt);
  EXPECT_TRUE(Compare(kTenDaysMs).differ);
}

TEST_F(ClocksTest, WaitForThoseThatAreNotHeardYet) {
  Nodes({kActive, kActive, kActive});
  Hear({kTenDaysMs});
  clocks.Heard(NodeId(2), std::nullopt);
  EXPECT_EQ(Compare().agreed_ahead_ms, std::nullopt);
  EXPECT_FALSE(Compare().differ) << "it may be this controller's clock that is wrong";
  Hear({0, 0});
  EXPECT_EQ(Compare().agreed_ahead_ms, 0);
  clocks.Gone(NodeId(1));
  EXPECT_EQ(Compare().agreed_ahead_ms, std::nullopt);
}

TEST_F(ClocksTest, WaitForFencedNodesOnlyAtFirst) {
  Nodes({kActive, kFenced, kFenced});
  Hear({0});
  EXPECT_EQ(Compare(0, kBegun).agreed_ahead_ms, std::nullopt);
  EXPECT_EQ(Compare(0, kSettled).agreed_ahead_ms, 0);
}

TEST_F(ClocksTest, TakeWhatNoClockShows) {
  Nodes({kActive, kActive, kActive});
  Hear({INT64_MAX, INT64_MIN, 0});
  EXPECT_EQ(Compare().agreed_ahead_ms, std::nullopt);
}

}  // namespace
}  // namespace weir::decide
