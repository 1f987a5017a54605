// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/metadata.h"

#include "storage/kafka/schema/describe_cluster.h"
#include "storage/storage_node.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using MetadataTest = KafkaTest;

TEST_F(MetadataTest, TellsWhereTheNodesListenForKafkasClients) {
  auto answer = Ask<MetadataApi>("node-2", {.topics = std::nullopt});
  ASSERT_EQ(answer.response.brokers.size(), 3u);
  for (const auto& broker : answer.response.brokers) {
    EXPECT_EQ(broker.host, "node-" + std::to_string(broker.node_id));
    EXPECT_EQ(broker.port, 9092);
  }
  EXPECT_EQ(answer.response.cluster_id, image().cluster_id.ToString());
  auto cluster = Ask<DescribeClusterApi>("node-1", {});
  EXPECT_EQ(cluster.response.brokers.size(), 3u);
  EXPECT_EQ(cluster.response.cluster_id, image().cluster_id.ToString());
}

TEST_F(MetadataTest, DescribesTopicsInEveryVersion) {
  for (int version = 0; version <= 13; ++version) {
    MetadataRequest request;
    request.topics.emplace().push_back({.name = "orders"});
    auto answer = Ask<MetadataApi>("node-1", request, version);
    ASSERT_EQ(answer.response.topics.size(), 1u) << version;
    const auto& topic = answer.response.topics[0];
    EXPECT_EQ(topic.error_code, 0);
    EXPECT_EQ(topic.name, "orders");
    ASSERT_EQ(topic.partitions.size(), 4u);
    for (const auto& partition : topic.partitions) {
      EXPECT_EQ(partition.error_code, 0);
      EXPECT_EQ("node-" + std::to_string(partition.leader_id),
                LeaderOf("orders", partition.partition_index));
      EXPECT_EQ(partition.replica_nodes.size(), 3u);
      EXPECT_EQ(partition.isr_nodes.size(), 3u);
    }
  }
}

TEST_F(MetadataTest, TellsAllTopicsNoneOrWhichAreUnknown) {
  // In version 0 an empty list means all, later it means none.
  MetadataRequest none;
  none.topics.emplace();
  EXPECT_EQ(Ask<MetadataApi>("node-1", none, 0).response.topics.size(), 1u);
  EXPECT_EQ(Ask<MetadataApi>("node-1", none, 1).response.topics.size(), 0u);
  EXPECT_EQ(Ask<MetadataApi>("node-1", {.topics = std::nullopt}).response.topics.size(), 1u);

  MetadataRequest odd;
  odd.topics.emplace().push_back({.name = "nobodys"});
  odd.topics->push_back({.name = "no/name"});
  odd.topics->push_back({.topic_id = Uuid::FromRandom(1, 2), .name = std::nullopt});
  odd.topics->push_back({.topic_id = TopicNamed("orders"), .name = std::nullopt});
  auto answer = Ask<MetadataApi>("node-1", odd);
  ASSERT_EQ(answer.response.topics.size(), 4u);
  auto code = [&](size_t i) {
    return static_cast<ErrorCode>(answer.response.topics[i].error_code);
  };
  EXPECT_EQ(code(0), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(code(1), ErrorCode::kInvalidTopicException);
  EXPECT_EQ(code(2), ErrorCode::kUnknownTopicId);
  EXPECT_EQ(code(3), ErrorCode::kNone);
  EXPECT_EQ(answer.response.topics[3].name, "orders");
}

TEST_F(MetadataTest, DescribesATopicOnceHoweverOftenItIsNamed) {
  MetadataRequest request;
  request.topics->assign(1000, {.name = "orders"});
  request.topics->push_back({.topic_id = TopicNamed("orders"), .name = std::nullopt});
  EXPECT_EQ(Ask<MetadataApi>("node-1", request).response.topics.size(), 1u);
}

TEST_F(MetadataTest, LeavesOutANodeThatIsGone) {
  cluster_.Kill("node-3");
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return !image().nodes.Find(NodeId(3))->is_active(); },
                                        std::chrono::seconds(30)));
  cluster_.world().RunFor(std::chrono::milliseconds(100));
  auto answer = Ask<MetadataApi>("node-1", {.topics = std::nullopt});
  EXPECT_EQ(answer.response.brokers.size(), 2u);
  for (const auto& partition : answer.response.topics.at(0).partitions) {
    EXPECT_NE(partition.leader_id, 3);
    EXPECT_EQ(partition.offline_replicas, std::vector<int32_t>{3});
  }
  cluster_.Restart("node-3");
}

TEST_F(MetadataTest, ListsItsControllerFromTheFirstResponseAfterARestart) {
  for (const std::string& node : cluster_.node_names()) cluster_.Kill(node);
  cluster_.world().RunFor(std::chrono::seconds(10));
  cluster_.Restart("node-2");
  const auto has_image = [&] { return cluster_.node("node-2")->image().index > LogIndex(0); };
  ASSERT_TRUE(cluster_.world().RunUntil(has_image, std::chrono::seconds(10)));
  const auto answer = Ask<MetadataApi>("node-2", {.topics = std::nullopt});
  ASSERT_EQ(answer.response.brokers.size(), 1u);
  EXPECT_EQ(answer.response.controller_id, answer.response.brokers[0].node_id);
  cluster_.Restart("node-1");
  cluster_.Restart("node-3");
}

}  // namespace
}  // namespace weir::kafka
