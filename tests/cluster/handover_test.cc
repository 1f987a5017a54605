// SPDX-License-Identifier: Apache-2.0
// A planned change of leader loses no acks=1 record, although the successor is far behind.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "storage/kafka/schema/alter_replica_log_dirs.h"
#include "tests/checker/history.h"
#include "tests/cluster/cluster_fixture.h"
#include "tests/kafka/line.h"
#include "tests/workload/producing.h"

namespace weir::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

// Node 1 leads, and node 2 is its successor.
class Handover : public ClusterTest, public testing::WithParamInterface<uint64_t> {
 protected:
  explicit Handover(int disks = 1) : ClusterTest(GetParam(), {.nodes = 4, .disks = disks}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {}));
    // Otherwise the successor would never lack an acknowledged record.
    Configure("cluster", {{"weir.acks.follower.wait.ms", "50"}});
    Reassign({1, 2, 3});
    Wait(seconds(2));
    if (leader() != 1) ElectPreferred();
    cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(300), milliseconds(300));
    producing_ = std::make_unique<workload::Producing>(
        cluster_, cluster_.routing(), workload::ProducingShape{.topic = "orders", .acks = 1},
        history_);
    producing_->Begin();
    Wait(seconds(2));
  }

  void Wait(Duration duration) { cluster_.world().RunFor(duration); }
  int leader() { return RecordOf("orders").leader.value(); }
  void Reassign(const std::vector<int>& nodes, const std::string& topic = "orders",
                int partition = 0) {
    admin::v1::ReassignPartitionsRequest request;
    auto* move = request.add_moves();
    move->set_name(Concat("topics/", topic, "/partitions/", partition));
    for (const int node : nodes) move->add_replicas(node);
    Change("Partitions/ReassignPartitions", request);
  }
  void ElectPreferred(const std::string& topic = "orders", int partition = 0) {
    admin::v1::ElectLeadersRequest request;
    request.add_names(Concat("topics/", topic, "/partitions/", partition));
    request.set_election(admin::v1::ElectLeadersRequest::ELECTION_PREFERRED);
    Change("Partitions/ElectLeaders", request);
  }
  void ExpectNothingLost(Duration pause_max = milliseconds(1500), int next_leader = 2) {
    Wait(seconds(3));
    EXPECT_EQ(leader(), next_leader);
    producing_->End();
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(1)));
    EXPECT_EQ(producing_->failed(), 0U) << producing_->failure();
    EXPECT_LT(producing_->longest_pause(), pause_max);
    Wait(seconds(1));
    const Values stored = Consume("orders");
    EXPECT_EQ(std::set(stored.begin(), stored.end()).size(), history_.sent());
  }

  checker::History history_;
  std::unique_ptr<workload::Producing> producing_;
};

TEST_P(Handover, AtAShutdown) {
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  ExpectNothingLost();
}

TEST_P(Handover, WaitsForALeaderThatOutlivedItsFollowers) {
  for (const char* follower : {"node-2", "node-3"}) {
    if (GetParam() % 2 == 0) {
      ASSERT_TRUE(cluster_.Stop({follower}));
    } else {
      cluster_.Kill(follower);
    }
  }
  Wait(seconds(5));
  cluster_.Kill("node-1");
  for (const char* follower : {"node-2", "node-3"}) cluster_.Restart(follower);
  Wait(seconds(5));
  EXPECT_EQ(leader(), -1);
  cluster_.Restart("node-1");
  ExpectNothingLost(seconds(8), 1);
}

TEST_P(Handover, WaitsForNoNodeThatWasOnlyFencedLast) {
  for (const char* node : {"node-1", "node-2", "node-4", "node-3"}) {
    cluster_.world().process(node).Pause();
    Wait(milliseconds(100));
  }
  Wait(seconds(12));
  EXPECT_EQ(leader(), -1);
  EXPECT_FALSE(RecordOf("orders").awaits_last_leader);
  for (const char* node : {"node-1", "node-2"}) cluster_.world().process(node).Resume();
  Wait(seconds(3));
  EXPECT_EQ(RecordOf("orders").isr.size(), 2U);
}

