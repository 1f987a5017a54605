// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/client.h"

#include "storage/kafka/client/testing/client_fixture.h"
#include "storage/kafka/schema/list_offsets.h"

namespace weir::kafka::client {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// Each offset is 100 times the leader epoch, plus 10 for read_committed, minus the timestamp.
ListOffsetsResponse EchoedOffsets(const ListOffsetsRequest& request) {
  EXPECT_EQ(request.replica_id, -1);
  ListOffsetsResponse response;
  for (const auto& topic : request.topics) {
    response.topics.push_back({.name = topic.name});
    for (const auto& partition : topic.partitions) {
      response.topics.back().partitions.push_back(
          {.partition_index = partition.partition_index,
           .offset = (100 * partition.current_leader_epoch) + (10 * request.isolation_level) -
                     partition.timestamp});
    }
  }
  return response;
}

class KafkaClient : public ClientFixture {
 protected:
  KafkaClient() {
    broker_.metadata.brokers.push_back({.node_id = 2, .host = "b", .port = 9092});
    broker_.metadata.topics = {
        {.name = "t",
         .partitions = {
             {.partition_index = 1, .leader_id = 2, .leader_epoch = 6},
             {.partition_index = 0, .leader_id = 1, .leader_epoch = 5, .replica_nodes = {1, 2}},
             {.partition_index = 2, .leader_id = 9, .leader_epoch = -7}}}};
    second_.metadata = broker_.metadata;
    broker_.On<ListOffsetsApi>(EchoedOffsets);
    second_.On<ListOffsetsApi>(EchoedOffsets);
  }

