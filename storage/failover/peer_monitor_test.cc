// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/peer_monitor.h"
#include "proto/node/replication.pb.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "storage/failover/watch_service.h"
#include "tests/sim/world.h"

namespace weir::failover {
namespace {

using metadata::NodeState;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr NodeId kPeer(2);
constexpr NodeEpoch kPeerEpoch(7);
// More than a simulated round trip, and much less than any timeout.
constexpr Duration kRoundTrip = milliseconds(2);

// The monitor runs on node 1, and watches node 2.
class PeerMonitorTest : public testing::Test {
 protected:
  void StartPeer(host::Methods methods = WatchMethods(kPeer)) {
    ASSERT_TRUE(peer_.host().network.Listen("node-2:9293", std::move(methods)));
    SetPeer(NodeState::kActive);
    world_.RunFor(milliseconds(100));
  }
  void SetPeer(NodeState state, NodeEpoch epoch = kPeerEpoch) {
    const metadata::Image before = image_;
    image_.nodes.Set(
        kPeer,
        {.id = kPeer, .epoch = epoch, .listeners = {{"internal", "node-2", 9293}}, .state = state});
    monitor_.Publish(before, image_);
  }
  void Await(NodeId leader = kPeer) {
    recently_crashed_.reset();
    monitor_.AwaitLeaders({leader},
                          [this](std::set<NodeId> nodes) { recently_crashed_ = std::move(nodes); });
  }
  bool IsReleasedWithin(Duration time) {
    world_.RunFor(time);
    return recently_crashed_.has_value();
  }
  bool IsReleasedAtOnce(NodeId leader = kPeer) {
    Await(leader);
    return recently_crashed_.has_value();
  }
  node::v1::Heartbeat Heartbeat() const {
    node::v1::Heartbeat heartbeat;
    monitor_.AddTo(heartbeat);
    return heartbeat;
  }

  sim::World world_{1};
  sim::Process& peer_ = world_.AddProcess("node-2");
  metadata::Image image_;
  int heartbeats_ = 0;
  std::optional<std::set<NodeId>> recently_crashed_;
  PeerMonitor monitor_{world_.AddProcess("node-1").host(), NodeId(1), [this] { ++heartbeats_; }};
};

TEST_F(PeerMonitorTest, WaitsOneRoundTripForAHealthyLeaderAndLimitsItsPings) {
  StartPeer();
  EXPECT_FALSE(IsReleasedAtOnce());
  EXPECT_TRUE(IsReleasedWithin(kRoundTrip));
  EXPECT_TRUE(IsReleasedAtOnce());
  world_.RunFor(PeerWatch::kPingIntervalMin);
  EXPECT_FALSE(IsReleasedAtOnce());
}

TEST_F(PeerMonitorTest, HoldsUntilACrashedLeaderIsFenced) {
  StartPeer();
  peer_.Kill();
  world_.RunFor(kRoundTrip);
  EXPECT_TRUE(IsReleasedAtOnce(NodeId(3))) << "other leaders are not held";
  Await();
  EXPECT_FALSE(IsReleasedWithin(milliseconds(500)));
  SetPeer(NodeState::kFenced);
  EXPECT_EQ(recently_crashed_, std::set{kPeer});

  world_.RunFor(PeerMonitor::kRecentCrashWindow);
  Await();
  EXPECT_EQ(recently_crashed_, std::set<NodeId>());
}

TEST_F(PeerMonitorTest, HoldsARequestThatArrivesBeforeTheStreamBreaks) {
  StartPeer();
  world_.network().SetDelay("node-2", "node-1", milliseconds(10), milliseconds(10));
  peer_.Kill();
  Await();
  EXPECT_FALSE(IsReleasedWithin(milliseconds(500)));
}

TEST_F(PeerMonitorTest, ReportsACrashOnceAndRepeatsItForALimitedTime) {
  StartPeer();
  peer_.Kill();
  world_.RunFor(seconds(2));
  EXPECT_EQ(heartbeats_, 1);
  const node::v1::Heartbeat heartbeat = Heartbeat();
  ASSERT_EQ(heartbeat.crashed_nodes_size(), 1);
  EXPECT_EQ(heartbeat.crashed_nodes(0).node_id(), kPeer.value());
  EXPECT_EQ(heartbeat.crashed_nodes(0).node_epoch(), kPeerEpoch.value());
  world_.RunFor(PeerWatch::kCrashReportMax);
  EXPECT_EQ(Heartbeat().crashed_nodes_size(), 0);
}

TEST_F(PeerMonitorTest, ReleasesWhenABrokenStreamIsReplaced) {
  StartPeer();
  world_.network().speed().detection_max = milliseconds(1);
  world_.network().BreakStreams("node-1", "node-2");
  world_.RunFor(kRoundTrip);
  EXPECT_FALSE(IsReleasedAtOnce());
  EXPECT_TRUE(IsReleasedWithin(milliseconds(20)));
  EXPECT_EQ(heartbeats_, 0);
}

TEST_F(PeerMonitorTest, SuspectsAnUnreachablePeerOnceAndReportsNoCrash) {
  StartPeer();
  world_.network().Cut("node-1", "node-2", sim::CutKind::kBreaks);
  world_.RunFor(world_.network().speed().detection_max);
  EXPECT_FALSE(IsReleasedAtOnce());
  EXPECT_TRUE(IsReleasedWithin(PeerWatch::kSuspicionMax));
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(IsReleasedAtOnce()) << i;
    world_.RunFor(milliseconds(50));
    ASSERT_TRUE(Heartbeat().crashed_nodes().empty());
  }
  EXPECT_EQ(heartbeats_, 1);
  EXPECT_EQ(Heartbeat().disconnected_nodes_size(), 1);
  world_.network().HealAll();
  world_.RunFor(seconds(3));
  EXPECT_EQ(Heartbeat().disconnected_nodes_size(), 0);
}

TEST_F(PeerMonitorTest, WaitsForASilentPeerOnceAndDoesNotCallItCrashed) {
  StartPeer();
  world_.network().Cut("node-1", "node-2", sim::CutKind::kStalls);
  EXPECT_FALSE(IsReleasedAtOnce());
  EXPECT_TRUE(IsReleasedWithin(PeerWatch::kPingTimeout + kRoundTrip));
  world_.RunFor(seconds(1));
  EXPECT_TRUE(IsReleasedAtOnce());
  SetPeer(NodeState::kFenced);
  Await();
  EXPECT_EQ(recently_crashed_, std::set<NodeId>());
}

TEST_F(PeerMonitorTest, DoesNotListANodeThatStoppedGracefully) {
  StartPeer();
  SetPeer(NodeState::kStopping);
  peer_.Kill();
  world_.RunFor(milliseconds(100));
  SetPeer(NodeState::kFenced);
  Await();
  EXPECT_EQ(recently_crashed_, std::set<NodeId>());
}

// Its advertised address may be wrong.
TEST_F(PeerMonitorTest, IgnoresAPeerThatAlwaysRefused) {
  SetPeer(NodeState::kActive);
  world_.RunFor(milliseconds(100));
  EXPECT_TRUE(IsReleasedAtOnce());
  EXPECT_EQ(heartbeats_, 0);
}

TEST_F(PeerMonitorTest, IgnoresAnotherNodeAtThePeersAddress) {
  StartPeer(WatchMethods(NodeId(3)));
  peer_.Kill();
  world_.RunFor(milliseconds(500));
  EXPECT_TRUE(IsReleasedAtOnce());
  EXPECT_EQ(heartbeats_, 0);
}

}  // namespace
}  // namespace weir::failover
