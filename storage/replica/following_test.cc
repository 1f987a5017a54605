// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/following.h"

#include <gtest/gtest.h>

namespace weir::replica {
namespace {

constexpr NodeId kSelf{1};
constexpr NodeId kLeader{2};

// With the records [5, 10), on an open stream.
class FollowingFrom10 : public testing::Test {
 protected:
  ReplicaState state{
      .self = kSelf,
      .assignment = {.leader = kLeader,
                     .leader_epoch = LeaderEpoch(5),
                     .replicas = {{kSelf, {NodeEpoch(10), true}}, {kLeader, {NodeEpoch(20), true}}},
                     .isr = {kLeader}},
      .positions = {Offset(5), Offset(10), Offset(10), Offset(10), LeaderEpoch(4)}};
  Following following{state, true};
};

TEST_F(FollowingFrom10, CutsOnThoughTheStreamEnds) {
  following.LeaderDiverges(state, {LeaderEpoch(4), Offset(7)}, LeaderEpochs());
  ASSERT_TRUE(following.is_cutting());
  following.StreamEnded();
  following.StreamOpened(state);
  EXPECT_TRUE(following.is_cutting());
  EXPECT_FALSE(following.Hears(state.last_request_id));
}

TEST_F(FollowingFrom10, BeginsAnewWhereTheLogsPartBeforeItsStart) {
  state.effects.clear();
  following.LeaderDiverges(state, {kNoLeaderEpoch, Offset(3)}, LeaderEpochs());
  ASSERT_EQ(state.effects.size(), 1u);
  EXPECT_EQ(std::get<RestartAt>(state.effects[0]), RestartAt{Offset(3)});
}

TEST_F(FollowingFrom10, KeepsWhatIsCommittedWhereTheLeaderHasDeletedAllItsEpochs) {
  state.high_watermark = Offset(8);
  state.effects.clear();
  LeaderEpochs own;
  own.Assign(LeaderEpoch(0), state.positions.start);
  following.LeaderDiverges(state, {kNoLeaderEpoch, Offset(9)}, own);
  ASSERT_EQ(state.effects.size(), 1u);
  EXPECT_EQ(std::get<TruncateTo>(state.effects[0]), TruncateTo{Offset(8)});
}

TEST_F(FollowingFrom10, StartsItsBackOffOverOnceItWasHeard) {
  auto wait = [&] {
    following.FollowLater(state);
    return following.NextDeadline(state) - state.now;
  };
  EXPECT_EQ(wait(), state.config.follow_backoff);
  EXPECT_EQ(wait(), state.config.follow_backoff * 2);
  following.LeaderHighWatermark(state, Offset(5));
  EXPECT_EQ(wait(), state.config.follow_backoff);
}

}  // namespace
}  // namespace weir::replica