TEST_P(Handover, WaitsForNoNodeThatWasElectedWhileItWasDown) {
  std::vector<std::string> returning = {"node-1", "node-2", "node-4"};
  if (GetParam() % 2 == 0)
    std::ranges::copy(cluster_.controller_names(), std::back_inserter(returning));
  cluster_.Kill("node-3");
  for (const std::string& name : returning) cluster_.Kill(name);
  Wait(seconds(1));
  for (const std::string& name : returning) cluster_.Restart(name);
  Wait(seconds(8));
  EXPECT_THAT(leader(), testing::AnyOf(1, 2));
  // The leader has crashed, so it may need node 3's log for a comparison.
  cluster_.Restart("node-3");
  Wait(seconds(8));
  EXPECT_EQ(RecordOf("orders").isr.size(), 3U);
}

TEST_P(Handover, RemembersACleanShutdownThroughAStartWithoutAController) {
  Configure("topics/orders", {{"weir.durability", "cache"}});
  for (const char* node : {"node-2", "node-3", "node-1"}) {
    Wait(seconds(2));
    ASSERT_TRUE(cluster_.Stop({node}));
  }
  ASSERT_TRUE(cluster_.Stop(cluster_.controller_names()));
  cluster_.Restart("node-1");
  Wait(seconds(1));
  cluster_.Kill("node-1");
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  for (const char* node : {"node-1", "node-2", "node-3"}) cluster_.Restart(node);
  Wait(seconds(5));
  ExpectNothingLost(minutes(1), 1);
}

TEST_P(Handover, IsExpectedByASoleLeaderThatHasNoController) {
  for (const char* follower : {"node-2", "node-3"}) ASSERT_TRUE(cluster_.Stop({follower}));
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  Wait(seconds(10));
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  for (const char* follower : {"node-2", "node-3"}) cluster_.Restart(follower);
  Wait(seconds(5));
  ExpectNothingLost(seconds(12), 1);
  EXPECT_GT(producing_->longest_pause(), seconds(5));
}

TEST_P(Handover, RemembersACleanShutdownThroughAnUnansweredRegistration) {
  Configure("topics/orders", {{"weir.durability", "cache"}});
  for (const char* node : {"node-2", "node-3", "node-1"}) {
    Wait(seconds(2));
    ASSERT_TRUE(cluster_.Stop({node}));
  }
  for (const std::string& name : cluster_.controller_names())
    cluster_.world().network().SetDelay(name, "node-1", milliseconds(100), milliseconds(100));
  const auto epoch = [&] { return cluster_.metadata().nodes.Find(NodeId(1))->epoch; };
  const NodeEpoch before = epoch();
  cluster_.Restart("node-1");
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return epoch() != before; }, seconds(10)));
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  for (const char* node : {"node-1", "node-2", "node-3"}) cluster_.Restart(node);
  Wait(seconds(10));
  ExpectNothingLost(minutes(1), 1);
}

TEST_P(Handover, ToThePreferredLeader) {
  Reassign({2, 1, 3});
  ElectPreferred();
  ExpectNothingLost();
}

TEST_P(Handover, WhenTheLeadersReplicaIsReassigned) {
  Reassign({2, 3, 4});
  ExpectNothingLost();
}

TEST_P(Handover, JustAfterAReassignmentHasBegunANewEpoch) {
  Reassign({2, 1, 4});
  ASSERT_TRUE(
      cluster_.world().RunUntil([&] { return !RecordOf("orders").is_moving(); }, seconds(5)));
  Wait(milliseconds(100));
  ElectPreferred();
  ExpectNothingLost();
}

TEST_P(Handover, ThroughAnotherNodeThatHasEverything) {
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(900), milliseconds(900));
  Wait(seconds(2));
  Reassign({3, 2, 1});
  ElectPreferred();
  Reassign({2, 3, 1});
  ElectPreferred();
  // The high watermark waits for node 1, which needs several slow round trips to follow.
  Wait(seconds(2));
  ExpectNothingLost(seconds(3));
}

