// SPDX-License-Identifier: Apache-2.0
// Topics as Kafka's admin clients make, look at and delete them.
#include <algorithm>
#include <map>
#include <string>

#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/delete_topics.h"
#include "storage/kafka/schema/describe_topic_partitions.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using NewTopic = CreateTopicsRequest::Topic;

class TopicsTest : public KafkaTest {
 protected:
  // Of one topic, which came to this.
  ErrorCode Create(const NewTopic& topic) {
    auto answer = Ask<CreateTopicsApi>("node-1", {.topics = {topic}});
    EXPECT_EQ(answer.response.topics.size(), 1u);
    const auto& created = answer.response.topics.front();
    EXPECT_EQ(created.error_code == 0, !created.error_message) << topic.name;
    return static_cast<ErrorCode>(created.error_code);
  }
  ErrorCode Delete(const DeleteTopicsRequest::Topic& topic) {
    auto answer = Ask<DeleteTopicsApi>("node-1", {.topics = {topic}});
    EXPECT_EQ(answer.response.responses.size(), 1u);
    return static_cast<ErrorCode>(answer.response.responses.front().error_code);
  }
};

TEST_F(TopicsTest, AreCreatedAndToldWithWhatHoldsForThem) {
  ASSERT_TRUE(cluster_.CreateTopic("other", 1, 1, {}));
  const NewTopic clicks{.name = "clicks",
                        .num_partitions = 3,
                        .replication_factor = 2,
                        .configs = {{.name = "retention.ms", .value = "60000"}}};
  auto answer = Ask<CreateTopicsApi>("node-2", {.topics = {clicks}});
  const auto& created = answer.response.topics.at(0);
  EXPECT_EQ(created.error_code, 0) << created.error_message.value_or("");
  EXPECT_EQ(created.error_message, std::nullopt);
  EXPECT_EQ(created.topic_id, TopicNamed("clicks"));
  EXPECT_EQ(created.num_partitions, 3);
  EXPECT_EQ(created.replication_factor, 2);
  std::map<std::string_view, CreateTopicsResponse::Config> configs;
  for (const auto& config : *created.configs) configs[config.name] = config;
  EXPECT_EQ(configs["retention.ms"].value, "60000");
  EXPECT_EQ(configs["retention.ms"].config_source, 1) << "of the topic";
  EXPECT_EQ(configs["cleanup.policy"].value, "delete");
  EXPECT_EQ(configs["cleanup.policy"].config_source, 5) << "the default";
}

TEST_F(TopicsTest, LieWhereTheClientWantsThem) {
  const NewTopic placed{.name = "placed",
                        .num_partitions = -1,
                        .replication_factor = -1,
                        .assignments = {{.partition_index = 1, .broker_ids = {3}},
                                        {.partition_index = 0, .broker_ids = {2}}}};
  auto answer = Ask<CreateTopicsApi>("node-1", {.topics = {placed}}, 2);
  EXPECT_EQ(answer.response.topics.at(0).error_code, 0);
  EXPECT_EQ(LeaderOf("placed", 0), "node-2");
  EXPECT_EQ(LeaderOf("placed", 1), "node-3");

  NewTopic gap = placed;
  gap.name = "gap";
  gap.assignments[0].partition_index = 2;
  EXPECT_EQ(Create(gap), ErrorCode::kInvalidReplicaAssignment);
  gap.assignments = {{.partition_index = 0, .broker_ids = {9}}};
  EXPECT_EQ(Create(gap), ErrorCode::kInvalidReplicaAssignment);
  gap.num_partitions = 1;
  EXPECT_EQ(Create(gap), ErrorCode::kInvalidRequest);
}

TEST_F(TopicsTest, TakeTheClustersDefaultsAndMayBeJudgedOnly) {
  const NewTopic usual{.name = "usual", .num_partitions = -1, .replication_factor = -1};
  auto answer = Ask<CreateTopicsApi>("node-1", {.topics = {usual}, .validate_only = true});
  const auto& judged = answer.response.topics.at(0);
  EXPECT_EQ(judged.error_code, 0);
  EXPECT_EQ(judged.num_partitions, 1);
  EXPECT_EQ(judged.replication_factor, 3);
  EXPECT_EQ(image().TopicNamed("usual"), nullptr);
}

TEST_F(TopicsTest, AreRefusedOneByOne) {
  const auto like = [](std::string_view name, int32_t partitions, int16_t replicas) {
    return NewTopic{.name = name, .num_partitions = partitions, .replication_factor = replicas};
  };
  EXPECT_EQ(Create(like("orders", 1, 1)), ErrorCode::kTopicAlreadyExists);
  EXPECT_EQ(Create(like("a/b", 1, 1)), ErrorCode::kInvalidTopicException);
  EXPECT_EQ(Create(like("none", 0, 1)), ErrorCode::kInvalidPartitions);
  EXPECT_EQ(Create(like("many", 1, 4)), ErrorCode::kInvalidReplicationFactor);
  EXPECT_EQ(Create(like("zero", 1, 0)), ErrorCode::kInvalidReplicationFactor);
  NewTopic odd = like("odd", 1, 1);
  odd.configs = {{.name = "retention.mss", .value = "1"}};
  EXPECT_EQ(Create(odd), ErrorCode::kInvalidConfig);
  odd.configs = {{.name = "retention.ms", .value = std::nullopt}};
  EXPECT_EQ(Create(odd), ErrorCode::kInvalidConfig);

  auto answer = Ask<CreateTopicsApi>(
      "node-1", {.topics = {like("twice", 1, 1), like("good", 1, 1), like("twice", 2, 1)}});
  const auto& topics = answer.response.topics;
  ASSERT_EQ(topics.size(), 2u) << "each name is reported once";
  EXPECT_EQ(topics[0].error_code, static_cast<int16_t>(ErrorCode::kInvalidRequest));
  EXPECT_EQ(topics[1].name, "good");
  EXPECT_EQ(topics[1].error_code, 0);
  EXPECT_EQ(image().TopicNamed("twice"), nullptr);
}

