// SPDX-License-Identifier: Apache-2.0
// What responses reveal, and requests that are allowed only in part.
#include <string>
#include <vector>

#include "tests/kafka/authorization/acl_fixture.h"

namespace weir::kafka {
namespace {

class VisibilityTest : public AclTest {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(AclTest::SetUp());
    ASSERT_TRUE(cluster_.CreateTopic("secrets", 1, 3, {}));
    Grant(Operation::kRead, Resource::Topic("orders"));
  }

  // The same request about a denied topic and about one that does not exist, with a name as long.
  template <class Api, class RequestFor>
  void ExpectAlike(RequestFor request_for, std::optional<int> version = std::nullopt) {
    const std::string node = LeaderOf("secrets", 0);
    std::string denied = Ask<Api>(node, request_for("secrets"), version).frame.ToString();
    for (size_t at = 0; (at = denied.find("secrets", at)) != std::string::npos;) {
      denied.replace(at, 7, "missing");
    }
    EXPECT_EQ(denied, Ask<Api>(node, request_for("missing"), version).frame.ToString())
        << Api::Request::kMessage.name;
  }
};

TEST_F(VisibilityTest, ADeniedTopicLooksTheSameWhetherItExistsOrNot) {
  using Name = std::string_view;
  const Bytes batch = BatchOf({"value"});
  ExpectAlike<MetadataApi>([](Name name) { return MetadataRequest{{{{.name = name}}}}; });
  ExpectAlike<DescribeTopicPartitionsApi>(
      [](Name name) { return DescribeTopicPartitionsRequest{{{name}}}; });
  ExpectAlike<ProduceApi>(
      [&](Name name) {
        return ProduceRequest{
            .acks = 1, .topic_data = {{.name = name, .partition_data = {{0, Pieces{batch}}}}}};
      },
      12);
  ExpectAlike<FetchApi>(
      [](Name name) { return FetchRequest{.topics = {{.topic = name, .partitions = {{}}}}}; }, 12);
  ExpectAlike<ListOffsetsApi>(
      [](Name name) { return ListOffsetsRequest{.topics = {{name, {{}}}}}; });
  ExpectAlike<DescribeConfigsApi>([](Name name) { return DescribeConfigsRequest{{{2, name}}}; });
  ExpectAlike<CreateTopicsApi>([](Name name) { return CreateTopicsRequest{{{name, 1, 3}}}; });
  ExpectAlike<DeleteTopicsApi>([](Name name) { return DeleteTopicsRequest{{{name}}}; });
  ExpectAlike<OffsetCommitApi>(
      [](Name name) {
        return OffsetCommitRequest{.group_id = "g", .topics = {{.name = name, .partitions = {{}}}}};
      },
      9);
}

TEST_F(VisibilityTest, ADenialByIdDoesNotRevealTheName) {
  const Uuid id = TopicNamed("secrets");
  const auto metadata = Ask<MetadataApi>("node-1", {{{{id, std::nullopt}}}});
  EXPECT_EQ(Named(metadata.response.topics.at(0).error_code), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_FALSE(metadata.frame.view().contains("secrets"));
  EXPECT_FALSE(Ask<ProduceApi>("node-1", ProduceOf("secrets")).frame.view().contains("secrets"));
  EXPECT_FALSE(
      Ask<DeleteTopicsApi>("node-1", {{{.topic_id = id}}}).frame.view().contains("secrets"));

  const auto disguised = Ask<MetadataApi>("node-1", {{{{id, "orders"}}}});
  EXPECT_EQ(Named(disguised.response.topics.at(0).error_code), "TOPIC_AUTHORIZATION_FAILED");
}

TEST_F(VisibilityTest, ADeniedTopicThatIsNamedTwiceIsAnsweredOnce) {
  const MetadataRequest twice{{{{.name = "secrets"}, {.name = "secrets"}}}};
  EXPECT_EQ(Ask<MetadataApi>("node-1", twice).response.topics.size(), 1u);
}

TEST_F(VisibilityTest, OffsetsOfDeniedTopicsBeginNoTransaction) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kRead, Resource::Group("g"));
  Grant(Operation::kWrite, Resource::TransactionalId("tx"));
  const std::string node = TransactionCoordinator("tx");
  const auto producer = Ask<InitProducerIdApi>(node, {"tx", 60'000}).response;
  const auto state_after_commit_of = [&](std::string_view topic) {
    Ask<TxnOffsetCommitApi>(GroupCoordinator("g"),
                            {.transactional_id = "tx",
                             .group_id = "g",
                             .producer_id = producer.producer_id,
                             .producer_epoch = producer.producer_epoch,
                             .topics = {{.name = topic, .partitions = {{}}}}},
                            5);
    const auto described = Ask<DescribeTransactionsApi>(node, {{"tx"}});
    return std::string(described.response.transaction_states.at(0).transaction_state);
  };
  EXPECT_EQ(state_after_commit_of("secrets"), "Empty");
  EXPECT_EQ(state_after_commit_of("orders"), "Ongoing");
}

TEST_F(VisibilityTest, ListingsAndAuthorizedOperationsFollowTheAcls) {
  constexpr int32_t kReadAndDescribe = 1 << 3 | 1 << 8;
  const auto metadata = Ask<MetadataApi>(
      "node-1", {.topics = std::nullopt, .include_topic_authorized_operations = true});
  ASSERT_EQ(metadata.response.topics.size(), 1u);
  EXPECT_EQ(metadata.response.topics[0].topic_authorized_operations, kReadAndDescribe);

  const auto page = Ask<DescribeTopicPartitionsApi>("node-1", {.response_partition_limit = 4});
  ASSERT_EQ(page.response.topics.size(), 1u);
  EXPECT_EQ(page.response.topics[0].topic_authorized_operations, kReadAndDescribe);
  EXPECT_FALSE(page.response.next_cursor) << "it would name the next topic";

  Grant(Operation::kCreate, Resource::Cluster());
  EXPECT_EQ(Ask<DescribeClusterApi>("node-1", {true}).response.cluster_authorized_operations, 0);
  Grant(Operation::kAlter, Resource::Cluster());
  EXPECT_EQ(Ask<DescribeClusterApi>("node-1", {true}).response.cluster_authorized_operations,
            1 << 5 | 1 << 7 | 1 << 8);
}

TEST_F(VisibilityTest, ANewTopicsConfigsNeedDescribeConfigs) {
  Grant(Operation::kCreate, Resource::Cluster());
  Grant(Operation::kDescribeConfigs, Resource::Topic("shown"));
  const auto created = Ask<CreateTopicsApi>("node-1", {{{"hidden", 1, 3}, {"shown", 1, 3}}});
  const auto& topics = created.response.topics;
  EXPECT_EQ(Named(topics.at(0).error_code), "NONE");
  EXPECT_EQ(Named(topics.at(0).topic_config_error_code), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_TRUE(topics.at(0).configs.value().empty());
  EXPECT_FALSE(topics.at(1).configs.value().empty());
}

TEST_F(VisibilityTest, AutomaticCreationNeedsDescribeAndCreate) {
  ActAs("admin");
  Ask<IncrementalAlterConfigsApi>("node-1",
                                  {{{4, "", {{"auto.create.topics.enable", 0, "true"}}}}});
  ASSERT_TRUE(security_.AwaitNodes());
  ActAs("bob");
  const auto ask = [&] {
    return Named(
        Ask<MetadataApi>("node-1", {{{{.name = "new"}}}}).response.topics.at(0).error_code);
  };
  Grant(Operation::kCreate, Resource::Topic("new"));
  EXPECT_EQ(ask(), "TOPIC_AUTHORIZATION_FAILED");
  Revoke(Operation::kCreate, Resource::Topic("new"));
  Grant(Operation::kWrite, Resource::Topic("new"));
  EXPECT_EQ(ask(), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_EQ(image().TopicNamed("new"), nullptr);
  Grant(Operation::kCreate, Resource::Topic("new"));
  EXPECT_EQ(ask(), "NONE");
}

TEST_F(VisibilityTest, ADeniedCallerDoesNotCreateTheInternalTopics) {
  Ask<FindCoordinatorApi>("node-1", {.coordinator_keys = {"g"}});
  EXPECT_EQ(image().TopicNamed(metadata::kOffsetsTopic), nullptr);
  Grant(Operation::kRead, Resource::Group("g"));
  const auto found = Ask<FindCoordinatorApi>("node-1", {.coordinator_keys = {"other", "g"}});
  EXPECT_EQ(Named(found.response.coordinators.at(0).error_code), "GROUP_AUTHORIZATION_FAILED");
  EXPECT_EQ(Named(found.response.coordinators.at(1).error_code), "NONE");
}

TEST_F(VisibilityTest, OffsetsAreCommittedAndListedTopicByTopic) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kRead, Resource::Group("g"));
  const std::string node = GroupCoordinator("g");
  const auto listed_topics = [&] {
    const OffsetFetchRequest all{.groups = {{.group_id = "g", .topics = std::nullopt}}};
    return Ask<OffsetFetchApi>(node, all).response.groups.at(0).topics.size();
  };
  const auto commit = Ask<OffsetCommitApi>(node, CommitOf("g", {"secrets", "orders"}));
  EXPECT_EQ(Named(commit.response.topics.at(0).partitions.at(0).error_code),
            "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_EQ(Named(commit.response.topics.at(1).partitions.at(0).error_code), "NONE");

  ActAs("admin");
  EXPECT_EQ(listed_topics(), 1u);
  Ask<OffsetCommitApi>(node, CommitOf("g", {"secrets"}));
  EXPECT_EQ(listed_topics(), 2u);
  ActAs("bob");
  EXPECT_EQ(listed_topics(), 1u);
  const auto named =
      Ask<OffsetFetchApi>(node, {.group_id = "g", .topics = {{{"secrets", {0}}}}}, 7);
  EXPECT_EQ(named.response.topics.at(0).partitions.at(0).committed_offset, -1);
}

TEST_F(VisibilityTest, OffsetsOfAShareGroupAreChangedAndListedTopicByTopic) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kAll, Resource::Group("g"));
  const std::string node = GroupCoordinator("g");
  const auto listed_topics = [&] {
    const auto all = Ask<DescribeShareGroupOffsetsApi>(node, {{{"g", std::nullopt}}});
    return all.response.groups.at(0).topics.size();
  };
  const AlterShareGroupOffsetsRequest alter{"g", {{"secrets", {{0, 7}}}, {"orders", {{0, 7}}}}};
  const auto altered = Ask<AlterShareGroupOffsetsApi>(node, alter);
  EXPECT_TRUE(altered.response.responses.at(0).topic_id.is_nil());
  ActAs("admin");
  EXPECT_EQ(listed_topics(), 1u);
  Ask<AlterShareGroupOffsetsApi>(node, alter);
  ActAs("bob");
  EXPECT_EQ(listed_topics(), 1u);
  DescribeShareGroupOffsetsRequest describe{.groups = {{.group_id = "g"}}};
  describe.groups[0].topics->push_back({"secrets", {0}});
  const auto named = Ask<DescribeShareGroupOffsetsApi>(node, describe);
  EXPECT_EQ(named.response.groups.at(0).topics.at(0).partitions.at(0).start_offset, -1);
  Ask<DeleteShareGroupOffsetsApi>(node, {"g", {{"secrets"}}});
  ActAs("admin");
  EXPECT_EQ(listed_topics(), 2u);
}

TEST_F(VisibilityTest, ARegularExpressionMatchesOnlyDescribableTopics) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kRead, Resource::Group("g"));
  const std::string node = GroupCoordinator("g");
  const auto joined = Ask<ConsumerGroupHeartbeatApi>(
      node, {.group_id = "g",
             .member_id = "m",
             .rebalance_timeout_ms = 60'000,
             .subscribed_topic_regex = ".*",
             .topic_partitions = std::vector<ConsumerGroupHeartbeatRequest::Topic>()});
  const auto& assigned = joined.response.assignment.value().topic_partitions;
  ASSERT_EQ(assigned.size(), 1u);
  EXPECT_EQ(TopicId(assigned[0].topic_id), TopicNamed("orders"));

  const auto described = Ask<DescribeGroupsApi>(node, {{"g"}, true});
  EXPECT_EQ(described.response.groups.at(0).authorized_operations, 1 << 3 | 1 << 8);
  Revoke(Operation::kRead, Resource::Topic("orders"));
  EXPECT_FALSE(Ask<DescribeGroupsApi>(node, {{"g"}}).frame.view().contains("orders"));
}