TEST_P(Handover, JustAfterASettingHasReopenedTheLogs) {
  for (const std::string& node : cluster_.node_names()) {
    auto& speed = cluster_.world().process(node).disk().speed();
    speed.sync_min = speed.sync_max = milliseconds(20);
  }
  Reassign({2, 1, 3});
  Configure("topics/orders", {{"weir.durability", "cache"}});
  ElectPreferred();
  ExpectNothingLost(seconds(3));
}

TEST_P(Handover, WhileTheSuccessorIsStillReopeningItsLog) {
  Configure("cluster", {{"weir.self.healing.enable", "false"}});
  auto& speed = cluster_.world().process("node-2").disk().speed();
  speed.sync_min = speed.sync_max = milliseconds(700);
  Reassign({2, 1, 3});
  Configure("topics/orders", {{"weir.durability", "cache"}});
  Wait(milliseconds(2500));
  ElectPreferred();
  Wait(seconds(5));
  ExpectNothingLost(seconds(8));
}

TEST_P(Handover, ThroughAnotherNodeWhileTheSuccessorReopensItsLog) {
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
  Configure("cluster", {{"weir.self.healing.enable", "false"}});
  auto& speed = cluster_.world().process("node-2").disk().speed();
  speed.sync_min = speed.sync_max = milliseconds(250);
  Reassign({3, 2, 1});
  Wait(seconds(1));
  Configure("topics/orders", {{"weir.durability", "cache"}});
  Wait(milliseconds(100 * (GetParam() - 1)));
  ElectPreferred();
  Wait(milliseconds(250));
  Reassign({2, 3, 1});
  ElectPreferred();
  Wait(seconds(8));
  ExpectNothingLost(seconds(7));
}

TEST_P(Handover, GoesOnWhileTheSuccessorCatchesUp) {
  cluster_.world().process("node-2").disk().speed().bytes_per_second = 10'000'000;
  Configure("cluster", {{"weir.self.healing.enable", "false"}});
  client::ProducerConfig config;
  config.acks = 1;
  client::Producer burst(cluster_.client_process().host(), cluster_.routing(), config,
                         [](const auto& settled) { EXPECT_TRUE(settled.answer); });
  constexpr size_t kBurst = 160;
  for (size_t i = 0; i < kBurst; ++i) {
    burst.Send("orders",
               {.value = Bytes::FromString(std::to_string(i) + std::string(500'000, '.'))});
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return burst.idle(); }, seconds(5)));
  }
  producing_->End();
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  Wait(seconds(10));
  EXPECT_EQ(leader(), 2);
  const Values stored = Consume("orders");
  EXPECT_EQ(std::set(stored.begin(), stored.end()).size(), history_.sent() + kBurst);
}

// The successor gets nothing of "orders" for longer than a handover waits for a silent follower.
class HandoverBehindBulk : public Handover {
 protected:
  using Handover::Handover;

  static constexpr int kPartitions = 28;

  void SetUp() override {
    Handover::SetUp();
    cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
    ASSERT_TRUE(cluster_.CreateTopic("bulk", kPartitions, 3, {}));
    for (int i = 0; i < kPartitions; ++i) Reassign({1, 2, 3}, "bulk", i);
    Wait(seconds(2));
    for (int i = 0; i < kPartitions; ++i) {
      const PartitionId id{FirstPartitionOf("bulk").topic, PartitionIndex(i)};
      if (cluster_.metadata().partitions.Find(id)->leader != NodeId(1)) ElectPreferred("bulk", i);
    }
    Wait(seconds(1));
    // A stream's window holds one of these batches.
    cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(300), milliseconds(300));
    client::ProducerConfig config;
    config.acks = 1;
    client::Producer burst(cluster_.client_process().host(), cluster_.routing(), config,
                           [](const auto& settled) { EXPECT_TRUE(settled.answer); });
    for (int i = 0; i < kPartitions; ++i) {
      burst.Send("bulk", {.value = Bytes::FromString(std::string(500'000, '.'))},
                 PartitionIndex(i));
    }
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return burst.idle(); }, seconds(5)));
    Wait(milliseconds(500));
  }
};