TEST_F(TopicsTest, AreNotBegunAfterTheTimeOfTheirRequest) {
  std::vector<std::string> names;
  for (int i = 0; i < 100; ++i) names.push_back("hasty-" + std::to_string(i));
  CreateTopicsRequest request{.timeout_ms = 1};
  for (const std::string& name : names) {
    request.topics.push_back({.name = name, .num_partitions = 1, .replication_factor = 1});
  }
  auto answer = Ask<CreateTopicsApi>("node-1", request);
  ASSERT_EQ(answer.response.topics.size(), names.size());
  EXPECT_EQ(answer.response.topics.front().error_code, 0);
  EXPECT_EQ(answer.response.topics.back().error_code,
            static_cast<int16_t>(ErrorCode::kRequestTimedOut));
  EXPECT_EQ(image().TopicNamed(names.back()), nullptr);
}

TEST_F(TopicsTest, AreDeletedByNameOrById) {
  ASSERT_TRUE(cluster_.CreateTopic("old", 1, 1, {}));
  ASSERT_TRUE(cluster_.CreateTopic("older", 1, 1, {}));
  auto by_name = Ask<DeleteTopicsApi>("node-1", {.topic_names = {"older", "none"}}, 1);
  ASSERT_EQ(by_name.response.responses.size(), 2u);
  EXPECT_EQ(by_name.response.responses[0].error_code, 0);
  EXPECT_EQ(by_name.response.responses[1].error_code,
            static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition));
  EXPECT_EQ(image().TopicNamed("older"), nullptr);

  const TopicId old = TopicNamed("old");
  auto by_id = Ask<DeleteTopicsApi>("node-1", {.topics = {{.topic_id = old}}});
  EXPECT_EQ(by_id.response.responses.at(0).error_code, 0);
  EXPECT_EQ(by_id.response.responses.at(0).name, "old");
  EXPECT_EQ(image().TopicNamed("old"), nullptr);

  EXPECT_EQ(Delete({.topic_id = old}), ErrorCode::kUnknownTopicId);
  EXPECT_EQ(Delete({.name = "orders", .topic_id = old}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(Delete({}), ErrorCode::kInvalidRequest);
  auto twice = Ask<DeleteTopicsApi>("node-1", {.topic_names = {"orders", "orders"}}, 1);
  ASSERT_EQ(twice.response.responses.size(), 1u);
  EXPECT_EQ(twice.response.responses[0].error_code,
            static_cast<int16_t>(ErrorCode::kInvalidRequest));
}

TEST_F(TopicsTest, AreDescribedPageByPage) {
  ASSERT_TRUE(cluster_.CreateTopic("payments", 2, 1, {}));
  std::string seen;
  DescribeTopicPartitionsRequest request{.response_partition_limit = 3};
  std::string cursor_topic;
  for (int pages = 0; pages < 10; ++pages) {
    auto answer = Ask<DescribeTopicPartitionsApi>("node-1", request);
    for (const auto& topic : answer.response.topics) {
      for (const auto& partition : topic.partitions) {
        seen += std::string(*topic.name) + "/" + std::to_string(partition.partition_index) + " ";
      }
    }
    seen += "| ";
    const auto& next = answer.response.next_cursor;
    if (!next) break;
    cursor_topic = next->topic_name;
    request.cursor = {.topic_name = cursor_topic, .partition_index = next->partition_index};
  }
  EXPECT_EQ(seen, "orders/0 orders/1 orders/2 | orders/3 payments/0 payments/1 | ");
}

TEST_F(TopicsTest, AreNotDescribedFromAnInvalidCursor) {
  using Cursor = DescribeTopicPartitionsRequest::Cursor;
  for (const Cursor& cursor : {Cursor{.topic_name = "orders", .partition_index = -1},
                               Cursor{.topic_name = "other", .partition_index = 0}}) {
    auto answer = Ask<DescribeTopicPartitionsApi>(
        "node-1", {.topics = {{.name = "orders"}}, .cursor = cursor});
    ASSERT_EQ(answer.response.topics.size(), 1u);
    EXPECT_EQ(answer.response.topics[0].error_code,
              static_cast<int16_t>(ErrorCode::kInvalidRequest));
  }
}

TEST_F(TopicsTest, TellWhoMayLeadThemWhenNobodyDoes) {
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  cluster_.Kill("node-2");
  cluster_.Kill("node-3");
  const auto is_below_minimum = [&] {
    const auto* first = image().partitions.Find({TopicNamed("orders"), PartitionIndex(0)});
    return !first->eligible_leaders.empty();
  };
  ASSERT_TRUE(cluster_.world().RunUntil(is_below_minimum, std::chrono::seconds(30)));
  cluster_.world().RunFor(std::chrono::seconds(1));
  auto answer = Ask<DescribeTopicPartitionsApi>("node-1", {.topics = {{"orders"}, {"none"}}});
  ASSERT_EQ(answer.response.topics.size(), 2u);
  const auto& none = answer.response.topics[0];
  EXPECT_EQ(none.error_code, static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition));
  const auto& first = answer.response.topics[1].partitions.at(0);
  EXPECT_FALSE(first.eligible_leader_replicas->empty());
  EXPECT_EQ(first.offline_replicas, (std::vector<int32_t>{2, 3}));
  cluster_.Restart("node-2");
  cluster_.Restart("node-3");
}

}  // namespace
}  // namespace weir::kafka
