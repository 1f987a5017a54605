// SPDX-License-Identifier: Apache-2.0
// Nodes that have a session and cannot do their work. Writes must resume while the fault lasts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "tests/checker/history.h"
#include "tests/cluster/cluster_fixture.h"
#include "tests/workload/load.h"
#include "tests/workload/producing.h"

namespace weir::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::Contains;

// The seed, and whether the producer speaks Kafka's protocol.
class HalfFailed : public ClusterTest,
                   public testing::WithParamInterface<std::tuple<uint64_t, bool>> {
 protected:
  HalfFailed() : ClusterTest(std::get<0>(GetParam()), {.threads = 2}) {}

  void Begin(const std::string& min_insync = "2") {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 3, 3, {{"min.insync.replicas", min_insync}}));
    producing_ = std::make_unique<workload::Producing>(
        cluster_, cluster_.routing(),
        workload::ProducingShape{
            .topic = "orders", .rate = 50, .speaks_kafka = std::get<1>(GetParam())},
        history_);
    producing_->Begin();
    Wait(seconds(2));
    sick_ = RecordOf("orders").leader;
  }

  void Wait(Duration duration) { cluster_.world().RunFor(duration); }
  sim::SimDisk& DiskOf(const std::string& node) { return cluster_.world().process(node).disk(); }
  void SetSyncTime(const std::string& node, Duration time) {
    DiskOf(node).speed().sync_min = time;
    DiskOf(node).speed().sync_max = 2 * time;
  }
  void CutOff(sim::CutKind kind) {
    for (const std::string& other : cluster_.node_names()) {
      if (other != NameOf(sick_)) cluster_.world().network().CutOneWay(other, NameOf(sick_), kind);
    }
  }

  // Each is "REASON SUBJECT".
  std::vector<std::string> Findings() {
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    std::vector<std::string> found;
    for (const auto& each : health.findings())
      found.push_back(each.reason() + " " + each.subject());
    return found;
  }

  void ExpectHandOver(const std::string& reason, const std::function<void()>& heal) {
    ASSERT_TRUE(
        cluster_.world().RunUntil([&] { return RecordOf("orders").leader != sick_; }, seconds(5)));
    const LeaderEpoch epoch = RecordOf("orders").leader_epoch;
    Wait(seconds(40));
    EXPECT_EQ(RecordOf("orders").leader_epoch, epoch);
    EXPECT_FALSE(RecordOf("orders").IsInSync(sick_));
    EXPECT_THAT(Findings(), Contains(reason + " nodes/" + std::to_string(sick_.value())));
    EXPECT_THAT(Findings(), Contains(testing::StartsWith(reason)).Times(1));
    producing_->End();
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(1)));
    EXPECT_EQ(producing_->failed(), 0U) << producing_->failure();
    EXPECT_LT(producing_->longest_pause(), seconds(5));

    const Values during = Consume("orders");
    heal();
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return RecordOf("orders").leader == sick_; },
                                          seconds(120)));
    EXPECT_THAT(Consume("orders"), testing::UnorderedElementsAreArray(during));
  }

  checker::History history_;
  std::unique_ptr<workload::Producing> producing_;
  NodeId sick_;
};

TEST_P(HalfFailed, AnIsolatedFollowerGivesItsMarkUpToAHungLeader) {
  Begin();
  const NodeId leader = sick_;
  sick_ = RecordOf("orders").replicas.back().node;
  CutOff(sim::CutKind::kBreaks);
  ASSERT_TRUE(
      cluster_.world().RunUntil([&] { return !RecordOf("orders").IsInSync(sick_); }, seconds(5)));
  Wait(seconds(5));
  SetSyncTime(NameOf(leader), seconds(100));
  EXPECT_TRUE(
      cluster_.world().RunUntil([&] { return RecordOf("orders").leader != leader; }, seconds(5)));
}

TEST_P(HalfFailed, HealthCountsWhatALeaderThatIsMarkedLateStillLeads) {
  Begin();
  Configure("cluster", {{"weir.self.healing.after.ms", "15000"}});
  CutOff(sim::CutKind::kStalls);
  Wait(seconds(20));
  ASSERT_EQ(RecordOf("orders").leader, sick_);
  const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                         admin::v1::GetHealthRequest());
  EXPECT_THAT(health.DebugString(), testing::HasSubstr("but it still leads 1 partition in which"));
}

TEST_P(HalfFailed, ALeaderWhoseDiskHangsHandsOver) {
  Begin();
  DiskOf(NameOf(sick_)).Stall();
  ExpectHandOver("disk_slow", [&] { DiskOf(NameOf(sick_)).Unstall(); });
}