TEST_P(HandoverBehindBulk, ToThePreferredLeader) {
  Reassign({2, 1, 3});
  ElectPreferred();
  Wait(seconds(10));
  ExpectNothingLost(seconds(12));
}

TEST_P(HandoverBehindBulk, IsUnhealthyWhileItWaits) {
  const auto is_reported = [&] {
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    return std::ranges::any_of(health.findings(), [](const admin::v1::Finding& finding) {
      return finding.reason() == "handover_slow" && finding.message().contains("orders");
    });
  };
  Reassign({2, 1, 3});
  ElectPreferred();
  Wait(milliseconds(4300));
  EXPECT_TRUE(is_reported());
  Wait(seconds(10));
  EXPECT_FALSE(is_reported());
}

TEST_P(HandoverBehindBulk, DoesNotWaitLongForAFollowerThatIsNotToLead) {
  Reassign({3, 1, 2});
  ElectPreferred();
  Wait(seconds(10));
  ExpectNothingLost(milliseconds(2500), 3);
}

TEST_P(HandoverBehindBulk, AtAShutdown) {
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  ExpectNothingLost(seconds(12));
}

TEST_P(HandoverBehindBulk, BeforeTheSuccessorHasHeardOfANewEpoch) {
  Reassign({2, 1});
  Wait(milliseconds(500));
  ElectPreferred();
  Wait(seconds(10));
  ExpectNothingLost(seconds(12));
}

// The seed also says how long after the start of the move node 2 is elected.
class HandoverDuringDirectoryMove : public HandoverBehindBulk {
 protected:
  HandoverDuringDirectoryMove() : HandoverBehindBulk(/*disks=*/2) {}

  void MoveAndElect(int node) {
    Configure("cluster", {{"weir.self.healing.enable", "false"}});
    Reassign({2, 1, 3});
    const auto directory = [&] { return RecordOf("orders").ReplicaOn(NodeId(node))->directory; };
    const DirectoryId source = directory();
    std::string target;
    for (const size_t index : {0, 1}) {
      sim::SimDisk& disk = cluster_.world().process(NameOf(NodeId(node))).disk(index);
      disk.speed().sync_min = disk.speed().sync_max = milliseconds(60);
      const auto is_replica = [&](const std::string& file) {
        return file.contains(FirstPartitionOf("orders").topic.ToString());
      };
      if (std::ranges::none_of(disk.Files(), is_replica)) target = Concat("/disk-", index);
    }
    kafka::Line line(cluster_.client_process().host(), cluster_.kafka_bootstrap()[node - 1],
                     seconds(5));
    line.Ask<kafka::AlterReplicaLogDirsApi>({.dirs = {{target, {{"orders", {0}}}}}}, 2,
                                            [](const auto* /*response*/) {});
    Wait(milliseconds(GetParam()));
    ElectPreferred();
    Wait(seconds(15));
    EXPECT_NE(directory(), source);
  }
};

TEST_P(HandoverDuringDirectoryMove, OfTheSuccessor) {
  MoveAndElect(2);
  ExpectNothingLost(seconds(8));
}

TEST_P(HandoverDuringDirectoryMove, OfTheLeader) {
  MoveAndElect(1);
  ExpectNothingLost(seconds(8));
}

// Node 2 is elected while node 1 hands over to node 3, or soon after. The parameter says how soon.
class SecondHandover : public HandoverBehindBulk {
 protected:
  void ElectThreeThenTwo(Duration delay_to_three) {
    auto& network = cluster_.world().network();
    network.SetDelay("node-1", "node-2", milliseconds(900), milliseconds(900));
    network.SetDelay("node-1", "node-3", delay_to_three, delay_to_three);
    Wait(milliseconds(100));
    Reassign({3, 1, 2});
    ElectPreferred();
    Wait(milliseconds(GetParam()));
    Reassign({2, 1, 3});
    ElectPreferred();
    Wait(seconds(4));
    for (const std::string node : {"node-2", "node-3"}) {
      network.SetDelay("node-1", node, milliseconds(1), milliseconds(1));
    }
    Wait(seconds(4));
  }
};

