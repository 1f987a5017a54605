// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <chrono>

#include "storage/partition/cluster_fixture.h"
#include "storage/partition/follower_spread.h"

namespace weir::partition {
namespace {

using std::chrono::milliseconds;

// Node 1 leads.
class AcksOne : public testing::Test {
 protected:
  AcksOne() {
    EXPECT_TRUE(cluster_.Settle());
    SetWait(milliseconds(50));
    EXPECT_TRUE(cluster_.Appended(1, "first", -1));
  }
  void SetWait(Duration wait) {
    cluster_.Change([wait](PartitionState& state) { state.follower_wait = wait; });
  }
  Duration TimeOfAppend() {
    const Instant began = cluster_.world().now();
    EXPECT_TRUE(cluster_.Appended(1, "next", 1));
    return cluster_.world().now() - began;
  }

  PartitionCluster cluster_;
};

TEST_F(AcksOne, IsNotAcknowledgedByALeaderThatNoFollowerHears) {
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(1000));
  ASSERT_FALSE(answer->has_value());
  cluster_.Lead(2);
  cluster_.world().RunFor(milliseconds(100));
  ASSERT_TRUE(answer->has_value());
  EXPECT_EQ((*answer)->error().code, ErrorCode::kNotLeaderOrFollower);
}

TEST_F(AcksOne, WaitsOnceForAFollowerThatFallsBehind) {
  EXPECT_LT(TimeOfAppend(), milliseconds(20));
  for (int stalls = 0; stalls < 2; ++stalls) {
    cluster_.process(2).Pause();
    const Duration first = TimeOfAppend();
    EXPECT_GE(first, milliseconds(50));
    EXPECT_LT(first, milliseconds(70));
    EXPECT_LT(TimeOfAppend(), milliseconds(20));
    cluster_.process(2).Resume();
    cluster_.world().RunFor(milliseconds(100));
  }
}

TEST_F(AcksOne, CountsTheWaitFromTheFirstFollowersResponse) {
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(60));
  cluster_.process(2).Resume();
  cluster_.world().RunFor(milliseconds(30));
  EXPECT_FALSE(answer->has_value());
  cluster_.process(3).Resume();
  cluster_.world().RunFor(milliseconds(10));
  EXPECT_TRUE(answer->has_value());
}

TEST_F(AcksOne, IsNotAcknowledgedIfOnlyOneFollowerRespondedBeforeTheLeaderWasCutOff) {
  cluster_.process(3).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(30));
  cluster_.process(2).Pause();
  cluster_.world().RunFor(milliseconds(1000));
  EXPECT_FALSE(answer->has_value());
}

TEST(FollowerSpread, AFollowerIsAwaitedAgainAsSoonAsItIsCloseBehind) {
  FollowerSpread spread;
  const auto is_awaited = [&](int ms, int slowest) {
    const Instant now = Instant() + milliseconds(ms);
    return now < spread.Observe({Offset(slowest), Offset(ms)}, milliseconds(50), now);
  };
  for (int ms = 1; ms <= 50; ++ms) EXPECT_TRUE(is_awaited(ms, 0));
  for (int ms = 51; ms <= 200; ++ms) EXPECT_FALSE(is_awaited(ms, 0));
  for (int ms = 201; ms <= 400; ++ms) EXPECT_TRUE(is_awaited(ms, ms - 30));
}

TEST_F(AcksOne, GoesOnWhenTheLeaderIsAloneInSync) {
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  TimeOfAppend();
  EXPECT_EQ(cluster_.record().isr.size(), 1U);
  EXPECT_LT(TimeOfAppend(), milliseconds(20));
}

TEST_F(AcksOne, AFollowerJoinsOnlyWithAllThatWasAcknowledged) {
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  TimeOfAppend();
  ASSERT_EQ(cluster_.record().isr.size(), 1U);
  // The high watermark stands still below the minimum, and the backlog takes many round trips.
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(cluster_.Appended(1, std::string(100'000, 'x'), 1));
  cluster_.process(2).disk().speed().bytes_per_second = 10'000'000;
  cluster_.process(2).Resume();
  Offset acknowledged = cluster_.node(1).partition.log()->end();
  for (int i = 0; i < 2000 && cluster_.record().isr.size() == 1; ++i) {
    acknowledged = cluster_.node(1).partition.log()->end();
    EXPECT_LT(TimeOfAppend(), milliseconds(1100));
  }
  ASSERT_EQ(cluster_.record().isr.size(), 2U);
  EXPECT_GE(cluster_.node(2).partition.log()->end(), acknowledged);
}

TEST_F(AcksOne, IsNotAcknowledgedOnceAFollowerHasLeftToLead) {
  // Only node 2 hears of its election, and the controller no longer listens to node 1.
  cluster_.SetGranting(false);
  PartitionState elected = cluster_.state();
  elected.assignment.leader = NodeId(2);
  ++elected.assignment.leader_epoch;
  ++elected.assignment.partition_epoch;
  cluster_.node(2).host.strand.Post([&] { cluster_.node(2).partition.Apply(elected); });
  cluster_.world().RunFor(milliseconds(10));
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(3000));
  EXPECT_FALSE(answer->has_value());
}

TEST_F(AcksOne, DoesNotWaitForAFollowerThatHasShutDown) {
  cluster_.SetGranting(false);
  cluster_.node(2).host.strand.Post([&] { cluster_.node(2).partition.Close([](const auto&) {}); });
  cluster_.world().RunFor(milliseconds(10));
  EXPECT_LT(TimeOfAppend(), milliseconds(70));
}

TEST_F(AcksOne, WaitsForAFollowerThatTheControllerMayHaveAdmitted) {
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  TimeOfAppend();
  cluster_.SetGranting(false);
  cluster_.process(2).Resume();
  cluster_.world().RunFor(milliseconds(2000));
  cluster_.process(2).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(3000));
  EXPECT_FALSE(answer->has_value());
}

TEST_F(AcksOne, WaitsForMarkedFollowersIfThereAreNoOthers) {
  cluster_.Change([](PartitionState& state) {
    for (const int node : {2, 3}) state.assignment.replicas.at(NodeId(node)).is_degraded = true;
  });
  cluster_.world().RunFor(milliseconds(100));
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(1000));
  EXPECT_FALSE(answer->has_value());
}

TEST_F(AcksOne, WaitsForAMarkedFollowerBesideAnUnmarkedOne) {
  cluster_.Change([](PartitionState& state) {
    state.follower_wait = std::chrono::minutes(1);
    state.assignment.replicas.at(NodeId(2)).is_degraded = true;
  });
  cluster_.world().RunFor(milliseconds(100));
  cluster_.process(2).Pause();
  const auto answer = cluster_.Append(1, "next", 1);
  cluster_.world().RunFor(milliseconds(500));
  EXPECT_FALSE(answer->has_value());
}

TEST_F(AcksOne, DoesNotWaitForTheFollowersSyncs) {
  for (const int node : {2, 3}) {
    auto& speed = cluster_.process(node).disk().speed();
    speed.sync_min = speed.sync_max = milliseconds(400);
  }
  for (int i = 0; i < 10; ++i) {
    EXPECT_LT(TimeOfAppend(), milliseconds(50));
    cluster_.world().RunFor(milliseconds(100 * i * i));
  }
}

TEST_F(AcksOne, WaitsForNoFollowerWhereThatIsTurnedOff) {
  SetWait(Duration());
  cluster_.process(2).Pause();
  cluster_.process(3).Pause();
  EXPECT_LT(TimeOfAppend(), milliseconds(20));
}

}  // namespace
}  // namespace weir::partition
