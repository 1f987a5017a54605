// SPDX-License-Identifier: Apache-2.0
// Partitions as Kafka's admin clients add and move them, elect their leaders and empty them.
#include <string>
#include <vector>

#include "common/edge/methods.h"
#include "proto/log/log.pb.h"
#include "storage/kafka/schema/alter_partition_reassignments.h"
#include "storage/kafka/schema/create_partitions.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/delete_records.h"
#include "storage/kafka/schema/describe_producers.h"
#include "storage/kafka/schema/elect_leaders.h"
#include "storage/kafka/schema/list_partition_reassignments.h"
#include "storage/kafka/schema/unregister_broker.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

constexpr int8_t kPreferred = 0;
constexpr int8_t kUnclean = 1;

class PartitionsTest : public KafkaTest {
 protected:
  // A topic of one partition, which lies on these nodes.
  void Create(std::string_view name, std::vector<int32_t> nodes,
              std::vector<CreateTopicsRequest::Config> configs = {}) {
    auto answer = Ask<CreateTopicsApi>("node-1", {.topics = {{.name = name,
                                                              .num_partitions = -1,
                                                              .replication_factor = -1,
                                                              .assignments = {{0, nodes}},
                                                              .configs = configs}}});
    ASSERT_EQ(answer.response.topics.at(0).error_code, 0);
  }

  ErrorCode Add(const CreatePartitionsRequest::Topic& topic) {
    auto answer = Ask<CreatePartitionsApi>("node-1", {.topics = {topic}});
    return static_cast<ErrorCode>(answer.response.results.at(0).error_code);
  }

  // To these nodes; nothing: back.
  ErrorCode Move(std::string_view topic, std::optional<std::vector<int32_t>> nodes,
                 bool may_grow = true, int version = 1) {
    auto answer = Ask<AlterPartitionReassignmentsApi>(
        "node-1",
        {.allow_replication_factor_change = may_grow,
         .topics = {{.name = topic, .partitions = {{.partition_index = 0, .replicas = nodes}}}}},
        version);
    return static_cast<ErrorCode>(answer.response.responses.at(0).partitions.at(0).error_code);
  }

  ErrorCode Elect(std::string_view topic, int8_t type) {
    ElectLeadersRequest request{.election_type = type};
    request.topic_partitions = {{.topic = topic, .partitions = {0}}};
    auto answer = Ask<ElectLeadersApi>("node-1", request);
    EXPECT_EQ(answer.response.error_code, 0);
    const auto& topics = answer.response.replica_election_results;
    return static_cast<ErrorCode>(topics.at(0).partition_result.at(0).error_code);
  }

  // By Weir's own API.
  void Append(const std::string& topic, const Bytes& batch) {
    log::v1::AppendRequest request;
    request.set_topic_id(TopicNamed(topic).ToBytes());
    request.set_acks(-1);
    request.set_records(std::string(batch.view()));
    std::optional<host::CallStatus> status;
    cluster_.client_process().host().network.Call(
        LeaderOf(topic, 0) + ":9292", "/weir.log.v1.Log/Append", edge::Encode(request),
        std::chrono::seconds(10), [&](host::CallStatus told, Bytes) { status = told; });
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return status.has_value(); }));
    ASSERT_TRUE(status->ok()) << status->message;
  }

  // Of orders/0: the code, and where its log begins now.
  std::pair<ErrorCode, int64_t> DeleteBefore(const std::string& node, int64_t offset,
                                             std::string_view topic = "orders", int version = 2) {
    auto answer = Ask<DeleteRecordsApi>(
        node,
        {.topics = {{.name = topic, .partitions = {{.partition_index = 0, .offset = offset}}}},
         .timeout_ms = 10'000},
        version);
    const auto& partition = answer.response.topics.at(0).partitions.at(0);
    return {static_cast<ErrorCode>(partition.error_code), partition.low_watermark};
  }

  bool RunUntilLeaderIs(const std::string& topic, NodeId node) {
    return cluster_.world().RunUntil([&] {
      return image().partitions.Find({TopicNamed(topic), PartitionIndex(0)})->leader == node;
    });
  }
  // One that does not lead orders/0.
  std::string Follower() { return LeaderOf("orders", 0) == "node-1" ? "node-2" : "node-1"; }
};

