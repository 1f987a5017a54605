// SPDX-License-Identifier: Apache-2.0
// GetConfigs tells where each value is set, and which value a reset would leave.
#include <gtest/gtest.h>

#include <string>

#include "proto/admin/admin.pb.h"
#include "tests/edges/caller.h"

namespace weir::edges {
namespace {

class ConfigSources : public CallerTest {
 protected:
  void Set(const std::string& name, const std::string& key, const std::string& value) {
    admin::v1::UpdateConfigsRequest request;
    request.set_name(name);
    admin::v1::Config* config = request.add_set();
    config->set_key(key);
    config->set_value(value);
    const Answered answered =
        Call(ActiveEndpoint(), "/weir.admin.v1.Configs/UpdateConfigs", request.SerializeAsString());
    EXPECT_TRUE(answered.status.ok()) << answered.status.message;
  }

  std::string Describe(const std::string& name, const std::string& key) {
    admin::v1::GetConfigsRequest request;
    request.set_name(name);
    const Answered answered =
        Call(ActiveEndpoint(), "/weir.admin.v1.Configs/GetConfigs", request.SerializeAsString());
    admin::v1::GetConfigsResponse response;
    EXPECT_TRUE(response.ParseFromString(answered.bytes));
    for (const admin::v1::Config& config : response.configs()) {
      if (config.key() != key) continue;
      return config.value() + " from " + config.source() + ", else " + config.default_value();
    }
    return "not listed";
  }
};

TEST_F(ConfigSources, ATopicFallsBackToTheClusterAndTheClusterToTheDefault) {
  const std::string topic = "configs/topics/orders";
  const std::string key = "delete.retention.ms";
  EXPECT_EQ(Describe(topic, key), "86400000 from default, else 86400000");
  Set("configs/cluster", key, "2000");
  EXPECT_EQ(Describe(topic, key), "2000 from cluster, else 2000");
  EXPECT_EQ(Describe("configs/cluster", key), "2000 from cluster, else 86400000");
  Set(topic, key, "1000");
  EXPECT_EQ(Describe(topic, key), "1000 from topic, else 2000");
}

TEST_F(ConfigSources, ANodeFallsBackToTheCluster) {
  const std::string key = "max.connections";
  EXPECT_EQ(Describe("configs/cluster", key), "100000 from default, else 100000");
  Set("configs/cluster", key, "900");
  Set("configs/nodes/1", key, "800");
  EXPECT_EQ(Describe("configs/nodes/1", key), "800 from node, else 900");
}

TEST_F(ConfigSources, AGroupFallsBackToTheClustersSettingOfAnotherName) {
  const std::string group = "configs/groups/billing";
  const std::string key = "consumer.session.timeout.ms";
  EXPECT_EQ(Describe(group, key), "45000 from default, else 45000");
  Set("configs/cluster", "group." + key, "50000");
  EXPECT_EQ(Describe(group, key), "50000 from cluster, else 50000");
  Set(group, key, "55000");
  EXPECT_EQ(Describe(group, key), "55000 from group, else 50000");
}

}  // namespace
}  // namespace weir::edges