TEST_P(SecondHandover, ToAFollowerThatWasLeftBehind) {
  ElectThreeThenTwo(milliseconds(1));
  ExpectNothingLost(seconds(10));
}

TEST_P(SecondHandover, BeforeTheFirstSuccessorLeads) {
  ElectThreeThenTwo(milliseconds(800));
  ExpectNothingLost(seconds(10));
}

class RandomHandovers : public HandoverBehindBulk {};

TEST_P(RandomHandovers, LoseNothing) {
  std::mt19937_64 random(GetParam());
  std::vector<int> nodes = {1, 2, 3};
  constexpr int kChanges = 4;
  for (int i = 1; i <= kChanges; ++i) {
    std::swap(nodes[0], nodes[1 + (random() % 2)]);
    if (i == kChanges && random() % 2 == 0) nodes.erase(nodes.begin() + 1);
    Reassign(nodes);
    ElectPreferred();
    Wait(milliseconds(random() % 1500));
  }
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
  Wait(seconds(8));
  ExpectNothingLost(seconds(12), nodes.front());
}

// Node 1 goes on acknowledging alone, and node 3 stays eligible. With an even seed, no controller
// sees it shut down.
class LastLeader : public Handover {
 protected:
  void SetUp() override {
    Handover::SetUp();
    for (const std::string node : {"node-2", "node-3"}) {
      ASSERT_TRUE(cluster_.Stop({node}));
      Wait(seconds(1));
    }
    producing_->End();
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(1)));
    const std::vector<std::string> controllers =
        GetParam() % 2 == 0 ? cluster_.controller_names() : std::vector<std::string>();
    ASSERT_TRUE(cluster_.Stop(controllers));
    ASSERT_TRUE(cluster_.Stop({"node-1"}));
    for (const std::string& name : controllers) cluster_.Restart(name);
    Wait(minutes(5));
    cluster_.Restart("node-2");
    cluster_.Restart("node-3");
    Wait(minutes(1));
  }
};

TEST_P(LastLeader, IsAwaitedAfterAllNodesHaveShutDown) {
  cluster_.Restart("node-1");
  Wait(seconds(5));
  const Values stored = Consume("orders");
  EXPECT_EQ(std::set(stored.begin(), stored.end()).size(), history_.sent());
}

TEST_P(LastLeader, IsGivenUpIfItDoesNotReturn) {
  EXPECT_EQ(leader(), -1);
  Wait(seconds(65));
  EXPECT_EQ(leader(), 3);
}

TEST_P(LastLeader, IsGivenUpByAnElectionThatNamesTheLoss) {
  admin::v1::ElectLeadersRequest request;
  request.add_names("topics/orders/partitions/0");
  request.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
  const auto response =
      Call<admin::v1::ElectLeadersResponse>(cluster_.admin(), "Partitions/ElectLeaders", request);
  ASSERT_EQ(response.results_size(), 1);
  EXPECT_TRUE(response.results(0).unclean());
  EXPECT_THAT(response.results(0).message(),
              testing::HasSubstr("acks=1 since it fell behind are lost"));
  EXPECT_EQ(leader(), 3);
}

TEST_P(Handover, IsNotNeededAfterAllNodesHaveShutDownWithoutAController) {
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  ASSERT_TRUE(cluster_.Stop(cluster_.node_names()));
  producing_->End();
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  Wait(seconds(15));
  for (const std::string node : {"node-2", "node-3", "node-1"}) {
    cluster_.Restart(node);
    Wait(seconds(2));
  }
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(30)));
  Wait(seconds(5));
  const Values stored = Consume("orders");
  EXPECT_EQ(std::set(stored.begin(), stored.end()).size(), history_.sent());
}

