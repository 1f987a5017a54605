// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/remote_end.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <utility>

#include "storage/replica/replica.h"

namespace weir::replica {
namespace {

constexpr RemoteEnd kRemote{Offset(100), LeaderEpoch(3)};

LeaderEpochs History(std::initializer_list<std::pair<int32_t, int64_t>> runs) {
  LeaderEpochs epochs;
  for (const auto& [epoch, start] : runs) epochs.Assign(LeaderEpoch(epoch), Offset(start));
  return epochs;
}

TEST(RemoteEnd, IsLackedByAShorterLogOrOneWithAnotherEpochThere) {
  EXPECT_TRUE(LacksRemoteEnd(kRemote, Offset(99), History({{3, 0}})));
  EXPECT_TRUE(LacksRemoteEnd(kRemote, Offset(120), History({{2, 0}, {3, 100}})));
  EXPECT_FALSE(LacksRemoteEnd(kRemote, Offset(100), History({{2, 0}, {3, 99}})));
  EXPECT_FALSE(LacksRemoteEnd(kRemote, Offset(120), History({{5, 100}})));
  EXPECT_FALSE(LacksRemoteEnd({Offset(100)}, Offset(120), History({{2, 0}})));
}

// Node 1 leads in epoch 6, and has [start, 150). Node 2 is in sync, and node 3 is not.
class LeaderWithRemoteLog {
 public:
  LeaderWithRemoteLog(int64_t start, LeaderEpochs epochs)
      : epochs_(std::move(epochs)),
        replica_(NodeId(1), {},
                 {Offset(start), Offset(150), Offset(150), Offset(150), LeaderEpoch(5)}, {}) {
    Commit(kRemote);
  }

  void Commit(std::optional<RemoteEnd> remote) {
    const Member member{NodeEpoch(1), true};
    replica_.Apply({.leader = NodeId(1),
                    .leader_epoch = LeaderEpoch(6),
                    .partition_epoch = PartitionEpoch(1),
                    .replicas = {{NodeId(1), member}, {NodeId(2), member}, {NodeId(3), member}},
                    .isr = {NodeId(1), NodeId(2)},
                    .min_isr = 3,
                    .remote = remote},
                   {});
  }
  FollowAnswer Follow(int32_t node, int64_t start, int64_t end, int32_t last_epoch) {
    return replica_.FollowerFollows({.node = NodeId(node),
                                     .node_epoch = NodeEpoch(1),
                                     .leader_epoch = LeaderEpoch(6),
                                     .offset = Offset(end),
                                     .last_epoch = LeaderEpoch(last_epoch),
                                     .flushed = Offset(end),
                                     .start = Offset(start)},
                                    epochs_, {});
  }
  Offset high_watermark() const { return replica_.high_watermark(); }

 private:
  LeaderEpochs epochs_;
  Replica replica_;
};

constexpr FollowAnswer kRestart = Refused{ErrorCode::kOffsetMovedToTieredStorage};
constexpr FollowAnswer kAccepted = Accepted{};

TEST(RemoteEnd, IsCommittedEvenBelowTheMinimumIsr) {
  EXPECT_EQ(LeaderWithRemoteLog(0, History({{3, 0}, {5, 110}})).high_watermark(), kRemote.end);
}

TEST(RemoteEnd, IsWhereAFollowerRestartsUnlessItLacksLittle) {
  LeaderWithRemoteLog leader(0, History({{3, 0}, {5, 110}}));
  EXPECT_EQ(leader.Follow(3, 0, 0, -1), kRestart);
  EXPECT_EQ(leader.Follow(3, 0, 50, 3), kRestart);
  EXPECT_EQ(leader.Follow(3, 0, 95, 2), kRestart);
  EXPECT_EQ(leader.Follow(3, 0, 95, 3), kAccepted);
  EXPECT_EQ(leader.Follow(3, 0, 120, 3), FollowAnswer(Diverging{LeaderEpoch(3), Offset(110)}));
}

TEST(RemoteEnd, MayMoveOnWhileAFollowerRestarts) {
  LeaderWithRemoteLog leader(0, History({{3, 0}, {5, 110}}));
  EXPECT_EQ(leader.Follow(3, 0, 0, -1), kRestart);
  leader.Commit(RemoteEnd{Offset(140), LeaderEpoch(5)});
  EXPECT_EQ(leader.Follow(3, 100, 100, -1), kAccepted);
}

TEST(RemoteEnd, StandsInForTheEpochsThatTheLeaderLacks) {
  LeaderWithRemoteLog leader(100, History({{5, 100}}));
  EXPECT_EQ(leader.Follow(3, 0, 100, 3), kAccepted);
  EXPECT_EQ(leader.Follow(3, 0, 99, 3), kRestart);
  EXPECT_EQ(leader.Follow(3, 0, 100, 2), kRestart);
  EXPECT_EQ(leader.Follow(3, 0, 120, 2), kRestart);
  EXPECT_EQ(leader.Follow(3, 100, 100, -1), kAccepted);
}

TEST(Leading, NeverTruncatesAnInSyncFollowerBelowItsOwnStart) {
  LeaderWithRemoteLog leader(100, History({{5, 100}}));
  const FollowAnswer keeps_front = Diverging{LeaderEpoch(3), Offset(100)};
  EXPECT_EQ(leader.Follow(2, 0, 120, 3), keeps_front);
  leader.Commit(std::nullopt);
  EXPECT_EQ(leader.Follow(2, 0, 120, 3), keeps_front);
  EXPECT_EQ(leader.Follow(3, 0, 120, 3), FollowAnswer(Diverging{kNoLeaderEpoch, Offset(100)}));
}

}  // namespace
}  // namespace weir::replica
