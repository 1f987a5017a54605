// SPDX-License-Identifier: Apache-2.0
// Every served API either has a case here, with the ACLs that it needs, or is listed as open.
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/kafka/authorization/acl_fixture.h"

namespace weir::kafka {
namespace {

using enum security::Operation;

// These tell a client how to connect and log in, or take its own metrics, and need no ACL.
const std::set<std::string_view> kOpenApis = {
    "ApiVersions",   "DescribeCluster",  "GetTelemetrySubscriptions",
    "PushTelemetry", "SaslAuthenticate", "SaslHandshake"};

// The everyday work of producers and consumers, which is not audited.
const std::set<std::string_view> kEverydayApis = {"AddOffsetsToTxn",
                                                  "AddPartitionsToTxn",
                                                  "ConsumerGroupHeartbeat",
                                                  "EndTxn",
                                                  "Fetch",
                                                  "FindCoordinator",
                                                  "Heartbeat",
                                                  "InitProducerId",
                                                  "JoinGroup",
                                                  "LeaveGroup",
                                                  "Metadata",
                                                  "OffsetFetch",
                                                  "OffsetForLeaderEpoch",
                                                  "Produce",
                                                  "ShareAcknowledge",
                                                  "ShareFetch",
                                                  "ShareGroupHeartbeat",
                                                  "StreamsGroupHeartbeat",
                                                  "StreamsGroupTopologyDescriptionUpdate",
                                                  "SyncGroup",
                                                  "TxnOffsetCommit"};

// The outcome of a listing without items. Other outcomes are names of error codes.
constexpr std::string_view kEmpty = "empty";
constexpr std::string_view kTopicDenied = "TOPIC_AUTHORIZATION_FAILED";

constexpr auto kCluster = security::Resource::Cluster();
constexpr auto kOrders = security::Resource::Topic("orders");
constexpr auto kGroup = security::Resource::Group("g");
constexpr auto kTransaction = security::Resource::TransactionalId("tx");

struct Need {
  security::Operation operation;
  security::Resource resource;
  // The outcome without it.
  std::string_view denial = NameOf(DenialCodeOf(resource.type));
};

struct Case {
  int16_t api_key;
  // In the order in which they are checked.
  std::vector<Need> needs;
  std::function<std::string_view()> ask;
  // The outcome with all that it needs.
  std::string_view allowed = "NONE";

  std::string_view name() const { return ApiWithKey(api_key)->name; }
  bool is_for_tokens() const { return name().contains("DelegationToken"); }
};

security::Settings SettingsWith(security::AuthorizationMode mode, security::Protocol protocol) {
  security::Settings settings = cluster::SecuredSettings();
  settings.authorization.mode = mode;
  settings.protocols["kafka"] = protocol;
  settings.authentication.delegation_tokens.secret = "the secret of this test's tokens";
  return settings;
}

class EveryApiTest : public AclTest {
 protected:
  explicit EveryApiTest(security::AuthorizationMode mode = security::AuthorizationMode::kEnforce,
                        security::Protocol protocol = security::Protocol::kSaslSsl)
      : AclTest(SettingsWith(mode, protocol)), has_login_(UsesSasl(protocol)) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(AclTest::SetUp());
    ASSERT_TRUE(cluster_.CreateTopic("old", 1, 3, {}));
    if (has_login_) {
      ActAs("admin");
      token_ = Ask<CreateDelegationTokenApi>("node-1", {.owner_principal_type = std::nullopt,
                                                        .owner_principal_name = std::nullopt,
                                                        .max_lifetime_ms = -1})
                   .response.hmac;
      ActAs("bob");
    } else {
      principal_ = security::kAnonymous;
      ConnectWith({});
    }
    ASSERT_NO_FATAL_FAILURE(StartCoordinators());
    ASSERT_NO_FATAL_FAILURE(CreateGroupsAndTransaction());
    AddRecordCases();
    AddShareSessionCases();
    AddTopicCases();
    AddConfigCases();
    AddClusterCases();
    AddGroupCases();
    AddShareGroupCases();
    AddStreamsGroupCases();
    AddTransactionCases();
    AddSecurityCases();
    AddTokenCases();
  }