TEST_P(Handover, AwaitsAnIsrBelowItsMinimumThatShutDownWithoutAController) {
  Configure("topics/orders", {{"min.insync.replicas", "3"}});
  ASSERT_TRUE(cluster_.Stop({"node-3"}));
  Wait(seconds(2));
  producing_->End();
  ASSERT_TRUE(cluster_.Stop(cluster_.controller_names()));
  ASSERT_TRUE(cluster_.Stop({"node-1", "node-2"}));
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  for (const std::string node : {"node-3", "node-1"}) {
    cluster_.Restart(node);
    Wait(seconds(15));
  }
  EXPECT_EQ(leader(), -1);
  cluster_.Restart("node-2");
  Wait(seconds(15));
  const Values stored = Consume("orders");
  EXPECT_EQ(std::set(stored.begin(), stored.end()).size(), history_.sent());
}

TEST_P(Handover, AwaitsACrashedLeaderBesideAHungAndAStoppedReplica) {
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
  Configure("topics/orders", {{"min.insync.replicas", "3"}});
  ASSERT_TRUE(cluster_.Stop({"node-3"}));
  cluster_.world().process("node-2").disk().Stall();
  Wait(seconds(7));
  cluster_.Kill("node-1");
  Wait(seconds(2));
  EXPECT_EQ(leader(), -1);
  cluster_.world().process("node-2").disk().Unstall();
  for (const std::string node : {"node-1", "node-3"}) cluster_.Restart(node);
  ExpectNothingLost(seconds(5), 1);
}

TEST_P(Handover, GoesFromAHungLeaderToADrainingNode) {
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
  Reassign({1, 2});
  Wait(seconds(3));
  cluster_.world().process("node-1").disk().Stall();
  admin::v1::DrainNodeRequest request;
  request.set_name("nodes/2");
  Call<admin::v1::DrainNodeResponse>(cluster_.admin(), "Nodes/DrainNode", request);
  cluster_.Kill("node-3");
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return leader() == 2; }, seconds(6)));
  cluster_.world().process("node-1").disk().Unstall();
}

TEST_P(Handover, IsNotNeededAtTheDefaultWaitIfALinkFailsBeforeTheLeader) {
  admin::v1::UpdateConfigsRequest request;
  request.set_name("configs/cluster");
  request.add_reset("weir.acks.follower.wait.ms");
  Change("Configs/UpdateConfigs", request);
  Wait(seconds(1));
  cluster_.world().network().CutOneWay("node-1", "node-2", sim::CutKind::kStalls);
  Wait(seconds(2));
  cluster_.Kill("node-1");
  Wait(seconds(3));
  ExpectNothingLost(seconds(8));
}

TEST_P(Handover, LeavesTheNewLeaderWaitingForAFollowerThatHasNotReachedIt) {
  Configure("cluster", {{"weir.acks.follower.wait.ms", "5000"}});
  cluster_.world().network().Cut("node-3", "node-2", sim::CutKind::kStalls);
  Reassign({3, 2, 1});
  ElectPreferred();
  Wait(seconds(3));
  cluster_.Kill("node-3");
  Wait(seconds(3));
  ExpectNothingLost(seconds(9));
}

TEST_P(Handover, SkipsASuccessorWhoseDiskHangs) {
  cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
  Reassign({2, 3, 1});
  Wait(seconds(2));
  cluster_.world().process("node-2").disk().Stall();
  Wait(milliseconds(500));
  ElectPreferred();
  Wait(seconds(12));
  ExpectNothingLost(milliseconds(4500), 3);
}

// Node 2 is the only follower, and is marked.
class MarkedSuccessor : public Handover {
 protected:
  using Handover::Handover;

