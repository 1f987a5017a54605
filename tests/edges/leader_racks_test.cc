// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <chrono>
#include <map>
#include <string>
#include "common/metadata/image.h"
#include "proto/admin/admin.pb.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/security_admin.h"

namespace weir::edges {
namespace {

// By node id, how many partitions it leads.
using LeaderCounts = std::map<int, int>;

class LeaderRacks : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Boot()); }

  bool Prefer(const std::string& racks, const std::string& scope = "topics/orders") {
    admin::v1::UpdateConfigsRequest request;
    request.set_name("configs/" + scope);
    admin::v1::Config& config = *request.add_set();
    config.set_key("weir.leader.racks");
    config.set_value(racks);
    return cluster::SecurityAdmin(cluster_).Change("Configs/UpdateConfigs", request);
  }
  LeaderCounts LeadersAfter(int seconds) {
    cluster_.world().RunFor(std::chrono::seconds(seconds));
    LeaderCounts counts;
    for (const auto& [id, partition] : cluster_.metadata().partitions)
      ++counts[partition.leader.value()];
    return counts;
  }

  cluster::Cluster cluster_{/*seed=*/9, {.controllers = 1, .racks = true}};
};

TEST_F(LeaderRacks, GetANewTopicsOnlyReplicas) {
  ASSERT_TRUE(cluster_.CreateTopic("orders", 6, 1, {{"weir.leader.racks", "rack-1, rack-3"}}));
  EXPECT_EQ(LeadersAfter(0), (LeaderCounts{{1, 3}, {3, 3}}));
}

TEST_F(LeaderRacks, OfATopicOverrideTheClustersAndCanBeLifted) {
  ASSERT_TRUE(cluster_.CreateTopic("orders", 6, 3, {}));
  ASSERT_TRUE(Prefer("rack-2", "cluster"));
  EXPECT_EQ(LeadersAfter(65), (LeaderCounts{{2, 6}}));
  ASSERT_TRUE(Prefer("rack-3"));
  EXPECT_EQ(LeadersAfter(65), (LeaderCounts{{3, 6}}));
  ASSERT_TRUE(Prefer(""));
  EXPECT_EQ(LeadersAfter(65), (LeaderCounts{{1, 2}, {2, 2}, {3, 2}}));
}

TEST_F(LeaderRacks, ComeFirstInAFailoverAndGetTheirLeadersBack) {
  ASSERT_TRUE(cluster_.CreateTopic("orders", 24, 3, {{"weir.leader.racks", "rack-1,rack-2"}}));
  cluster_.Kill("node-1");
  EXPECT_EQ(LeadersAfter(10), (LeaderCounts{{2, 24}}));
  cluster_.Kill("node-2");
  EXPECT_EQ(LeadersAfter(10), (LeaderCounts{{3, 24}}));
  cluster_.Restart("node-2");
  EXPECT_EQ(LeadersAfter(75), (LeaderCounts{{2, 24}}));
  cluster_.Restart("node-1");
  EXPECT_EQ(LeadersAfter(75), (LeaderCounts{{1, 12}, {2, 12}}));
}

TEST_F(LeaderRacks, MustHaveANode) {
  EXPECT_FALSE(cluster_.CreateTopic("orders", 1, 3, {{"weir.leader.racks", "rack-4"}}));
  EXPECT_FALSE(Prefer("rack-1,rack1", "cluster"));
}

}  // namespace
}  // namespace weir::edges