TEST_P(HalfFailed, ALeaderWhoseDiskIsFarSlowerHandsOver) {
  Begin();
  SetSyncTime(NameOf(sick_), milliseconds(200));
  ExpectHandOver("disk_slow", [&] { SetSyncTime(NameOf(sick_), milliseconds(1)); });
}

TEST_P(HalfFailed, ALeaderThatItsFollowersCannotReachHandsOver) {
  Begin();
  CutOff(std::get<0>(GetParam()) % 2 == 0 ? sim::CutKind::kStalls : sim::CutKind::kBreaks);
  ExpectHandOver("node_isolated", [&] { cluster_.world().network().HealAll(); });
}

TEST_P(HalfFailed, NothingMovesAfterAnOutageThatIsShorterThanTheSetting) {
  Begin();
  Configure("cluster", {{"weir.self.healing.after.ms", "4000"}});
  const LeaderEpoch epoch = RecordOf("orders").leader_epoch;
  CutOff(sim::CutKind::kBreaks);
  Wait(milliseconds(2900));
  cluster_.world().network().HealAll();
  Wait(seconds(5));
  EXPECT_EQ(RecordOf("orders").leader_epoch, epoch);
}

TEST_P(HalfFailed, NothingMovesIfAllDisksAreEquallySlow) {
  Begin();
  const metadata::Image before = cluster_.metadata();
  for (const std::string& node : cluster_.node_names()) SetSyncTime(node, milliseconds(300));
  Wait(seconds(30));
  EXPECT_TRUE(cluster_.metadata().partitions == before.partitions);
}

TEST_P(HalfFailed, ASlowReplicaStaysInSyncWhereTheMinimumNeedsIt) {
  Begin("3");
  SetSyncTime(NameOf(sick_), milliseconds(200));
  Wait(seconds(10));
  EXPECT_NE(RecordOf("orders").leader, sick_);
  EXPECT_TRUE(RecordOf("orders").IsInSync(sick_));
}

TEST_P(HalfFailed, ARelapseDoublesTheProbation) {
  Begin();
  const auto time_to_recover = [&] {
    SetSyncTime(NameOf(sick_), milliseconds(200));
    Wait(seconds(6));
    SetSyncTime(NameOf(sick_), milliseconds(1));
    const Instant healed = cluster_.world().now();
    cluster_.world().RunUntil([&] { return RecordOf("orders").IsInSync(sick_); }, seconds(60));
    return cluster_.world().now() - healed;
  };
  EXPECT_LT(time_to_recover(), seconds(15));
  // The 20 s count from the last report of the fault, which can precede the repair.
  EXPECT_GT(time_to_recover(), seconds(19));
}

TEST_P(HalfFailed, NoNodeIsFencedWhenTheControllerIsCutOffForAMoment) {
  Begin();
  const metadata::Image before = cluster_.metadata();
  const std::string controller = cluster_.Resolve("active controller").value_or("");
  for (const std::string& node : cluster_.node_names())
    cluster_.world().network().Cut(controller, node, sim::CutKind::kBreaks);
  Wait(milliseconds(300));
  cluster_.world().network().HealAll();
  Wait(seconds(5));
  EXPECT_TRUE(cluster_.metadata().partitions == before.partitions);
}

TEST_P(HalfFailed, NoNodeIsFencedWhenSomeSessionsBreakForAMoment) {
  Begin();
  const metadata::Image before = cluster_.metadata();
  const std::string controller = cluster_.Resolve("active controller").value_or("");
  for (const Values& nodes : {Values{"node-1"}, Values{"node-2", "node-3"}}) {
    for (const std::string& node : nodes)
      cluster_.world().network().Cut(controller, node, sim::CutKind::kBreaks);
    Wait(milliseconds(300));
    cluster_.world().network().HealAll();
    Wait(seconds(5));
    EXPECT_TRUE(cluster_.metadata().partitions == before.partitions) << nodes.size();
  }
}

TEST_P(HalfFailed, ASlowReplicaTakesThePlaceOfOneThatHangs) {
  Begin();
  Configure("cluster",
            {{"weir.self.healing.max.nodes.percent", std::get<1>(GetParam()) ? "49" : "100"}});
  const NodeId slow(sick_.value() % 3 + 1);
  SetSyncTime(NameOf(slow), milliseconds(110));
  ASSERT_TRUE(
      cluster_.world().RunUntil([&] { return !RecordOf("orders").IsInSync(slow); }, seconds(5)));
  Wait(seconds(1));
  DiskOf(NameOf(sick_)).Stall();
  Wait(seconds(20));
  EXPECT_FALSE(RecordOf("orders").IsInSync(sick_));
  EXPECT_TRUE(RecordOf("orders").IsInSync(slow));
  EXPECT_EQ(producing_->failed(), 0U) << producing_->failure();
  EXPECT_LT(producing_->longest_pause(), seconds(5));
}

