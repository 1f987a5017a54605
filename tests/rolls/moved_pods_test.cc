// SPDX-License-Identifier: Apache-2.0
// Processes come back at other addresses, while the names of controllers lead to where they were.
#include <algorithm>
#include <set>

#include "tests/rolls/written_cluster.h"

namespace weir::rolls {
namespace {

class MovedPods : public WrittenCluster {
 protected:
  host::Host PlaceController(const std::string& name, host::Host host,
                             controller::ControllerConfig& config) override {
    host::Host placed = pods_.Start(world(), name, host);
    if (by_name_alone_.contains(name)) return placed;
    config.advertised_direct = (name == misled_ ? "10.9.9.9" : pods_.AddressOf(name)) + ":9190";
    config.seeds = {kSeed};
    config.stop_wait = seconds(60);
    return placed;
  }
  host::Host PlaceNode(const std::string& name, host::Host host,
                       storage::StorageNodeConfig& config) override {
    host::Host placed = pods_.Start(world(), name, host);
    config.advertised.internal = pods_.AddressOf(name) + ":9293";
    if (!by_name_alone_.contains(name)) config.controller_seeds = {kSeed};
    config.stop_wait = seconds(60);
    return placed;
  }

  // How long the pod takes from its start until it is ready.
  Duration Replace(const std::string& name) {
    Terminate(name);
    EXPECT_TRUE(Within(seconds(5), [&] { return !Runs(name); })) << name;
    world().RunFor(world().chance().Between(milliseconds(10), seconds(2)));
    cluster_.Restart(name);
    const Instant started = world().now();
    Within(seconds(60), [&] { return IsReady(name); });
    return world().now() - started;
  }

  void RollTwice() {
    // With one partition no other one hides a pause.
    Write("single", 1);
    Duration slowest{};
    for (int round = 0; round < 2; ++round) {
      for (const auto& name : cluster_.controller_names())
        slowest = std::max(slowest, Replace(name));
      for (const auto& name : cluster_.node_names()) slowest = std::max(slowest, Replace(name));
      EXPECT_TRUE(cluster_.CreateTopic("round-" + std::to_string(round), 1, 3, {}));
    }
    EndWriting();
    const Duration pause = writing_["single"].producing->longest_pause();
    LOG(INFO) << "ready within " << slowest / milliseconds(1) << " ms, longest pause "
              << pause / milliseconds(1) << " ms";
    EXPECT_LT(slowest, seconds(1));
    EXPECT_LT(pause, milliseconds(300));
    ExpectNothingLost();
  }

  // They are started without a direct address.
  std::set<std::string> by_name_alone_;
  // Advertises an address at which nobody is.
  std::string misled_;
};

TEST_P(MovedPods, AreFoundWithinASecond) {
  Boot();
  RollTwice();
}

TEST_P(MovedPods, MayHaveEachOthersAddresses) {
  Boot();
  pods_.ReuseAddresses();
  RollTwice();
}

TEST_P(MovedPods, MeetThoughAllHaveMovedAtOnce) {
  Boot();
  for (const auto& name : cluster_.controller_names()) cluster_.PowerLoss(name);
  for (const auto& name : cluster_.controller_names()) cluster_.Restart(name);
  for (const auto& name : cluster_.controller_names()) {
    EXPECT_TRUE(Within(seconds(3), [&] { return IsReady(name); })) << name;
  }
  EXPECT_FALSE(Within(seconds(5), [&] { return !cluster_.Healthy(); })) << cluster_.Ailments();
  ExpectNothingLost();
}

TEST_P(MovedPods, WithoutADirectAddressWaitForTheirNames) {
  by_name_alone_ = {"controller-1", "node-1"};
  Boot();
  EndWriting();
  EXPECT_GT(Replace("controller-1"), seconds(29));
  EXPECT_TRUE(IsReady("controller-1"));
  ExpectNothingLost();
}

TEST_P(MovedPods, AnAddressThatNobodyReachesIsNotUsed) {
  misled_ = "controller-1";
  Boot();
  cluster_.Kill("controller-2");
  world().RunFor(seconds(5));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  Write("later");
  EXPECT_TRUE(Within(seconds(30), [&] { return WasLogged("says that it is at 10.9.9.9:9190"); }));
  ExpectNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, MovedPods, testing::Range<uint64_t>(1, 5));

}  // namespace
}  // namespace weir::rolls