TEST_F(PartitionsTest, AreAdded) {
  auto answer = Ask<CreatePartitionsApi>("node-1", {.topics = {{"orders", 5, std::nullopt}}}, 0);
  EXPECT_EQ(answer.response.results.at(0).error_code, 0);
  EXPECT_EQ(image().PartitionCount(TopicNamed("orders")), 5);
  Create("small", {1});
  CreatePartitionsRequest::Topic small{.name = "small", .count = 2};
  small.assignments = {{{3}}};
  EXPECT_EQ(Add(small), ErrorCode::kNone);
  EXPECT_EQ(LeaderOf("small", 1), "node-3");

  EXPECT_EQ(Add({.name = "orders", .count = 5}), ErrorCode::kInvalidPartitions);
  EXPECT_EQ(Add({.name = "none", .count = 5}), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(Add(small), ErrorCode::kInvalidPartitions);
  small.count = 4;
  EXPECT_EQ(Add(small), ErrorCode::kInvalidReplicaAssignment);
  small.assignments->clear();
  EXPECT_EQ(Add(small), ErrorCode::kInvalidReplicaAssignment);
  EXPECT_EQ(image().PartitionCount(TopicNamed("small")), 2);
  auto twice = Ask<CreatePartitionsApi>(
      "node-1", {.topics = {{.name = "orders", .count = 6}, {.name = "orders", .count = 7}}});
  ASSERT_EQ(twice.response.results.size(), 1u);
  EXPECT_EQ(twice.response.results[0].error_code, static_cast<int16_t>(ErrorCode::kInvalidRequest));
}

TEST_F(PartitionsTest, MoveAndAreCalledBack) {
  Create("moving", {1});
  EXPECT_EQ(Move("moving", std::vector{9}), ErrorCode::kInvalidReplicaAssignment);
  EXPECT_EQ(Move("none", std::vector{1}), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(Move("moving", std::vector{1, 2}, false), ErrorCode::kInvalidReplicationFactor);
  EXPECT_EQ(Move("moving", std::nullopt), ErrorCode::kNoReassignmentInProgress);

  // Nobody has noticed yet, and so the move begins, and does not end.
  cluster_.Kill("node-3");
  EXPECT_EQ(Move("moving", std::vector{3}), ErrorCode::kNone);
  auto all = Ask<ListPartitionReassignmentsApi>("node-1", {});
  ASSERT_EQ(all.response.topics.size(), 1u);
  EXPECT_EQ(all.response.topics[0].name, "moving");
  EXPECT_EQ(all.response.topics[0].partitions.at(0).adding_replicas, std::vector{3});
  EXPECT_EQ(all.response.topics[0].partitions.at(0).removing_replicas, std::vector{1});
  ListPartitionReassignmentsRequest named;
  named.topics = {{.name = "orders", .partition_indexes = {0}}, {.name = "none"}};
  EXPECT_TRUE(Ask<ListPartitionReassignmentsApi>("node-1", named).response.topics.empty());

  EXPECT_EQ(Move("moving", std::nullopt, true, 0), ErrorCode::kNone);
  EXPECT_TRUE(Ask<ListPartitionReassignmentsApi>("node-1", {}).response.topics.empty());
  cluster_.Restart("node-3");
}

TEST_F(PartitionsTest, AreLedByTheirPreferredReplicaOnDemand) {
  Create("led", {2, 1});
  EXPECT_EQ(Elect("led", kPreferred), ErrorCode::kElectionNotNeeded);
  cluster_.Kill("node-2");
  ASSERT_TRUE(RunUntilLeaderIs("led", NodeId(1)));
  EXPECT_EQ(Elect("led", kPreferred), ErrorCode::kPreferredLeaderNotAvailable);
  cluster_.Restart("node-2");
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));

  auto all = Ask<ElectLeadersApi>("node-1", {.topic_partitions = std::nullopt}, 0);
  const auto& topics = all.response.replica_election_results;
  auto led = std::ranges::find(topics, "led", &ElectLeadersResponse::Topic::topic);
  ASSERT_NE(led, topics.end());
  EXPECT_EQ(led->partition_result.at(0).error_code, 0);
  EXPECT_EQ(LeaderOf("led", 0), "node-2");
  EXPECT_EQ(Ask<ElectLeadersApi>("node-1", {.election_type = 7}).response.error_code,
            static_cast<int16_t>(ErrorCode::kInvalidRequest));
}

