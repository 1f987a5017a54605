// SPDX-License-Identifier: Apache-2.0
// Nodes that have a session and cannot do their work. Writes must resume while the fault lasts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "tests/checker/history.h"
#include "tests/cluster/cluster_fixture.h"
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
  EXPECT_GT(time_to_recover(), seconds(20));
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

INSTANTIATE_TEST_SUITE_P(Seeds, HalfFailed,
                         testing::Combine(testing::Values(1, 2), testing::Bool()));

}  // namespace
}  // namespace weir::cluster
