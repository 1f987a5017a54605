// SPDX-License-Identifier: Apache-2.0
// A process that is told to stop stays while the cluster cannot do without it.
#include <algorithm>

#include "tests/rolls/written_cluster.h"

namespace weir::rolls {
namespace {

class HeldStops : public WrittenCluster {
 protected:
  host::Host PlaceController(const std::string&, host::Host host,
                             controller::ControllerConfig& config) override {
    config.stop_wait = wait_;
    return host;
  }
  host::Host PlaceNode(const std::string&, host::Host host,
                       storage::StorageNodeConfig& config) override {
    config.stop_wait = wait_;
    return host;
  }

  bool Ends(const std::string& name, Duration within) {
    return Within(within, [&] { return !Runs(name); });
  }
  void Lose(const std::string& name) {
    cluster_.Kill(name);
    world().RunFor(seconds(3));
  }
  bool Leads(NodeId node) {
    return std::ranges::any_of(cluster_.metadata().partitions,
                               [node](const auto& each) { return each.second.leader == node; });
  }
  void ExpectOneAfterTheOther(std::string first, std::string second) {
    Terminate(first);
    Terminate(second);
    world().RunFor(seconds(8));
    ASSERT_NE(Runs(first), Runs(second));
    if (Runs(first)) std::swap(first, second);
    cluster_.Restart(first);
    ASSERT_TRUE(Ends(second, seconds(5)));
    cluster_.Restart(second);
    ExpectNothingLost();
    EXPECT_LT(writing_["orders"].producing->longest_pause(), milliseconds(300));
  }

  Duration wait_ = seconds(100);
};

TEST_P(HeldStops, ANodeHandsOverAndStaysUntilTheOtherIsBack) {
  Boot();
  Lose("node-1");
  ASSERT_TRUE(Leads(NodeId(2)));
  Terminate("node-2");
  world().RunFor(seconds(1));
  EXPECT_TRUE(
      WasLogged("orders/0, orders/1, orders/2 would be below min.insync.replicas until the nodes "
                "(1) are in sync"));
  EndWriting();
  // For longer than leadership takes to go back to a preferred replica.
  EXPECT_FALSE(Within(seconds(70), [&] { return !Runs("node-2") || Leads(NodeId(2)); }));
  cluster_.Restart("node-1");
  ASSERT_TRUE(Ends("node-2", seconds(5)));
  EXPECT_TRUE(IsReady("node-1"));
  cluster_.Restart("node-2");
  ExpectNothingLost();
}

TEST_P(HeldStops, ANodeThatHasHandedOverStaysForItsClientsToLearnOfIt) {
  Boot();
  ASSERT_TRUE(Leads(NodeId(2)));
  Terminate("node-2");
  ASSERT_TRUE(Within(seconds(1), [&] { return !Leads(NodeId(2)); }));
  EXPECT_FALSE(Ends("node-2", milliseconds(500)));
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_FALSE(Ends("node-2", seconds(1)));
  EXPECT_TRUE(Ends("node-2", seconds(1)));
}

TEST_P(HeldStops, OfTwoNodesOneGoes) {
  Boot();
  ExpectOneAfterTheOther("node-1", "node-2");
}

TEST_P(HeldStops, OfTwoControllersOneGoes) {
  Boot();
  const std::string active = *cluster_.Resolve("active controller");
  ExpectOneAfterTheOther(active, active == "controller-1" ? "controller-2" : "controller-1");
  EXPECT_TRUE(WasLogged("the quorum would have no majority until the controllers ("));
}

TEST_P(HeldStops, OutliveTheActiveControllerButNotTheirTime) {
  wait_ = seconds(10);
  Boot();
  Lose("node-1");
  Terminate("node-2");
  world().RunFor(seconds(1));
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_FALSE(Ends("node-2", seconds(8)));
  EXPECT_TRUE(Ends("node-2", seconds(3)));
  EXPECT_TRUE(WasLogged("--stop_wait_s is over: this node stops, though orders/0"));
}

// As when their StatefulSet was scaled to two.
TEST_P(HeldStops, TwoOfThreeVotersDecideAndNeitherGoesBeforeItsTime) {
  wait_ = seconds(10);
  Boot();
  Lose("controller-3");
  Terminate("controller-2");
  Write("later");
  EXPECT_FALSE(Ends("controller-2", seconds(7)));
  EXPECT_TRUE(WasLogged("until the controllers (3) are back"));
  EXPECT_TRUE(Ends("controller-2", seconds(3)));
}

TEST_P(HeldStops, AreNoneWithoutAWait) {
  wait_ = seconds(0);
  Boot();
  Lose("node-1");
  Terminate("node-2");
  EXPECT_TRUE(Ends("node-2", seconds(1)));
}

TEST_P(HeldStops, AreNoneForPartitionsThatAllowNoAbsence) {
  Boot();
  ASSERT_TRUE(cluster_.CreateTopic("lone", 3, 1, {}));
  ASSERT_TRUE(cluster_.CreateTopic("strict", 3, 3, {{"min.insync.replicas", "3"}}));
  Terminate("node-2");
  EXPECT_TRUE(Ends("node-2", seconds(3)));
}

TEST_P(HeldStops, AreNoneWhereAllStop) {
  Boot();
  for (const auto& names : {cluster_.node_names(), cluster_.controller_names()}) {
    for (const auto& name : names) Terminate(name);
    world().RunFor(seconds(6));
    for (const auto& name : names) EXPECT_FALSE(Runs(name)) << name;
  }
}

TEST_P(HeldStops, EndWithTheQuorum) {
  Boot();
  EndWriting();
  Lose("node-1");
  Terminate("node-2");
  world().RunFor(seconds(1));
  for (const auto& name : cluster_.controller_names()) cluster_.Kill(name);
  EXPECT_TRUE(Ends("node-2", seconds(21)));
}

INSTANTIATE_TEST_SUITE_P(Seeds, HeldStops, testing::Range<uint64_t>(1, 3));

}  // namespace
}  // namespace weir::rolls