TEST_P(HalfFailed, ADiskThatIsSlowUnderHeavyLoadHandsOver) {
  Begin();
  const workload::Flooding flood(cluster_, "orders", 2 << 20, -1);
  SetSyncTime(NameOf(sick_), milliseconds(200));
  EXPECT_TRUE(
      cluster_.world().RunUntil([&] { return RecordOf("orders").leader != sick_; }, seconds(5)));
}

TEST_P(HalfFailed, AReplayYieldsTheDiskToProducers) {
  Begin();
  ASSERT_TRUE(cluster_.CreateTopic("old", 6, 3, {}));
  {
    const workload::Flooding flood(cluster_, "old", 8 << 20, -1);
    Wait(milliseconds(500));
  }
  for (const std::string& node : cluster_.node_names())
    DiskOf(node).speed().bytes_per_second = 10'000'000;
  std::deque<workload::Rereading> replays;
  for (int i = 0; i < 4; ++i) replays.emplace_back(cluster_, "old");
  Wait(seconds(1));
  for (int i = 0; i < 20; ++i) {
    const Instant began = cluster_.world().now();
    Send("orders", {"record"});
    EXPECT_LT(cluster_.world().now() - began, milliseconds(40));
  }
  for (const workload::Rereading& replay : replays) EXPECT_GT(replay.records(), 0U);
}

TEST_P(HalfFailed, NothingMovesWhereSelfHealingIsOffAndHealthSaysWhy) {
  Begin();
  Configure("cluster", {{"weir.self.healing.enable", "false"}});
  DiskOf(NameOf(sick_)).Stall();
  Wait(seconds(8));
  EXPECT_EQ(RecordOf("orders").leader, sick_);
  const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                         admin::v1::GetHealthRequest());
  ASSERT_FALSE(health.findings().empty());
  EXPECT_THAT(health.findings(0).message(),
              testing::ContainsRegex("no progress .* for [0-9]{4} ms.*weir.self.healing.enable"));
}

TEST_P(HalfFailed, LeadershipStaysAwayWhereItsReturnIsTurnedOff) {
  Begin();
  producing_->End();
  Configure("cluster", {{"auto.leader.rebalance.enable", "false"}});
  cluster_.Kill(NameOf(sick_));
  Wait(seconds(1));
  cluster_.Restart(NameOf(sick_));
  Wait(seconds(70));
  EXPECT_NE(RecordOf("orders").leader, sick_);
  Configure("cluster", {{"auto.leader.rebalance.enable", "true"}});
  Wait(seconds(61));
  EXPECT_EQ(RecordOf("orders").leader, sick_);
}

TEST_P(HalfFailed, LeadershipStaysAwayFromANodeThatLagsInMetadata) {
  Begin();
  producing_->End();
  cluster_.Kill(NameOf(sick_));
  Wait(seconds(1));
  cluster_.Restart(NameOf(sick_));
  Wait(seconds(50));
  // A sudden delay would end the node's session.
  for (int step = 1; step <= 100; ++step) {
    const Duration delay = milliseconds(100) * std::min(step, 16);
    for (const std::string& controller : cluster_.controller_names()) {
      cluster_.world().network().SetDelay(controller, NameOf(sick_), delay, delay);
    }
    // Configure would wait until the node has caught up.
    auto request = Named<admin::v1::UpdateConfigsRequest>("configs/topics/orders");
    request.add_set()->set_key("segment.ms");
    request.mutable_set(0)->set_value(std::to_string(1'000'000 + step));
    cluster_.admin().Call<admin::v1::UpdateConfigsResponse>("Configs/UpdateConfigs", request,
                                                            [](const auto&) {});
    Wait(milliseconds(200));
    ASSERT_TRUE(RecordOf("orders").IsInSync(sick_));
    ASSERT_NE(RecordOf("orders").leader, sick_);
  }
  Wait(seconds(61));
  EXPECT_EQ(RecordOf("orders").leader, sick_);
}

INSTANTIATE_TEST_SUITE_P(Seeds, HalfFailed,
                         testing::Combine(testing::Values(1, 2), testing::Bool()));

}  // namespace
}  // namespace weir::cluster