  std::vector<security::Acl> AclsFor(const std::vector<Need>& needs) const {
    std::vector<security::Acl> acls;
    for (const Need& need : needs) {
      acls.push_back(cluster::Allow(principal_, need.operation, need.resource));
    }
    return acls;
  }
  std::string_view AskWith(const std::vector<Need>& needs, const Case& each) {
    if (needs.empty()) return each.ask();
    EXPECT_TRUE(security_.AddAcls(AclsFor(needs)));
    const std::string_view outcome = each.ask();
    EXPECT_TRUE(security_.RemoveAcls(AclsFor(needs)));
    return outcome;
  }

  void ExpectAllRefusedWithoutEffect() {
    metadata::Image expected_image = image();
    const int64_t stored = StoredOffsets();
    for (const Case& each : cases_) {
      std::string_view expected = each.needs.empty() ? each.allowed : each.needs.front().denial;
      if (!has_login_ && each.is_for_tokens()) expected = "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED";
      EXPECT_NE(expected, "NONE") << each.name();
      EXPECT_EQ(each.ask(), expected) << each.name();
    }
    cluster_.world().RunFor(std::chrono::seconds(1));
    // The controller logs its answer to a request id, even if it refuses the request.
    expected_image.index = image().index;
    expected_image.requests = image().requests;
    EXPECT_TRUE(image() == expected_image);
    EXPECT_EQ(StoredOffsets(), stored);
  }

  std::vector<Case> cases_;

 private:
  // `outcome` reads an error code, or whether a listing has items, from the response.
  template <class Api, class Outcome>
  Case& Add(std::vector<Need> needs, std::string node, typename Api::Request request,
            Outcome outcome, std::optional<int> version = std::nullopt) {
    auto ask = [=, this]() -> std::string_view {
      const auto read = outcome(Ask<Api>(node, request, version).response);
      if constexpr (std::is_same_v<decltype(read), const bool>) {
        return read ? "NONE" : kEmpty;
      } else {
        return Named(read);
      }
    };
    return cases_.emplace_back(Api::Request::kMessage.api_key, std::move(needs), ask);
  }
  static constexpr auto kOwnCode = [](const auto& r) { return r.error_code; };
  static constexpr auto kOfResult = [](const auto& r) { return r.results.at(0).error_code; };
  static constexpr auto kOfResponse = [](const auto& r) { return r.responses.at(0).error_code; };
  static constexpr auto kOfTopic = [](const auto& r) { return r.topics.at(0).error_code; };
  static constexpr auto kOfGroup = [](const auto& r) { return r.groups.at(0).error_code; };
  static constexpr auto kHasTopics = [](const auto& r) { return !r.topics.empty(); };
  static constexpr auto kOfPartition = [](const auto& r) {
    return r.topics.at(0).partitions.at(0).error_code;
  };