  ScriptedBroker second_{world_, "b"};
};

TEST_F(KafkaClient, OrdersPartitionsAndKnowsOnlyLeadersThatAreBrokers) {
  broker_.metadata.brokers.push_back({.node_id = 3, .host = "::1", .port = 1});
  const MetadataPtr cluster = Run(NewClient().Metadata(std::nullopt)).value();
  EXPECT_EQ(cluster->brokers.at(NodeId(3)), "[::1]:1");
  EXPECT_EQ(cluster->Find({"t", 0})->replica_count, 2);
  EXPECT_EQ(cluster->Find({"t", 1})->leader, NodeId(2));
  EXPECT_EQ(cluster->Find({"t", 2})->leader, kNoNode);
  EXPECT_EQ(cluster->Find({"t", 2})->leader_epoch, kNoLeaderEpoch);
  EXPECT_EQ(cluster->Find({"t", 3}), nullptr);
  EXPECT_EQ(cluster->Find({"t", -1}), nullptr);
}

TEST_F(KafkaClient, AsksForEachTopicOnceAndCreatesNone) {
  std::optional<size_t> asked;
  broker_.On<MetadataApi>([&](const MetadataRequest& request) {
    EXPECT_FALSE(request.allow_auto_topic_creation);
    asked = request.topics ? std::optional(request.topics->size()) : std::nullopt;
    return broker_.metadata;
  });
  const Client client = NewClient();
  const MetadataPtr cluster = Run(client.Metadata(std::vector<std::string>{"t", "u", "t"})).value();
  EXPECT_EQ(asked, 2U);
  EXPECT_EQ(cluster->topics.at("u").error, ErrorCode::kCorruptMessage);
  EXPECT_EQ(TextOf(Run(client.Metadata(std::nullopt))), "ok");
  EXPECT_EQ(asked, std::nullopt);
}

TEST_F(KafkaClient, AnInvalidTopicDoesNotHideTheOthers) {
  auto& topics = broker_.metadata.topics;
  topics.push_back({.name = "../\n", .partitions = {{}}});
  topics.push_back({.name = "gap", .partitions = {{.partition_index = INT32_MAX}}});
  topics.push_back({.name = "negative", .partitions = {{.partition_index = -1}}});
  topics.push_back({.name = "repeated", .partitions = {{}, {}}});
  topics.insert(topics.end(), 2, {.name = "twice", .partitions = {{}}});
  topics.push_back({.error_code = 29, .name = "denied", .partitions = {{}}});
  topics.push_back({.name = "empty"});
  const MetadataPtr cluster = Run(NewClient().Metadata(std::nullopt)).value();
  EXPECT_EQ(cluster->topics.size(), 8U);
  EXPECT_EQ(cluster->topics.at("../?").error, ErrorCode::kInvalidTopicException);
  for (const auto& [name, topic] : cluster->topics) {
    EXPECT_EQ(topic.error == ErrorCode::kNone, name == "t") << name;
    EXPECT_EQ(topic.partitions.size(), name == "t" ? 3U : 0U) << name;
  }
}

TEST_F(KafkaClient, RefusesAnInvalidBroker) {
  for (const MetadataResponse::Broker& broker : std::vector<MetadataResponse::Broker>{
           {-1, "b", 1}, {1, "b", 1}, {2, "", 1}, {2, "b\n", 1}, {2, "b", 0}, {2, "b", 65536}}) {
    broker_.metadata.brokers.back() = broker;
    EXPECT_THAT(Outcome(), StartsWith("CORRUPT_MESSAGE: a:9092 responds with an invalid id or"));
  }
}

TEST_F(KafkaClient, SharesOneConnectionForEachAddress) {
  const Client client = NewClient();
  const auto first = Start(client.Shared("a:9092"));
  const ConnectionPtr second = Run(client.Shared("a:9092")).value();
  EXPECT_EQ(Finish(first).value(), second);
  EXPECT_EQ(Run(client.Any()).value(), second);
  EXPECT_EQ(broker_.accepted, 1);
  EXPECT_NE(Run(client.Connect("a:9092")).value(), second);
}

TEST_F(KafkaClient, TurnsToAKnownBrokerWhenItsBootstrapServerFreezes) {
  const Client client = NewClient();
  EXPECT_EQ(TextOf(Run(client.Metadata(std::nullopt))), "ok");
  broker_.process().Pause();
  EXPECT_THAT(TextOf(Run(client.Metadata(std::nullopt))), StartsWith("REQUEST_TIMED_OUT: a:9092"));
  const Instant before = world_.now();
  EXPECT_EQ(TextOf(Run(client.Metadata(std::nullopt))), "ok");
  EXPECT_LT(world_.now() - before, std::chrono::seconds(1));
}

TEST_F(KafkaClient, TriesAllBootstrapServersAndReportsTheMostTellingFailure) {
  config_.bootstrap_servers = {"a:1", "b:9092", "a:2"};
  EXPECT_EQ(TextOf(Run(NewClient().Any())), "ok");
  second_.metadata.cluster_id = "other";
  EXPECT_THAT(TextOf(Run(NewClient().Any())), StartsWith("INCONSISTENT_CLUSTER_ID: b:9092"));
  config_.bootstrap_servers = {};
  EXPECT_THAT(TextOf(Run(NewClient().Any())), HasSubstr("no bootstrap server"));
}

TEST_F(KafkaClient, ListsEachBoundaryAtEachLeader) {
  const Client client = NewClient();
  const MetadataPtr cluster = Run(client.Metadata(std::nullopt)).value();
  for (const auto& [boundary, echo] : std::map<Boundary, int>{
           {Boundary::kLogStart, 2}, {Boundary::kLastStable, 11}, {Boundary::kHighWatermark, 1}}) {
    const auto offsets = Run(client.ListOffsets(cluster, {{"t", 1}, {"t", 0}, {"t", 1}}, boundary));
    EXPECT_EQ(offsets.at({"t", 0}).value(), Offset(500 + echo));
    EXPECT_EQ(offsets.at({"t", 1}).value(), Offset(600 + echo));
  }
  EXPECT_TRUE(Run(client.ListOffsets(cluster, {}, Boundary::kLogStart)).empty());
}

TEST_F(KafkaClient, GivesEveryPartitionWithoutAnOffsetItsCause) {
  const Client client = NewClient();
  const MetadataPtr cluster = Run(client.Metadata(std::nullopt)).value();
  const auto outcome_of = [&](const TopicPartition& name) {
    return TextOf(Run(client.ListOffsets(cluster, {name}, Boundary::kLogStart)).at(name));
  };
  EXPECT_THAT(outcome_of({"t", 2}), StartsWith("LEADER_NOT_AVAILABLE"));
  EXPECT_THAT(outcome_of({"u", 0}), StartsWith("UNKNOWN_TOPIC_OR_PARTITION"));
  second_.process().Kill();
  EXPECT_THAT(outcome_of({"t", 1}), StartsWith("NETWORK_EXCEPTION"));
  ListOffsetsResponse::Partition result{.error_code = 6};
  broker_.On<ListOffsetsApi>(
      [&](const auto&) { return ListOffsetsResponse{.topics = {{"t", {result}}}}; });
  EXPECT_THAT(outcome_of({"t", 0}), StartsWith("NOT_LEADER_OR_FOLLOWER: a:9092"));
  result = {.offset = -1};
  EXPECT_THAT(outcome_of({"t", 0}), HasSubstr("a negative offset"));
  result = {.partition_index = 1, .offset = 1};
  EXPECT_THAT(outcome_of({"t", 0}), HasSubstr("no offset"));
}

}  // namespace
}  // namespace weir::kafka::client