TEST_F(PartitionsTest, HaveNoLeaderWhereNobodyIsThere) {
  Create("lost", {3});
  EXPECT_EQ(Elect("lost", kUnclean), ErrorCode::kElectionNotNeeded);
  cluster_.Kill("node-3");
  ASSERT_TRUE(RunUntilLeaderIs("lost", kNoNode));
  EXPECT_EQ(Elect("lost", kUnclean), ErrorCode::kEligibleLeadersNotAvailable);
  cluster_.Restart("node-3");
}

TEST_F(PartitionsTest, AreEmptiedUpToAnOffset) {
  using Outcome = std::pair<ErrorCode, int64_t>;
  const std::string leader = LeaderOf("orders", 0);
  Append("orders", BatchOf({"a", "b", "c"}));
  EXPECT_EQ(DeleteBefore(leader, 1, "orders", 0), Outcome(ErrorCode::kNone, 1));
  EXPECT_EQ(DeleteBefore(leader, -1), Outcome(ErrorCode::kNone, 3)) << "the high watermark";
  EXPECT_EQ(DeleteBefore(leader, 4), Outcome(ErrorCode::kOffsetOutOfRange, -1));
  EXPECT_EQ(DeleteBefore(Follower(), 3), Outcome(ErrorCode::kNotLeaderOrFollower, -1));
  EXPECT_EQ(DeleteBefore(leader, 0, "none"), Outcome(ErrorCode::kUnknownTopicOrPartition, -1));
  Create("compacted", {1}, {{.name = "cleanup.policy", .value = "compact"}});
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  EXPECT_EQ(DeleteBefore("node-1", 0, "compacted"), Outcome(ErrorCode::kPolicyViolation, -1));
}

TEST_F(PartitionsTest, TellWhoWritesToThem) {
  records::BatchBuilder builder;
  const WallTime now = cluster_.client_process().host().clock.WallNow();
  builder.Add(now, "key", "a");
  builder.Add(now, "key", "b");
  builder.SetProducer(ProducerId(77), ProducerEpoch(2), 0);
  Append("orders", builder.Build());
  const DescribeProducersRequest request{.topics = {{.name = "orders", .partition_indexes = {0}}}};
  auto answer = Ask<DescribeProducersApi>(LeaderOf("orders", 0), request);
  const auto& partition = answer.response.topics.at(0).partitions.at(0);
  EXPECT_EQ(partition.error_code, 0);
  ASSERT_EQ(partition.active_producers.size(), 1u);
  EXPECT_EQ(partition.active_producers[0].producer_id, 77);
  EXPECT_EQ(partition.active_producers[0].producer_epoch, 2);
  EXPECT_EQ(partition.active_producers[0].last_sequence, 1);
  EXPECT_EQ(partition.active_producers[0].last_timestamp, now.ms);
  auto twice = Ask<DescribeProducersApi>(
      LeaderOf("orders", 0), {.topics = {{.name = "orders", .partition_indexes = {0, 0}}}});
  EXPECT_EQ(twice.response.topics.at(0).partitions.at(1).error_code,
            static_cast<int16_t>(ErrorCode::kInvalidRequest));
  auto elsewhere = Ask<DescribeProducersApi>(Follower(), request);
  EXPECT_EQ(elsewhere.response.topics.at(0).partitions.at(0).error_code,
            static_cast<int16_t>(ErrorCode::kNotLeaderOrFollower));
}

TEST_F(PartitionsTest, KeepTheirNodesRegistered) {
  const auto unregister = [&](int32_t node) {
    auto answer = Ask<UnregisterBrokerApi>("node-1", {.broker_id = node});
    return static_cast<ErrorCode>(answer.response.error_code);
  };
  EXPECT_EQ(unregister(9), ErrorCode::kBrokerIdNotRegistered);
  EXPECT_EQ(unregister(2), ErrorCode::kOperationNotAttempted);
}

}  // namespace
}  // namespace weir::kafka