  sim::SimDisk& DiskOfOrders(const std::string& node) {
    auto& process = cluster_.world().process(node);
    const std::string topic = FirstPartitionOf("orders").topic.ToString();
    const auto is_replica = [&](const std::string& file) { return file.contains(topic); };
    return process.disk(std::ranges::any_of(process.disk(0).Files(), is_replica) ? 0 : 1);
  }
  void Mark(const std::function<void(sim::SimDisk&)>& degrade) {
    cluster_.world().network().SetDelay("node-1", "node-2", milliseconds(1), milliseconds(1));
    Configure("topics/orders", {{"min.insync.replicas", "2"}});
    Reassign({1, 2});
    Wait(seconds(3));
    degrade(DiskOfOrders("node-2"));
    ASSERT_TRUE(cluster_.world().RunUntil(
        [&] { return !cluster_.metadata().nodes.Find(NodeId(2))->slow_directories.empty(); },
        seconds(9)));
  }
};

TEST_P(MarkedSuccessor, DoesNotTakeOverAtAShutdownIfItHangs) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  Wait(seconds(2));
  EXPECT_EQ(leader(), -1);
  cluster_.Restart("node-1");
  cluster_.world().process("node-2").disk().Unstall();
  ExpectNothingLost(seconds(7), 1);
}

TEST_P(MarkedSuccessor, DoesNotEndTheWaitWhileItHangs) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  producing_->End();
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  EXPECT_FALSE(cluster_.world().RunUntil([&] { return leader() == 2; }, seconds(130)));
  DiskOfOrders("node-2").Unstall();
}

TEST_P(MarkedSuccessor, DoesNotTakeOverAfterACrashIfItHangs) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(2));
  cluster_.Kill("node-1");
  Wait(seconds(2));
  EXPECT_EQ(leader(), -1);
  cluster_.Restart("node-1");
  cluster_.world().process("node-2").disk().Unstall();
  ExpectNothingLost(seconds(5), 1);
}

TEST_P(MarkedSuccessor, DoesNotTakeOverAfterACrashOnceItsMarkIsGone) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(2));
  if (GetParam() % 2 == 0) {
    cluster_.Kill("node-1");
    cluster_.Restart("node-1");
    Wait(seconds(2));
  }
  Configure("cluster", {{"weir.self.healing.enable", "false"}});
  Wait(seconds(1));
  cluster_.Kill("node-1");
  Wait(seconds(2));
  EXPECT_EQ(leader(), -1);
  cluster_.Restart("node-1");
  cluster_.world().process("node-2").disk().Unstall();
  // After an earlier crash, node 1 has been waiting for the hung replica since then.
  ExpectNothingLost(seconds(GetParam() % 2 == 0 ? 8 : 5), 1);
}

TEST_P(MarkedSuccessor, KeepsItsTopicFromSwitchingToThePageCacheIfItHangs) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(2));
  admin::v1::UpdateConfigsRequest request;
  request.set_name(GetParam() % 2 == 0 ? "configs/topics/orders" : "configs/cluster");
  request.add_set()->set_key("weir.durability");
  request.mutable_set(0)->set_value("cache");
  EXPECT_FALSE(changes_.Change("Configs/UpdateConfigs", request));
  cluster_.Kill("node-1");
  cluster_.Restart("node-1");
  Wait(seconds(2));
  cluster_.world().process("node-2").disk().Unstall();
  ExpectNothingLost(seconds(5), 1);
  Change("Configs/UpdateConfigs", request);
}

TEST_P(MarkedSuccessor, LeavesOnlyTheIsrsThatItHoldsUpIfItHangs) {
  ASSERT_TRUE(cluster_.CreateTopic("idle", 1, 2, {{"min.insync.replicas", "2"}}));
  Reassign({1, 2}, "idle");
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(1));
  const metadata::Partition before = RecordOf("orders");
  EXPECT_EQ(before.isr.size(), 1U);
  Wait(seconds(3));
  EXPECT_EQ(RecordOf("orders").partition_epoch, before.partition_epoch);
  EXPECT_EQ(RecordOf("idle").isr.size(), 2U);
  cluster_.world().process("node-2").disk().Unstall();
  Wait(seconds(2));
  EXPECT_EQ(RecordOf("orders").isr.size(), 2U);
  EXPECT_FALSE(RecordOf("orders").awaits_last_leader);
}