TEST_F(VisibilityTest, InternalTopicsOfAStreamsGroupAreCreatedWithTheMembersRights) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kRead, Resource::Group("app"));
  StreamsGroupHeartbeatRequest join{
      .group_id = "app", .member_id = "m", .rebalance_timeout_ms = 60'000};
  join.topology.emplace().subtopologies.push_back(
      {.subtopology_id = "0",
       .source_topics = {"orders"},
       .state_changelog_topics = {{"app-log", 0, 2, {{"cleanup.policy", "compact"}}}}});
  join.active_tasks = join.standby_tasks = join.warmup_tasks.emplace();
  const auto heartbeat = [&] {
    return Ask<StreamsGroupHeartbeatApi>(GroupCoordinator("app"), join);
  };
  EXPECT_EQ(Named(heartbeat().response.error_code), "TOPIC_AUTHORIZATION_FAILED");
  Grant(Operation::kDescribe, Resource::Topic("app-log"));
  EXPECT_TRUE(heartbeat().frame.view().contains("app-log cannot be created: not authorized"));
  EXPECT_EQ(image().TopicNamed("app-log"), nullptr);
  Grant(Operation::kCreate, Resource::Topic("app-log"));
  EXPECT_FALSE(heartbeat().frame.view().contains("cannot be created"));
  const TopicId log = TopicNamed("app-log");
  EXPECT_EQ(image().PartitionCount(log), image().PartitionCount(TopicNamed("orders")));
  EXPECT_EQ(image().partitions.Find({log, PartitionIndex(0)})->replicas.size(), 2u);
  EXPECT_TRUE(
      image().configs.Contains({metadata::ConfigScope::kTopic, log.ToString(), "cleanup.policy"}));
}

TEST_F(VisibilityTest, NoAclLetsAClientWriteToAnInternalTopic) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  Grant(Operation::kAll, Resource::Topic("*"));
  Grant(Operation::kAll, Resource::TransactionalId("*"));
  const auto produced =
      Ask<ProduceApi>(LeaderOf(metadata::kOffsetsTopic, 0), ProduceOf(metadata::kOffsetsTopic));
  EXPECT_EQ(Named(produced.response.responses.at(0).partition_responses.at(0).error_code),
            "INVALID_TOPIC_EXCEPTION");
  const auto added = Ask<AddPartitionsToTxnApi>(TransactionCoordinator("tx"),
                                                {{}, "tx", 0, 0, {{metadata::kOffsetsTopic, {0}}}});
  const auto& result = added.response.results_by_topic_v3_and_below.at(0).results_by_partition;
  EXPECT_EQ(Named(result.at(0).partition_error_code), "TOPIC_AUTHORIZATION_FAILED");
}

}  // namespace
}  // namespace weir::kafka
