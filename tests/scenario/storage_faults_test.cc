// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/storage_faults.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "tests/checker/history.h"
#include "tests/cluster/cluster.h"
#include "tests/sim/chance.h"
#include "tests/workload/producing.h"

namespace weir::scenario {
namespace {

// Its nodes do not scrub, so corruption stays where it is.
class StorageFaultsTest : public testing::Test {
 protected:
  void Write(const std::string& min_insync) {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {{"min.insync.replicas", min_insync}}));
    checker::History history;
    workload::Producing producing(cluster_, cluster_.routing(), {.topic = "orders"}, history);
    producing.Begin();
    cluster_.world().RunFor(std::chrono::seconds(1));
    producing.End();
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producing.idle(); }));
  }
  void Crash(const std::string& node) {
    cluster_.Kill(node);
    faults_.CorruptCrashed(node, chance_);
  }

  cluster::Cluster cluster_{1, {.controllers = 1}};
  sim::Chance chance_{1};
  std::vector<std::string> told_;
  StorageFaults faults_{cluster_, [this](const std::string& line) { told_.push_back(line); }};
};

TEST_F(StorageFaultsTest, SparesAPartitionThatAcknowledgesWithOneCopy) {
  Write("1");
  faults_.CorruptRunning("node-1", chance_);
  Crash("node-2");
  EXPECT_THAT(told_, testing::IsEmpty());
}

TEST_F(StorageFaultsTest, SparesTheOtherReplicasWhileCorruptionIsUnnoticed) {
  Write("2");
  faults_.CorruptRunning("node-1", chance_);
  cluster_.world().RunFor(std::chrono::seconds(1));
  EXPECT_THAT(faults_.Unhealed(), testing::ElementsAre(testing::HasSubstr("nobody has noticed")));
  Crash("node-2");
  EXPECT_EQ(told_.size(), 1U);
  Crash("node-1");
  EXPECT_GT(told_.size(), 1U);
}

}  // namespace
}  // namespace weir::scenario
