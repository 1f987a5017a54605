// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/followers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::replica {
namespace {

using testing::ElementsAre;

constexpr NodeId kSelf{1};
constexpr NodeId kTwo{2};
constexpr NodeId kThree{3};

// Of a leader with 10 records; 2 is in sync, 3 is not yet.
class FollowersOf1 : public testing::Test {
 protected:
  FollowersOf1() {
    for (NodeId node : {kSelf, kTwo, kThree}) {
      state.assignment.replicas[node] = {NodeEpoch(node.value() * 10), true};
    }
    state.assignment.isr = {kSelf, kTwo};
    followers.Apply(state);
  }
  void Follows(NodeId node, int64_t start, int64_t end) {
    followers.Follows(state, {.node = node,
                              .node_epoch = NodeEpoch(node.value() * 10),
                              .offset = Offset(end),
                              .flushed = Offset(end),
                              .start = Offset(start)});
  }

  ReplicaState state{.self = kSelf,
                     .positions = {Offset(0), Offset(10), Offset(10), Offset(10), LeaderEpoch(5)}};
  Followers followers;
};

TEST_F(FollowersOf1, HoldARangeOnlyWhileTheyFollow) {
  Follows(kTwo, 0, 10);
  Follows(kThree, 4, 8);
  EXPECT_THAT(followers.HoldersOf(Offset(4), Offset(8)), ElementsAre(kTwo, kThree));
  EXPECT_THAT(followers.HoldersOf(Offset(3), Offset(8)), ElementsAre(kTwo));
  EXPECT_THAT(followers.HoldersOf(Offset(4), Offset(9)), ElementsAre(kTwo));
  EXPECT_TRUE(followers.Gone(state, kTwo, {}));
  EXPECT_THAT(followers.HoldersOf(Offset(4), Offset(8)), ElementsAre(kThree));
}

TEST_F(FollowersOf1, OnlyWhoIsInSyncHoldsTheLowWatermark) {
  Follows(kTwo, 4, 10);
  Follows(kThree, 2, 10);
  EXPECT_EQ(followers.LowWatermark(state.assignment.isr, Offset(6)), Offset(4));
  EXPECT_TRUE(followers.StartsAt(kTwo, Offset(7)));
  EXPECT_EQ(followers.LowWatermark(state.assignment.isr, Offset(6)), Offset(6));
}

TEST_F(FollowersOf1, WhoDoesNotFollowIsNotHeard) {
  EXPECT_FALSE(followers.Acked(state, kTwo, Offset(10), Offset(10)));
  EXPECT_FALSE(followers.StartsAt(kTwo, Offset(7)));
  EXPECT_FALSE(followers.IsCleanTo(kTwo, Offset(7)));
  EXPECT_EQ(followers.HeldBy(state, state.assignment.isr, Offset(10)), Offset(0));
  EXPECT_FALSE(followers.Gone(state, NodeId(4), {}));
}

TEST_F(FollowersOf1, WhoIsNewMustHaveAllThatIsCommitted) {
  Follows(kTwo, 0, 6);
  Follows(kThree, 0, 10);
  EXPECT_THAT(followers.InSync(state, Offset(10)), ElementsAre(kSelf, kTwo, kThree));
  EXPECT_THAT(followers.InSync(state, Offset(11)), ElementsAre(kSelf, kTwo));
  for (const Offset committed : {Offset(10), Offset(11)}) {
    for (const std::set<NodeId>& isr :
         {std::set{kSelf}, {kSelf, kTwo}, {kSelf, kThree}, {kSelf, kTwo, kThree}}) {
      state.assignment.isr = isr;
      EXPECT_EQ(followers.AgreeWithIsr(state, committed),
                followers.InSync(state, committed) == isr);
    }
  }
}

}  // namespace
}  // namespace weir::replica