  void CreateGroupsAndTransaction() {
    const auto acls =
        AclsFor({{kRead, Resource::Group("*")}, {kRead, kOrders}, {kWrite, kTransaction}});
    ASSERT_TRUE(security_.AddAcls(acls));
    for (const char* id : {"g", "old"}) {
      const auto commit = Ask<OffsetCommitApi>(GroupCoordinator(id), CommitOf(id, {"orders"}));
      ASSERT_EQ(Named(kOfPartition(commit.response)), "NONE");
    }
    producer_ =
        Ask<InitProducerIdApi>(TransactionCoordinator("tx"),
                               {.transactional_id = "tx", .transaction_timeout_ms = 600'000})
            .response;
    ASSERT_EQ(Named(producer_.error_code), "NONE");
    ASSERT_TRUE(security_.RemoveAcls(acls));
    Append("orders", 0, "first");
    cluster_.world().RunFor(std::chrono::seconds(1));
  }

  void AddRecordCases() {
    const std::string leader = LeaderOf("orders", 0);
    const auto of_fetch = [](const auto& r) {
      return r.responses.at(0).partitions.at(0).error_code;
    };
    Add<ProduceApi>({{kWrite, kOrders}}, leader, ProduceOf("orders"), [](const auto& r) {
      return r.responses.at(0).partition_responses.at(0).error_code;
    });
    Add<FetchApi>({{kRead, kOrders}}, leader, FetchOf("orders", {0}), of_fetch);
    FetchRequest as_replica = FetchOf("orders", {0});
    as_replica.replica_state.replica_id = 9;
    Add<FetchApi>({{kClusterAction, kCluster, kTopicDenied}}, leader, as_replica,
                  [=](const auto& r) { return r.error_code != 0 ? r.error_code : of_fetch(r); })
        .allowed = "INVALID_REQUEST";
    Add<ListOffsetsApi>({{kDescribe, kOrders}}, leader,
                        {.replica_id = -1, .topics = {{"orders", {{.timestamp = -1}}}}},
                        kOfPartition);
    const OffsetForLeaderEpochRequest epoch{.replica_id = -1, .topics = {{"orders", {{}}}}};
    Add<OffsetForLeaderEpochApi>({{kDescribe, kOrders}}, leader, epoch, kOfPartition);
    Add<OffsetForLeaderEpochApi>({{kClusterAction, kCluster, kTopicDenied}}, leader, epoch,
                                 kOfPartition);
    Add<DescribeProducersApi>({{kRead, kOrders}}, leader, {{{"orders", {0}}}}, kOfPartition);
    Add<DeleteRecordsApi>({{kDelete, kOrders}}, leader, {{{"orders", {{0, 1}}}}, 10'000},
                          kOfPartition);
  }

  void AddShareSessionCases() {
    const std::string leader = LeaderOf("orders", 0);
    const std::vector<Need> needs = {{kRead, Resource::Group("none")}, {kRead, kOrders}};
    const auto of_share = [](const auto& r) {
      return r.error_code != 0 ? r.error_code : r.responses.at(0).partitions.at(0).error_code;
    };
    const ShareFetchRequest opening{.group_id = "none", .member_id = "m"};
    ShareFetchRequest fetch = opening;
    fetch.max_records = 1;
    fetch.topics = {{TopicNamed("orders"), {{0}}}};
    Add<ShareFetchApi>(needs, leader, fetch, of_share).allowed = "UNKNOWN_TOPIC_OR_PARTITION";
    Case& acknowledge = Add<ShareAcknowledgeApi>(
        needs, leader, {"none", "m", 1, false, {{TopicNamed("orders"), {{0}}}}}, of_share);
    acknowledge.ask = [=, this, ask = acknowledge.ask] {
      Ask<ShareFetchApi>(leader, opening);
      return ask();
    };
  }

  void AddTopicCases() {
    const Need listed{kDescribe, kOrders, kEmpty};
    Add<MetadataApi>({{kDescribe, kOrders}}, "node-1", {{{{.name = "orders"}}}}, kOfTopic);
    Add<MetadataApi>({listed}, "node-1", {.topics = std::nullopt}, kHasTopics);
    Add<DescribeTopicPartitionsApi>({{kDescribe, kOrders}}, "node-1", {{{"orders"}}}, kOfTopic);
    Add<DescribeTopicPartitionsApi>({listed}, "node-1", {}, kHasTopics);
    Add<CreateTopicsApi>({{kCreate, Resource::Topic("new")}}, "node-1", {{{"new", 1, 3}}},
                         kOfTopic);
    Add<CreateTopicsApi>({{kCreate, kCluster, kTopicDenied}}, "node-1", {{{"newer", 1, 3}}},
                         kOfTopic);
    Add<CreatePartitionsApi>({{kAlter, Resource::Topic("old")}}, "node-1",
                             {{{"old", 2, std::nullopt}}}, kOfResult);
    Add<DeleteTopicsApi>({{kDelete, Resource::Topic("old")}}, "node-1",
                         {{{.topic_id = TopicNamed("old")}}}, kOfResponse);
    Add<DeleteTopicsApi>({{kDelete, Resource::Topic("new")}}, "node-1", {{{"new"}}}, kOfResponse);
    Add<DeleteTopicsApi>({{kDelete, kCluster, kTopicDenied}}, "node-1", {{{"newer"}}}, kOfResponse);
  }

  void AddConfigCases() {
    struct Subject {
      Resource resource;
      int8_t type;
      std::string_view name;
      std::string_view key;
    };
    for (const auto& [resource, type, name, key] :
         {Subject{kOrders, 2, "orders", "retention.ms"},
          Subject{kCluster, 4, "", "log.retention.ms"}, Subject{kCluster, 16, "all", "metrics"},
          Subject{kGroup, 32, "g", "consumer.session.timeout.ms"}}) {
      Add<DescribeConfigsApi>({{kDescribeConfigs, resource}}, "node-1", {{{type, name}}},
                              kOfResult);
      Add<AlterConfigsApi>({{kAlterConfigs, resource}}, "node-1", {{{type, name, {}}}},
                           kOfResponse);
      Add<IncrementalAlterConfigsApi>({{kAlterConfigs, resource}}, "node-1",
                                      {{{type, name, {{key, 1, std::nullopt}}}}}, kOfResponse);
    }
    Add<ListConfigResourcesApi>({{kDescribeConfigs, kCluster}}, "node-1", {}, kOwnCode);
  }

  // Most ask for something that the controller refuses, but only after it has authorized them.
  void AddClusterCases() {
    const Need alter{kAlter, kCluster};
    const Need describe{kDescribe, kCluster};
    const Uuid directory = Uuid::FromRandom(1, 2);
    Add<DescribeLogDirsApi>({describe}, "node-1", {}, kOwnCode);
    Add<DescribeQuorumApi>({describe}, "node-1", {}, kOwnCode);
    Add<ListPartitionReassignmentsApi>({describe}, "node-1", {}, kOwnCode);
    Add<AlterPartitionReassignmentsApi>(
        {alter}, "node-1", {.topics = {{"orders", {{1, std::nullopt}}}}},
        [](const auto& r) { return r.responses.at(0).partitions.at(0).error_code; })
        .allowed = "NO_REASSIGNMENT_IN_PROGRESS";
    Add<ElectLeadersApi>(
        {alter}, "node-1", {.topic_partitions = {{{"orders", {1}}}}},
        [](const auto& r) {
          return r.replica_election_results.at(0).partition_result.at(0).error_code;
        })
        .allowed = "ELECTION_NOT_NEEDED";
    Add<AlterReplicaLogDirsApi>(
        {alter}, "node-1", {{{"/nowhere", {{"orders", {0}}}}}},
        [](const auto& r) { return r.results.at(0).partitions.at(0).error_code; })
        .allowed = "LOG_DIR_NOT_FOUND";
    Add<UpdateFeaturesApi>(
        {alter}, "node-1",
        {.feature_updates = {{"metadata",
                              static_cast<int16_t>(*image().features.Find("metadata"))}}},
        kOwnCode);
    Add<UnregisterBrokerApi>({alter}, "node-1", {99}, kOwnCode).allowed =
        "BROKER_ID_NOT_REGISTERED";
    Add<AddRaftVoterApi>({alter}, "node-1",
                         {.voter_id = 1,
                          .voter_directory_id = directory,
                          .listeners = {{"CONTROLLER", "controller-9", 9090}}},
                         kOwnCode)
        .allowed = "DUPLICATE_VOTER";
    Add<RemoveRaftVoterApi>({alter}, "node-1", {.voter_id = 99, .voter_directory_id = directory},
                            kOwnCode)
        .allowed = "VOTER_NOT_FOUND";
  }

  void AddGroupCases() {
    const std::string node = GroupCoordinator("g");
    const Need read{kRead, kGroup};
    const auto of_key = [](const auto& r) { return r.coordinators.at(0).error_code; };
    const auto has_groups = [](const auto& r) { return !r.groups.empty(); };
    Add<FindCoordinatorApi>({{kDescribe, kGroup}}, node, {.coordinator_keys = {"g"}}, of_key);
    Add<FindCoordinatorApi>({{kDescribe, kGroup}}, node, {.key = "g"}, kOwnCode, 3);
    Add<FindCoordinatorApi>({{kDescribe, kTransaction}}, node,
                            {.key_type = 1, .coordinator_keys = {"tx"}}, of_key);
    Add<OffsetCommitApi>({read, {kRead, kOrders}}, node, CommitOf("g", {"orders"}), kOfPartition);
    Add<OffsetFetchApi>(
        {{kDescribe, kGroup}, {kDescribe, kOrders}}, node,
        {.group_id = "g", .topics = {{{"orders", {0}}}}},
        [](const auto& r) { return r.error_code != 0 ? r.error_code : kOfPartition(r); }, 7);
    Add<OffsetDeleteApi>(
        {{kDelete, kGroup}, {kRead, kOrders}}, node, {"g", {{"orders", {{1}}}}},
        [](const auto& r) { return r.error_code != 0 ? r.error_code : kOfPartition(r); });
    Add<DescribeGroupsApi>({{kDescribe, kGroup}}, node, {{"g"}}, kOfGroup);
    Add<ListGroupsApi>({{kDescribe, kGroup, kEmpty}}, node, {}, has_groups);
    Add<ListGroupsApi>({{kDescribe, kCluster, kEmpty}}, node, {}, has_groups);
    Add<DeleteGroupsApi>({{kDelete, Resource::Group("old")}}, GroupCoordinator("old"), {{"old"}},
                         kOfResult);
    Add<JoinGroupApi>({read}, node,
                      {.group_id = "g",
                       .session_timeout_ms = 10'000,
                       .protocol_type = "consumer",
                       .protocols = {{"range", ""}}},
                      kOwnCode)
        .allowed = "MEMBER_ID_REQUIRED";
    Add<SyncGroupApi>({read}, node, {"g", 1, "m"}, kOwnCode, 4).allowed = "UNKNOWN_MEMBER_ID";
    Add<HeartbeatApi>({read}, node, {"g", 1, "m"}, kOwnCode).allowed = "UNKNOWN_MEMBER_ID";
    Add<LeaveGroupApi>({read}, node, {.group_id = "g", .members = {{"m"}}}, kOwnCode);
    Add<ConsumerGroupHeartbeatApi>(
        {{kRead, Resource::Group("c")}, {kDescribe, kOrders}}, GroupCoordinator("c"),
        {.group_id = "c",
         .member_id = "m",
         .rebalance_timeout_ms = 60'000,
         .subscribed_topic_names = {{std::string_view("orders")}},
         .topic_partitions = std::vector<ConsumerGroupHeartbeatRequest::Topic>()},
        kOwnCode);
    Add<ConsumerGroupDescribeApi>({{kDescribe, Resource::Group("c")}, {kDescribe, kOrders}},
                                  GroupCoordinator("c"), {{"c"}}, kOfGroup);
  }

  void AddShareGroupCases() {
    const Resource busy = Resource::Group("s");
    Add<ShareGroupHeartbeatApi>({{kRead, busy}, {kDescribe, kOrders}}, GroupCoordinator("s"),
                                {.group_id = "s",
                                 .member_id = "m",
                                 .subscribed_topic_names = {{std::string_view("orders")}}},
                                kOwnCode);
    Add<ShareGroupDescribeApi>({{kDescribe, busy}, {kDescribe, kOrders}}, GroupCoordinator("s"),
                               {{"s"}}, kOfGroup);
    const Resource idle = Resource::Group("q");
    const std::string node = GroupCoordinator("q");
    Add<AlterShareGroupOffsetsApi>(
        {{kRead, idle}, {kRead, kOrders}}, node, {"q", {{"orders", {{0, 1}}}}}, [](const auto& r) {
          return r.error_code != 0 ? r.error_code : r.responses.at(0).partitions.at(0).error_code;
        });
    DescribeShareGroupOffsetsRequest describe{.groups = {{.group_id = "q"}}};
    describe.groups[0].topics->push_back({"orders", {0}});
    Add<DescribeShareGroupOffsetsApi>(
        {{kDescribe, idle}, {kDescribe, kOrders}}, node, describe, [](const auto& r) {
          return kOfGroup(r) != 0 ? kOfGroup(r) : kOfPartition(r.groups.at(0));
        });
    Add<DeleteShareGroupOffsetsApi>(
        {{kDelete, idle}, {kRead, kOrders}}, node, {"q", {{"orders"}}},
        [](const auto& r) { return r.error_code != 0 ? r.error_code : kOfResponse(r); });
  }

  void AddStreamsGroupCases() {
    const Resource application = Resource::Group("app");
    const std::string node = GroupCoordinator("app");
    StreamsGroupHeartbeatRequest join{
        .group_id = "app", .member_id = "m", .rebalance_timeout_ms = 60'000};
    join.topology.emplace().subtopologies.push_back({"0", {"orders"}});
    join.active_tasks = join.standby_tasks = join.warmup_tasks.emplace();
    Add<StreamsGroupHeartbeatApi>({{kRead, application}, {kDescribe, kOrders}}, node, join,
                                  kOwnCode);
    Add<StreamsGroupDescribeApi>({{kDescribe, application}, {kDescribe, kOrders}}, node, {{"app"}},
                                 kOfGroup);
    Add<StreamsGroupTopologyDescriptionUpdateApi>({{kRead, application}}, node, {"app", "m"},
                                                  kOwnCode)
        .allowed = "UNSUPPORTED_VERSION";
  }

  void AddTransactionCases() {
    const std::string node = TransactionCoordinator("tx");
    const Need write{kWrite, kTransaction};
    const int64_t id = producer_.producer_id;
    const int16_t epoch = producer_.producer_epoch;
    Add<InitProducerIdApi>({{kIdempotentWrite, kCluster}}, node, {std::nullopt}, kOwnCode);
    Add<InitProducerIdApi>({{kWrite, kOrders, "CLUSTER_AUTHORIZATION_FAILED"}}, node,
                           {std::nullopt}, kOwnCode);
    Add<InitProducerIdApi>({{kWrite, Resource::TransactionalId("other")}},
                           TransactionCoordinator("other"), {"other", 60'000}, kOwnCode);
    Add<DescribeTransactionsApi>({{kDescribe, kTransaction}}, node, {{"tx"}}, [](const auto& r) {
      return r.transaction_states.at(0).error_code;
    });
    Add<AddPartitionsToTxnApi>({write, {kWrite, kOrders}}, node,
                               {{}, "tx", id, epoch, {{"orders", {0}}}}, [](const auto& r) {
                                 return r.results_by_topic_v3_and_below.at(0)
                                     .results_by_partition.at(0)
                                     .partition_error_code;
                               });
    Add<AddOffsetsToTxnApi>({write, {kRead, kGroup}}, node, {"tx", id, epoch, "g"}, kOwnCode);
    Add<TxnOffsetCommitApi>(
        {write, {kRead, kGroup}, {kRead, kOrders}}, GroupCoordinator("g"),
        {"tx", "g", id, epoch, -1, "", std::nullopt, {{.name = "orders", .partitions = {{}}}}},
        kOfPartition, 4);
    Add<DescribeTransactionsApi>(
        {{kDescribe, kTransaction, kEmpty}, {kDescribe, kOrders, kEmpty}}, node, {{"tx"}},
        [](const auto& r) { return kHasTopics(r.transaction_states.at(0)); });
    Add<ListTransactionsApi>({{kDescribe, kTransaction, kEmpty}}, node, {},
                             [](const auto& r) { return !r.transaction_states.empty(); });
    Add<EndTxnApi>({write}, node, {"tx", id, epoch, false}, kOwnCode, 4);
    for (const Operation operation : {kAlter, kClusterAction}) {
      Add<WriteTxnMarkersApi>({{operation, kCluster}}, LeaderOf("orders", 0),
                              {{{id, epoch, true, {{"orders", {0}}}}}},
                              [](const auto& r) { return kOfPartition(r.markers.at(0)); })
          .allowed = "INVALID_REQUEST";
    }
  }

  void AddSecurityCases() {
    constexpr int8_t kAny = 1;
    const Need alter{kAlter, kCluster};
    Add<CreateAclsApi>({alter}, "node-1", {{{2, "orders", 3, "User:carol", "*", 3, 3}}}, kOfResult);
    Add<DescribeAclsApi>({{kDescribe, kCluster}}, "node-1",
                         {kAny, std::nullopt, kAny, std::nullopt, std::nullopt, kAny, kAny},
                         kOwnCode);
    Add<DeleteAclsApi>({alter}, "node-1",
                       {{{kAny, std::nullopt, kAny, "User:carol", std::nullopt, kAny, kAny}}},
                       [](const auto& r) { return r.filter_results.at(0).error_code; });
    Add<AlterUserScramCredentialsApi>({alter}, "node-1",
                                      {.upsertions = {{"carol", 1, 4096, "sixteen salt bytes",
                                                       "32 bytes of a salted password..."}}},
                                      kOfResult);
    Add<DescribeUserScramCredentialsApi>({{kDescribe, kCluster}}, "node-1", {}, kOwnCode);
    Add<AlterClientQuotasApi>(
        {{kAlterConfigs, kCluster}}, "node-1",
        {{{.entity = {{"user", "carol"}}, .ops = {{"producer_byte_rate", 1e6}}}}},
        [](const auto& r) { return r.entries.at(0).error_code; });
    Add<DescribeClientQuotasApi>({{kDescribeConfigs, kCluster}}, "node-1", {}, kOwnCode);
  }

  // No ACL lets a user renew or expire the token of another.
  void AddTokenCases() {
    constexpr Resource kAdmin{security::ResourceType::kUser, "User:admin"};
    Add<DescribeDelegationTokenApi>({{kDescribeTokens, kAdmin, kEmpty}}, "node-1", {std::nullopt},
                                    kOwnCode)
        .ask = [this] {
      const auto described = Ask<DescribeDelegationTokenApi>("node-1", {std::nullopt});
      const bool is_empty = described.response.error_code == 0 && described.response.tokens.empty();
      return is_empty ? kEmpty : Named(described.response.error_code);
    };
    Add<RenewDelegationTokenApi>({}, "node-1", {token_, -1}, kOwnCode).allowed =
        "DELEGATION_TOKEN_OWNER_MISMATCH";
    Add<ExpireDelegationTokenApi>({}, "node-1", {token_, -1}, kOwnCode).allowed =
        "DELEGATION_TOKEN_OWNER_MISMATCH";
    Add<CreateDelegationTokenApi>({{kCreateTokens, kAdmin}}, "node-1", {"User", "admin", {}, -1},
                                  kOwnCode);
  }

  const bool has_login_;
  std::string token_ = "none";
  InitProducerIdResponse producer_;
};

TEST_F(EveryApiTest, RefusesAUserWithoutAcls) {
  std::set<std::string_view> covered = kOpenApis;
  for (const Case& each : cases_) covered.insert(each.name());
  for (const Api& api : Apis()) {
    EXPECT_TRUE(covered.contains(api.name)) << api.name << " needs a case in this test";
  }
  ExpectAllRefusedWithoutEffect();
}

TEST_F(EveryApiTest, NeedsExactlyTheAclsOfItsCase) {
  for (const Case& each : cases_) {
    for (size_t missing = 0; missing < each.needs.size(); ++missing) {
      std::vector<Need> others = each.needs;
      others.erase(others.begin() + static_cast<ptrdiff_t>(missing));
      EXPECT_EQ(AskWith(others, each), each.needs[missing].denial) << each.name();
    }
    EXPECT_EQ(AskWith(each.needs, each), each.allowed) << each.name();
  }
}

TEST_F(EveryApiTest, LeavesAnAuditEventIfItChangesSomething) {
  // With the same client id, a commit would be folded with that of the set-up.
  ActAs("bob", "another client");
  const auto changes = [this] {
    // The first of some folded events is written within half a second.
    cluster_.world().RunFor(std::chrono::seconds(1));
    return audit_->LinesWith({R"("event":"change")", R"("principal":"User:bob")"}).size();
  };
  for (const Case& each : cases_) {
    const bool only_reads = each.name().contains("Describe") || each.name().starts_with("List");
    if (only_reads || kEverydayApis.contains(each.name())) continue;
    const size_t before = changes();
    AskWith(each.needs, each);
    EXPECT_GT(changes(), before) << each.name();
  }
  const std::string request = R"(name: \"orders\" partitions { partition_index: 0 offset: 1 })";
  EXPECT_EQ(audit_->LinesWith({"DeleteRecords", R"("outcome":"allowed")", request}).size(), 1U);
  EXPECT_EQ(audit_->LinesWith({"AlterReplicaLogDirs", "failed", "LOG_DIR_NOT_FOUND"}).size(), 1U);
}

TEST_F(EveryApiTest, AuditsTheRemovalOfAMemberButNotItsOwnLeaving) {
  Grant(kRead, kGroup);
  Ask<LeaveGroupApi>(GroupCoordinator("g"), {.group_id = "g", .members = {{"m"}}});
  EXPECT_TRUE(audit_->LinesWith({"LeaveGroup"}).empty());
  Ask<LeaveGroupApi>(GroupCoordinator("g"), {.group_id = "g", .members = {{"", "instance"}}});
  EXPECT_EQ(audit_->LinesWith({"LeaveGroup", "instance"}).size(), 1U);
}

TEST_F(EveryApiTest, EndsAConnectionThatHasNotLoggedIn) {
  ConnectWith({});
  for (const Api& api : Apis()) {
    const std::string_view name = api.name;
    if (name == "ApiVersions" || name.starts_with("Sasl")) continue;
    const Message& message = *api.request;
    std::vector<std::max_align_t> request(message.bytes / sizeof(std::max_align_t) + 1);
    message.construct(request.data());
    const auto client = Connect("node-1");
    client->SendForNoAnswer({&message, api.served().last, request.data()});
    message.destroy(request.data());
    EXPECT_TRUE(EndsWithin(*client, std::chrono::seconds(1))) << name;
    EXPECT_EQ(client->received_bytes(), 0u) << name;
  }
}

class EveryApiOnPlaintextTest : public EveryApiTest {
 protected:
  EveryApiOnPlaintextTest()
      : EveryApiTest(security::AuthorizationMode::kEnforce, security::Protocol::kPlaintext) {}
};

TEST_F(EveryApiOnPlaintextTest, RefusesAnAnonymousCaller) { ExpectAllRefusedWithoutEffect(); }

class EveryApiInLogModeTest : public EveryApiTest {
 protected:
  EveryApiInLogModeTest() : EveryApiTest(security::AuthorizationMode::kLog) {}
  int64_t WouldDeny() { return Audited(&access::AuditCounts::would_deny); }
};

TEST_F(EveryApiInLogModeTest, IsServedAndRecordedWithoutAcls) {
  for (const Case& each : cases_) {
    if (each.is_for_tokens()) continue;
    const int64_t before = WouldDeny();
    EXPECT_EQ(each.ask(), each.allowed) << each.name();
    EXPECT_GT(WouldDeny(), before) << each.name();
  }
  EXPECT_EQ(Audited(&access::AuditCounts::denials), 0);
}

TEST_F(EveryApiInLogModeTest, IsNotRecordedWithItsAcls) {
  for (const Case& each : cases_) {
    const int64_t before = WouldDeny();
    EXPECT_EQ(AskWith(each.needs, each), each.allowed) << each.name();
    if (!each.needs.empty()) EXPECT_EQ(WouldDeny(), before) << each.name();
  }
}

}  // namespace
}  // namespace weir::kafka