TEST_P(MarkedSuccessor, StaysInTheIsrOfATopicThatWouldElectItAtOnce) {
  Configure("topics/orders", {{"unclean.leader.election.enable", "true"}});
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(3));
  EXPECT_EQ(RecordOf("orders").isr.size(), 2U);
}

TEST_P(MarkedSuccessor, StaysInTheIsrIfItIsOnlySlow) {
  Mark([](sim::SimDisk& disk) {
    disk.speed().sync_min = disk.speed().sync_max = milliseconds(700);
  });
  Configure("topics/orders", {{"weir.durability", "cache"}});
  EXPECT_FALSE(
      cluster_.world().RunUntil([&] { return RecordOf("orders").isr.size() < 2; }, seconds(8)));
}

TEST_P(MarkedSuccessor, TakesOverAtAShutdownIfItIsOnlySlow) {
  Mark([](sim::SimDisk& disk) {
    disk.speed().sync_min = disk.speed().sync_max = milliseconds(150);
  });
  ASSERT_TRUE(cluster_.Stop({"node-1"}));
  EXPECT_EQ(leader(), 2);
}

TEST_P(MarkedSuccessor, GetsNoNewReplicaThatAnotherNodeCanTake) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  ASSERT_TRUE(cluster_.CreateTopic("new", 8, 2, {}));
  cluster_.metadata().ForEachPartition(
      FirstPartitionOf("new").topic, [](const PartitionId&, const metadata::Partition& partition) {
        EXPECT_EQ(partition.ReplicaOn(NodeId(2)), nullptr);
      });
}

class MarkedSuccessorOnTwoDisks : public MarkedSuccessor {
 protected:
  MarkedSuccessorOnTwoDisks() : MarkedSuccessor(/*disks=*/2) {}
};

TEST_P(MarkedSuccessorOnTwoDisks, TakesOverInTheEndIfTheLeadersDiskFails) {
  Mark([](sim::SimDisk& disk) { disk.Stall(); });
  Wait(seconds(2));
  DiskOfOrders("node-1").FailNext(sim::DiskOperation::kSync);
  Wait(seconds(2));
  producing_->End();
  DiskOfOrders("node-2").Unstall();
  EXPECT_EQ(leader(), -1);
  Wait(seconds(125));
  EXPECT_EQ(leader(), 2);
}

TEST_P(Handover, DoesNotWaitForALeaderThatIsFenced) {
  cluster_.world().process("node-1").Pause();
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return leader() == 2; }, seconds(5)));
  producing_->End();
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(2)));
}

TEST_P(Handover, EndsIfTheSuccessorHearsNothing) {
  cluster_.world().network().CutOneWay("node-1", "node-2", sim::CutKind::kStalls);
  Reassign({2, 1, 3});
  ElectPreferred();
  Wait(seconds(7));
  EXPECT_EQ(leader(), 2);
  EXPECT_GT(producing_->longest_pause(), seconds(4));
  producing_->End();
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return producing_->idle(); }, seconds(1)));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Handover, testing::Values(1, 2, 3));
INSTANTIATE_TEST_SUITE_P(Milliseconds, HandoverDuringDirectoryMove,
                         testing::Range<uint64_t>(100, 1000, 150));
INSTANTIATE_TEST_SUITE_P(Seeds, HandoverBehindBulk, testing::Values(1, 2));
INSTANTIATE_TEST_SUITE_P(Milliseconds, SecondHandover, testing::Values(500, 1100, 1600, 2400));
INSTANTIATE_TEST_SUITE_P(Seeds, RandomHandovers, testing::Range<uint64_t>(1, 61));
INSTANTIATE_TEST_SUITE_P(Seeds, MarkedSuccessor, testing::Values(1, 2));
INSTANTIATE_TEST_SUITE_P(Seeds, MarkedSuccessorOnTwoDisks, testing::Values(1));
INSTANTIATE_TEST_SUITE_P(Seeds, LastLeader, testing::Values(1, 2));

}  // namespace
}  // namespace weir::cluster
