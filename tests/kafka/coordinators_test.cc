// SPDX-License-Identifier: Apache-2.0
// Groups and transactions request by request: what only a whole cluster can show.
#include <glog/logging.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "client/driver/admin.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/coordinators.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/cluster/consenting_call.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

namespace v1 = admin::v1;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;

std::string_view Word(int16_t code) { return weir::NameOf(static_cast<ErrorCode>(code)); }

// One group, "g", and one producer, "t", of protocol 1 unless a version says otherwise.
class CoordinatorsTest : public ReadingTest {
 protected:
  CoordinatorsTest() : ReadingTest({.disks = 2, .threads = 3}) {}

  void SetUp() override {
    ReadingTest::SetUp();
    v1::UpdateConfigsRequest few;
    few.set_name("configs/cluster");
    for (const char* topic : {"offsets.topic", "transaction.state.log"}) {
      v1::Config* config = few.add_set();
      config->set_key(std::string(topic) + ".num.partitions");
      config->set_value("3");
    }
    ASSERT_TRUE(Admin<v1::UpdateConfigsResponse>("Configs/UpdateConfigs", few));
    Settle();
    for (int8_t type : {kGroup, kTransaction}) Find(type);
    Settle();
    Init();
  }
  void Settle() { cluster_.world().RunFor(seconds(1)); }

  template <class Response>
  client::Outcome<Response> Admin(const std::string& method,
                                  const google::protobuf::MessageLite& request) {
    std::optional<client::Outcome<Response>> answer;
    cluster::CallWithConsent<Response>(cluster_.admin(), method, request,
                                       [&](auto got) { answer = std::move(got); });
    CHECK(cluster_.world().RunUntil([&] { return answer.has_value(); }, seconds(100)));
    return *answer;
  }
  std::string WhyNot(const std::string& method, const google::protobuf::MessageLite& request) {
    // An empty message reads any answer.
    const auto answer = Admin<v1::DeleteGroupResponse>(method, request);
    return answer ? "it was done" : answer.error().reason;
  }
  void Configure(const std::string& resource, const std::string& key, const std::string& value) {
    v1::UpdateConfigsRequest update;
    update.set_name("configs/" + resource);
    v1::Config* config = update.add_set();
    config->set_key(key);
    config->set_value(value);
    EXPECT_EQ(WhyNot("Configs/UpdateConfigs", update), "it was done");
    Settle();
  }
  std::string Find(int8_t type) {
    const std::string alive = cluster_.node("node-1") ? "node-1" : "node-2";
    const auto found = Ask<FindCoordinatorApi>(alive, {type == kGroup ? "g" : "t", type}, 3);
    EXPECT_EQ(Word(found.response.error_code), "NONE");
    return "node-" + std::to_string(found.response.node_id);
  }
  void KillAndStart(const std::string& node) {
    cluster_.Kill(node);
    Settle();
    cluster_.Restart(node);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
    Settle();
  }

  void Init() {
    const auto answer = Ask<InitProducerIdApi>(Find(kTransaction), {"t", 60'000}).response;
    ASSERT_EQ(Word(answer.error_code), "NONE");
    id_ = answer.producer_id;
    epoch_ = answer.producer_epoch;
  }
  void Enlist() {
    const auto answer =
        Ask<AddPartitionsToTxnApi>(Find(kTransaction), {{}, "t", id_, epoch_, {{"orders", {0}}}});
    const auto& topic = answer.response.results_by_topic_v3_and_below.at(0);
    EXPECT_EQ(Word(topic.results_by_partition.at(0).partition_error_code), "NONE");
  }
  std::string_view Produce(int32_t sequence, int version = 11,
                           const std::string& topic = "orders") {
    records::BatchBuilder batch;
    batch.SetAttributes(records::kTransactionalBit);
    batch.SetProducer(ProducerId(id_), ProducerEpoch(epoch_), sequence);
    batch.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
    const ProduceRequest request{"t", -1, 10'000, {{topic, {}, {{0, Pieces{batch.Build()}}}}}};
    const auto answer = Ask<ProduceApi>(LeaderOf(topic, 0), request, version);
    return Word(answer.response.responses.at(0).partition_responses.at(0).error_code);
  }
  std::string_view End(bool commits, int version = 4) {
    const auto answer = Ask<EndTxnApi>(Find(kTransaction), {"t", id_, epoch_, commits}, version);
    return Word(answer.response.error_code);
  }
  Received<FetchApi> ReadCommitted() {
    FetchRequest request = FetchOf("orders", {0});
    request.isolation_level = 1;
    request.max_wait_ms = 3000;
    return Ask<FetchApi>(LeaderOf("orders", 0), request);
  }
  int64_t StableEnd(int32_t replica_id = -1) {
    Settle();
    const ListOffsetsRequest request{.replica_id = replica_id,
                                     .isolation_level = 1,
                                     .topics = {{"orders", {{.timestamp = -1}}}}};
    return Ask<ListOffsetsApi>(LeaderOf("orders", 0), request)
        .response.topics.at(0)
        .partitions.at(0)
        .offset;
  }

  std::string_view Commit(const std::string& node, int64_t offset, int version = 9) {
    const OffsetCommitRequest request{.group_id = "g",
                                      .topics = {{"orders", TopicNamed("orders"), {{0, offset}}}}};
    return Word(Ask<OffsetCommitApi>(node, request, version)
                    .response.topics.at(0)
                    .partitions.at(0)
                    .error_code);
  }
  // As member "m" of the consumer protocol. Returns the heartbeat interval in milliseconds.
  int32_t JoinAsConsumer() {
    ConsumerGroupHeartbeatRequest request{
        .group_id = "g", .member_id = "m", .rebalance_timeout_ms = 60'000};
    request.subscribed_topic_names.emplace().emplace_back("orders");
    request.topic_partitions.emplace();
    const auto answer = Ask<ConsumerGroupHeartbeatApi>(Find(kGroup), request);
    EXPECT_EQ(Word(answer.response.error_code), "NONE");
    return answer.response.heartbeat_interval_ms;
  }
  // The stable offset, or why there is none.
  std::string OffsetAt(const std::string& node, int32_t partition = 0) {
    OffsetFetchRequest request{.group_id = "g", .require_stable = true};
    request.topics->push_back({"orders", {partition}});
    const auto answer = Ask<OffsetFetchApi>(node, request, 7).response;
    if (answer.error_code != 0) return std::string(Word(answer.error_code));
    const auto& its = answer.topics.at(0).partitions.at(0);
    if (its.error_code != 0) return std::string(Word(its.error_code));
    return std::to_string(its.committed_offset);
  }

  int64_t id_ = -1;
  int16_t epoch_ = -1;
};

TEST_F(CoordinatorsTest, OffsetsOfEveryVersionAreThereWithinASecondOfAKill) {
  const std::string first = Find(kGroup);
  for (int version = 2; version <= 10; ++version) {
    EXPECT_EQ(Commit(first, version, version), "NONE");
    EXPECT_EQ(OffsetAt(first), std::to_string(version));
  }
  EXPECT_EQ(Commit(first == "node-1" ? "node-2" : "node-1", 99), "NOT_COORDINATOR");
  cluster_.Kill(first);
  Settle();
  EXPECT_EQ(OffsetAt(Find(kGroup)), "10");
  cluster_.Restart(first);
  Settle();
}

TEST_F(CoordinatorsTest, OneThatWasDeposedUnawaresTellsNoStableOffset) {
  const std::string deposed = Find(kGroup);
  EXPECT_EQ(Commit(deposed, 1), "NONE");
  for (const auto& names : {cluster_.controller_names(), cluster_.node_names()}) {
    for (const std::string& other : names) {
      if (other != deposed) cluster_.world().network().Cut(deposed, other, sim::CutKind::kStalls);
    }
  }
  cluster_.world().RunFor(seconds(15));
  const PartitionId home = *metadata::HomeOf(image(), metadata::kOffsetsTopic, "g");
  EXPECT_EQ(Commit(LeaderOf(metadata::kOffsetsTopic, home.index.value()), 2), "NONE");
  EXPECT_EQ(OffsetAt(deposed), "NOT_COORDINATOR");
  EXPECT_EQ(OffsetAt(deposed), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(Word(Ask<HeartbeatApi>(deposed, {"g", 1, "m"}).response.error_code),
            "COORDINATOR_NOT_AVAILABLE")
      << "its members must look for the next one";
}

TEST_F(CoordinatorsTest, MembersDoNotSeeThatACoordinatorIsLoading) {
  const std::string first = Find(kGroup);
  const PartitionId home = *metadata::HomeOf(image(), metadata::kOffsetsTopic, "g");
  const auto& replicas = image().partitions.Find(home)->replicas;
  const std::string next = "node-" + std::to_string(replicas.at(1).node.value());
  const std::string last = "node-" + std::to_string(replicas.at(2).node.value());
  // The next leader gets a record that it cannot commit until the last replica answers.
  for (const std::string& node : {first, next}) {
    cluster_.world().network().Cut(node, last, sim::CutKind::kStalls);
  }
  const auto client = Connect(first);
  const OffsetCommitRequest commit{.group_id = "g", .topics = {{"orders", {}, {{0, 1}}}}};
  client->SendForNoAnswer(PartOf(commit, 9));
  cluster_.world().RunFor(milliseconds(200));
  cluster_.Kill(first);
  Settle();
  ASSERT_EQ(OffsetAt(next), "COORDINATOR_LOAD_IN_PROGRESS");
  EXPECT_EQ(Word(Ask<HeartbeatApi>(next, {"g", 1, "m"}).response.error_code), "NONE");
  EXPECT_EQ(Word(Ask<SyncGroupApi>(next, {"g", 1, "m"}, 4).response.error_code),
            "REBALANCE_IN_PROGRESS");
  cluster_.world().network().HealAll();
  cluster_.Restart(first);
  Settle();
}

// The parameter: whether a write arrives before the ISR shrinks, and stays in the log uncommitted.
class BelowMinIsrTest : public CoordinatorsTest, public testing::WithParamInterface<bool> {
 protected:
  void KillAllBut(const std::string& survivor, const std::function<void()>& write) {
    Configure("cluster", "min.insync.replicas", "2");
    for (const std::string& node : cluster_.node_names()) {
      if (node != survivor) cluster_.Kill(node);
    }
    if (GetParam()) write();
    cluster_.world().RunFor(seconds(2));
  }
  void RestartAllBut(const std::string& survivor) {
    for (const std::string& node : cluster_.node_names()) {
      if (node != survivor) cluster_.Restart(node);
    }
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
    Settle();
  }
};

TEST_P(BelowMinIsrTest, GroupsAreListedAndDescribedAndMembersGoOn) {
  const std::string node = Find(kGroup);
  EXPECT_EQ(Commit(node, 1), "NONE");
  const auto joined = Ask<JoinGroupApi>(node,
                                        {.group_id = "g",
                                         .session_timeout_ms = 60'000,
                                         .protocol_type = "any",
                                         .protocols = {{"any", ""}}},
                                        3);
  const std::string_view member = joined.response.member_id;
  Ask<SyncGroupApi>(node, {"g", 1, member}, 4);
  auto commit = [&] {
    const OffsetCommitRequest request{.group_id = "g",
                                      .generation_id_or_member_epoch = 1,
                                      .member_id = member,
                                      .topics = {{"orders", {}, {{0, 2}}}}};
    const auto answer = Ask<OffsetCommitApi>(node, request, 9);
    return Word(answer.response.topics.at(0).partitions.at(0).error_code);
  };
  KillAllBut(node, [&] { EXPECT_EQ(commit(), "NOT_COORDINATOR"); });

  EXPECT_EQ(commit(), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(Word(Ask<HeartbeatApi>(node, {"g", 1, member}).response.error_code), "NONE");
  EXPECT_EQ(Ask<ListGroupsApi>(node, {}).response.groups.size(), 1U);
  const auto described = Ask<DescribeGroupsApi>(node, {.groups = {"g"}});
  EXPECT_EQ(described.response.groups.at(0).group_state, "Stable");
  OffsetFetchRequest fetch{.group_id = "g"};
  fetch.topics->push_back({"orders", {0}});
  const auto fetched = Ask<OffsetFetchApi>(node, fetch, 7);
  ASSERT_EQ(Word(fetched.response.error_code), "NONE");
  EXPECT_EQ(fetched.response.topics.at(0).partitions.at(0).committed_offset, 1);
  EXPECT_EQ(OffsetAt(node), "COORDINATOR_NOT_AVAILABLE");

  RestartAllBut(node);
  EXPECT_EQ(commit(), "NONE");
}

TEST_P(BelowMinIsrTest, TransactionsAreListedAndDescribed) {
  const std::string node = Find(kTransaction);
  Enlist();
  auto end = [&] {
    return Word(Ask<EndTxnApi>(node, {"t", id_, epoch_, true}, 4).response.error_code);
  };
  KillAllBut(node, [&] { EXPECT_EQ(end(), "NOT_COORDINATOR"); });

  EXPECT_EQ(end(), "COORDINATOR_NOT_AVAILABLE");
  EXPECT_EQ(Ask<ListTransactionsApi>(node, {}).response.transaction_states.size(), 1U);
  const auto described = Ask<DescribeTransactionsApi>(node, {.transactional_ids = {"t"}});
  EXPECT_EQ(described.response.transaction_states.at(0).transaction_state, "Ongoing");

  RestartAllBut(node);
  EXPECT_EQ(end(), "NONE");
}

INSTANTIATE_TEST_SUITE_P(WithAWriteInFlight, BelowMinIsrTest, testing::Bool());

TEST_F(CoordinatorsTest, ARefusedCommitGetsTheCodeThatItsVersionKnows) {
  auto commit = [&](int version) {
    const OffsetCommitRequest request{.group_id = "g",
                                      .generation_id_or_member_epoch = 1,
                                      .member_id = "m",
                                      .topics = {{"orders", TopicNamed("orders"), {{0, 5}}}}};
    const auto answer = Ask<OffsetCommitApi>(Find(kGroup), request, version);
    return Word(answer.response.topics.at(0).partitions.at(0).error_code);
  };
  auto commit_in_transaction = [&](int version) {
    const TxnOffsetCommitRequest request{.transactional_id = "t",
                                         .group_id = "g",
                                         .producer_id = id_,
                                         .producer_epoch = epoch_,
                                         .generation_id_or_member_epoch = 99,
                                         .member_id = "m",
                                         .topics = {{"orders", TopicNamed("orders"), {{0, 5}}}}};
    const auto answer = Ask<TxnOffsetCommitApi>(Find(kGroup), request, version);
    return Word(answer.response.topics.at(0).partitions.at(0).error_code);
  };
  EXPECT_EQ(commit(8), "ILLEGAL_GENERATION");
  EXPECT_EQ(commit(9), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(commit_in_transaction(3), "INVALID_TXN_STATE");
  EXPECT_EQ(commit_in_transaction(4), "TRANSACTION_ABORTABLE");
  EXPECT_EQ(commit_in_transaction(5), "ILLEGAL_GENERATION");
  EXPECT_EQ(commit_in_transaction(6), "GROUP_ID_NOT_FOUND");
  JoinAsConsumer();
  EXPECT_EQ(commit_in_transaction(5), "ILLEGAL_GENERATION");
  EXPECT_EQ(commit_in_transaction(6), "STALE_MEMBER_EPOCH");
}

TEST_F(CoordinatorsTest, ACommitNamesWhatIsUnknownEvenWhereItIsRefused) {
  for (const int32_t generation : {-1, 1}) {
    const OffsetCommitRequest request{
        .group_id = "g",
        .generation_id_or_member_epoch = generation,
        .topics = {{"", TopicNamed("orders"), {{99, 5}}}, {"", Uuid::FromRandom(7, 7), {{0, 5}}}}};
    const auto topics = Ask<OffsetCommitApi>(Find(kGroup), request, 10).response.topics;
    EXPECT_EQ(Word(topics.at(0).partitions.at(0).error_code), "UNKNOWN_TOPIC_OR_PARTITION");
    EXPECT_EQ(Word(topics.at(1).partitions.at(0).error_code), "UNKNOWN_TOPIC_ID");
  }
}

TEST_F(CoordinatorsTest, MalformedRequestsGetKafkasCodes) {
  const PartitionId home = *metadata::HomeOf(image(), metadata::kOffsetsTopic, "");
  const std::string of_empty_id = LeaderOf(metadata::kOffsetsTopic, home.index.value());
  const std::string node = Find(kGroup);
  auto code = [](const auto& answer) { return Word(answer.response.error_code); };
  EXPECT_EQ(code(Ask<HeartbeatApi>(of_empty_id, {"", 1, "m"})), "INVALID_GROUP_ID");
  EXPECT_EQ(code(Ask<SyncGroupApi>(of_empty_id, {"", 1, "m"}, 4)), "INVALID_GROUP_ID");
  EXPECT_EQ(code(Ask<LeaveGroupApi>(of_empty_id, {"", "m"}, 2)), "INVALID_GROUP_ID");
  EXPECT_EQ(code(Ask<OffsetDeleteApi>(of_empty_id, {""})), "INVALID_GROUP_ID");
  EXPECT_EQ(code(Ask<ConsumerGroupHeartbeatApi>(of_empty_id, {"", "m", 1})), "INVALID_REQUEST");
  EXPECT_EQ(code(Ask<ConsumerGroupHeartbeatApi>(node, {"g", "", 1})), "INVALID_REQUEST");
  EXPECT_EQ(code(Ask<ConsumerGroupHeartbeatApi>(node, {"g", "m", 1})), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(code(Ask<SyncGroupApi>(node, {"g", 1, "m"}, 5)), "INCONSISTENT_GROUP_PROTOCOL");
  EXPECT_FALSE(Ask<JoinGroupApi>(node, {"g"}, 7).response.protocol_name);
  EXPECT_EQ(code(Ask<InitProducerIdApi>(Find(kTransaction), {"t", 60'000, id_, -1})),
            "INVALID_REQUEST");
  JoinAsConsumer();
  const OffsetCommitRequest commit{
      .group_id = "g", .member_id = "m", .topics = {{"orders", {}, {{0, 5}}}}};
  const auto too_old = Ask<OffsetCommitApi>(node, commit, 8);
  EXPECT_EQ(Word(too_old.response.topics.at(0).partitions.at(0).error_code), "UNSUPPORTED_VERSION");
}

TEST_F(CoordinatorsTest, AnOffsetExpiresAfterTheRetentionTimeOfItsCommit) {
  Configure("cluster", "offsets.retention.check.interval.ms", "1000");
  const OffsetCommitRequest request{
      .group_id = "g", .retention_time_ms = 3000, .topics = {{"orders", {}, {{0, 5}}}}};
  Ask<OffsetCommitApi>(Find(kGroup), request, 4);
  Settle();
  EXPECT_EQ(OffsetAt(Find(kGroup)), "5");
  cluster_.world().RunFor(seconds(10));
  EXPECT_EQ(OffsetAt(Find(kGroup)), "-1");
}

TEST_F(CoordinatorsTest, AGroupMayBeNamedTwiceButNotWithoutLimit) {
  const std::string node = Find(kGroup);
  EXPECT_EQ(Commit(node, 5), "NONE");
  const auto described = Ask<DescribeGroupsApi>(node, {{"g", "g", "g", "g", "g"}});
  EXPECT_EQ(described.response.groups.at(0).group_state, "Empty");
  EXPECT_EQ(described.response.groups.at(1).group_state, "Empty");
  EXPECT_EQ(Word(described.response.groups.at(4).error_code), "INVALID_REQUEST");
  const OffsetFetchRequest::Group all{.group_id = "g", .topics = std::nullopt};
  const auto fetched = Ask<OffsetFetchApi>(node, {.groups = {all, all}}, 8);
  ASSERT_EQ(fetched.response.groups.size(), 2U);
  for (const auto& group : fetched.response.groups) {
    EXPECT_EQ(group.topics.at(0).partitions.at(0).committed_offset, 5);
  }
  const auto deleted = Ask<DeleteGroupsApi>(node, {.groups_names = {"g", "g"}});
  ASSERT_EQ(deleted.response.results.size(), 1U);
  EXPECT_EQ(Word(deleted.response.results[0].error_code), "NONE");
}

TEST_F(CoordinatorsTest, AGroupsOwnSettingReachesItsMembers) {
  EXPECT_EQ(JoinAsConsumer(), 5000);
  Configure("groups/g", "consumer.heartbeat.interval.ms", "7000");
  KillAndStart(Find(kGroup));
  EXPECT_EQ(JoinAsConsumer(), 7000);
}

TEST_F(CoordinatorsTest, AnIdleProducerIsForgottenAfterItsExpiration) {
  auto produce = [&] {
    records::BatchBuilder batch;
    batch.SetProducer(ProducerId(id_), ProducerEpoch(0), 0);
    batch.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
    const ProduceRequest request{
        std::nullopt, -1, 10'000, {{"orders", {}, {{0, Pieces{batch.Build()}}}}}};
    const auto answer = Ask<ProduceApi>(LeaderOf("orders", 0), request, 11);
    return answer.response.responses.at(0).partition_responses.at(0).base_offset;
  };
  Configure("cluster", "producer.id.expiration.ms", "10000");
  EXPECT_EQ(produce(), 0);
  Settle();
  EXPECT_EQ(produce(), 0) << "a duplicate";
  cluster_.world().RunFor(seconds(11));
  EXPECT_EQ(produce(), 1);
}

TEST_F(CoordinatorsTest, TwoCommitsOfOneTransactionOutliveAKill) {
  auto commit = [&](int32_t partition) {
    const TxnOffsetCommitRequest request{.transactional_id = "t",
                                         .group_id = "g",
                                         .producer_id = id_,
                                         .producer_epoch = epoch_,
                                         .topics = {{"orders", {}, {{partition, 10 + partition}}}}};
    return Word(Ask<TxnOffsetCommitApi>(Find(kGroup), request, 3)
                    .response.topics.at(0)
                    .partitions.at(0)
                    .error_code);
  };
  EXPECT_EQ(commit(0), "INVALID_TXN_STATE");
  Ask<AddOffsetsToTxnApi>(Find(kTransaction), {"t", id_, epoch_, "g"});
  EXPECT_EQ(commit(0), "NONE");
  EXPECT_EQ(commit(1), "NONE");
  KillAndStart(Find(kGroup));
  EXPECT_EQ(OffsetAt(Find(kGroup)), "UNSTABLE_OFFSET_COMMIT");
  EXPECT_EQ(End(true), "NONE");
  KillAndStart(Find(kTransaction));
  EXPECT_EQ(OffsetAt(Find(kGroup), 0), "10");
  EXPECT_EQ(OffsetAt(Find(kGroup), 1), "11");
}

TEST_F(CoordinatorsTest, AReaderOfCommittedRecordsWaitsForTheMarkerAndIsToldOfAborts) {
  EXPECT_EQ(Produce(0, 10), "INVALID_TXN_STATE");
  EXPECT_EQ(Produce(0), "TRANSACTION_ABORTABLE");
  Enlist();
  EXPECT_EQ(Produce(0), "NONE");
  Append("orders", 0, "behind it");
  EXPECT_EQ(RecordsIn(ReadCommitted())[0], "");
  EXPECT_EQ(StableEnd(), 0);
  EXPECT_EQ(StableEnd(0), 2) << "a replica id overrides the isolation level";
  EXPECT_EQ(End(false), "NONE");
  EXPECT_NE(RecordsIn(ReadCommitted())[0], "");
  EXPECT_EQ(Produce(1), "TRANSACTION_ABORTABLE") << "it would hang for ever";
  KillAndStart(LeaderOf("orders", 0));
  const auto read = ReadCommitted();
  EXPECT_EQ(First(read).last_stable_offset, 3);
  ASSERT_EQ(First(read).aborted_transactions.value().size(), 1u);
  EXPECT_EQ(First(read).aborted_transactions->front().producer_id, id_);
}

TEST_F(CoordinatorsTest, InProtocolTwoAWriteEnlistsAndOneOfAnEndedEpochIsRefused) {
  EXPECT_EQ(Produce(0, 12), "NONE");
  EXPECT_EQ(End(true, 5), "NONE");
  ++epoch_;
  EXPECT_EQ(Produce(0, 12), "NONE");
  --epoch_;
  EXPECT_EQ(Produce(1, 12), "INVALID_PRODUCER_EPOCH");
  EXPECT_EQ(StableEnd(), 2);
  cluster_.world().RunFor(seconds(60));
  EXPECT_EQ(StableEnd(), 4);
}

TEST_F(CoordinatorsTest, ASecondBatchDoesNotOvertakeAFirstThatWasRefused) {
  EXPECT_NE(Produce(0), "NONE") << "the partition is not in the transaction yet";
  Enlist();
  EXPECT_EQ(Produce(1), "OUT_OF_ORDER_SEQUENCE_NUMBER");
  EXPECT_EQ(Produce(0), "NONE");
  EXPECT_EQ(Produce(1), "NONE");
}

TEST_F(CoordinatorsTest, InProtocolTwoTheFirstBatchHasSequenceZero) {
  EXPECT_EQ(Produce(1, 12), "OUT_OF_ORDER_SEQUENCE_NUMBER");
  EXPECT_EQ(Produce(0, 12), "NONE");
  EXPECT_EQ(Produce(1, 12), "NONE");
}

TEST_F(CoordinatorsTest, AMarkerThatComesLateDoesNotEndTheNextTransaction) {
  Enlist();
  EXPECT_EQ(Produce(0), "NONE");
  EXPECT_EQ(End(false), "NONE");
  const PartitionId home = *metadata::HomeOf(image(), metadata::kTransactionsTopic, "t");
  const auto* coordinators = cluster_.node(Find(kTransaction))->CoordinatorsOf(home);
  node::v1::WriteMarkersRequest late;
  late.set_producer_id(id_);
  late.set_producer_epoch(epoch_);
  coordinator::PutSight({home, coordinators->FindTransactions(home)->position()},
                        late.mutable_sight());
  partition::PutId({TopicNamed("orders"), PartitionIndex(0)}, late.add_partitions());
  late.mutable_partitions(0)->set_leader_epoch(EpochOf("orders", 0));
  Enlist();
  EXPECT_EQ(Produce(1), "NONE");
  const NodeId leader(LeaderOf("orders", 0).back() - '0');
  const metadata::Listener& at = *image().nodes.Find(leader)->ListenerNamed("internal");
  node::v1::WriteMarkersResponse response;
  cluster_.client_process().host().network.Call(
      at.host + ":" + std::to_string(at.port), node::v1::Coordination::kWriteMarkers.name,
      edge::Encode(late), seconds(1),
      [&](const auto&, const Bytes& bytes) { edge::Decode(bytes, &response); });
  EXPECT_EQ(StableEnd(), 2);
  ASSERT_EQ(response.error_codes_size(), 1);
  EXPECT_EQ(response.error_codes(0), 0);
}

TEST_F(CoordinatorsTest, ATransactionEndsThoughItsTopicIsDeleted) {
  Enlist();
  v1::DeleteTopicRequest erase;
  erase.set_name("topics/orders");
  ASSERT_TRUE(Admin<v1::DeleteTopicResponse>("Topics/DeleteTopic", erase));
  Init();
  EXPECT_EQ(epoch_, 2);
}

TEST_F(CoordinatorsTest, NobodyElseWritesToTheirTopicsOrReshapesThem) {
  EXPECT_EQ(Produce(0, 12, metadata::kOffsetsTopic), "INVALID_TOPIC_EXCEPTION");
  const auto widened =
      Ask<CreatePartitionsApi>("node-1", {{{metadata::kOffsetsTopic, 9, std::nullopt}}, 5000});
  EXPECT_EQ(Word(widened.response.results.at(0).error_code), "INVALID_PARTITIONS");
  v1::UpdateConfigsRequest forgetting;
  forgetting.set_name("configs/topics/__consumer_offsets");
  forgetting.add_reset("cleanup.policy");
  EXPECT_EQ(WhyNot("Configs/UpdateConfigs", forgetting), "INVALID_CONFIG");
}

TEST_F(CoordinatorsTest, AStringThatNoRecordCouldHoldEndsItsConnection) {
  const std::string id(40'000, 'x');
  const auto client = Connect(Find(kGroup));
  const ConsumerGroupHeartbeatRequest request{.group_id = "g", .member_id = id};
  client->SendForNoAnswer(PartOf(request, 1));
  EXPECT_TRUE(EndsWithin(*client, milliseconds(500)));
}

TEST_F(CoordinatorsTest, AGroupThatHasReadTheLastRecordDoesNotLagByItsMarker) {
  Enlist();
  EXPECT_EQ(Produce(0), "NONE");
  EXPECT_EQ(End(true), "NONE");
  ASSERT_EQ(StableEnd(), 2);
  v1::GetGroupRequest named;
  named.set_name("groups/g");
  for (const int64_t committed : {0, 1, 2}) {
    ASSERT_EQ(Commit(Find(kGroup), committed), "NONE");
    EXPECT_EQ(Admin<v1::Group>("Groups/GetGroup", named).value().positions(0).lag(),
              committed == 0 ? 1 : 0);
  }
}

TEST_F(CoordinatorsTest, AnOperatorMovesListsAndDeletesGroups) {
  for (const char* value : {"a", "b", "c"}) Append("orders", 0, value);
  v1::SeekGroupRequest seek;
  seek.add_topics("orders");
  seek.add_partitions(0);
  seek.set_offset(1);
  for (const char* name : {"groups/h", "groups/f", "groups/g"}) {
    seek.set_name(name);
    ASSERT_TRUE(Admin<v1::SeekGroupResponse>("Groups/SeekGroup", seek));
  }
  seek.set_offset(4);
  EXPECT_EQ(WhyNot("Groups/SeekGroup", seek), "OFFSET_OUT_OF_RANGE");
  seek.set_timestamp_ms(-1);
  seek.set_validate_only(true);
  EXPECT_EQ(Admin<v1::SeekGroupResponse>("Groups/SeekGroup", seek).value().moves(0).after(), 3);
  v1::GetGroupRequest named;
  named.set_name("groups/g");
  EXPECT_EQ(Admin<v1::Group>("Groups/GetGroup", named).value().positions(0).lag(), 2);

  v1::ListGroupsRequest list;
  list.set_page_size(2);
  std::string names;
  do {
    const auto page = Admin<v1::ListGroupsResponse>("Groups/ListGroups", list).value();
    for (const v1::Group& each : page.groups()) names += each.name().back();
    names += '.';
    list.set_page_token(page.next_page_token());
  } while (!list.page_token().empty());
  EXPECT_EQ(names, "fg.h.");
  ASSERT_TRUE(Admin<v1::DeleteGroupResponse>("Groups/DeleteGroup", named));
  EXPECT_EQ(WhyNot("Groups/GetGroup", named), "GROUP_ID_NOT_FOUND");
}

TEST_F(CoordinatorsTest, PagesOfGroupsAreFullAndInOrderAlsoIfOnePartitionHasMostOfThem) {
  v1::SeekGroupRequest seek;
  seek.add_topics("orders");
  seek.set_offset(0);
  // "Aa" and "BB" have the same hash, so all 64 sequences of six have the same coordinator.
  std::set<std::string> names = {"groups/0", "groups/AaB", "groups/B", "groups/z"};
  for (unsigned bits = 0; bits < 64; ++bits) {
    std::string name = "groups/";
    for (unsigned bit = 0; bit < 6; ++bit) name += (bits >> bit & 1U) != 0 ? "Aa" : "BB";
    names.insert(name);
  }
  for (const std::string& name : names) {
    seek.set_name(name);
    ASSERT_TRUE(Admin<v1::SeekGroupResponse>("Groups/SeekGroup", seek));
  }
  for (const int size : {1, 17, 40, 100}) {
    v1::ListGroupsRequest list;
    list.set_page_size(size);
    std::vector<std::string> listed;
    do {
      const auto page = Admin<v1::ListGroupsResponse>("Groups/ListGroups", list).value();
      EXPECT_EQ(page.groups_size(),
                std::min<int64_t>(size, std::ssize(names) - std::ssize(listed)));
      for (const v1::Group& each : page.groups()) listed.push_back(each.name());
      list.set_page_token(page.next_page_token());
    } while (!list.page_token().empty());
    EXPECT_EQ(listed, std::vector(names.begin(), names.end())) << size;
  }
}

TEST_F(CoordinatorsTest, AnOperatorDeletesOffsetsUnlessAMemberSubscribesToTheirTopic) {
  const std::string method = "Groups/DeleteGroupOffsets";
  v1::DeleteGroupOffsetsRequest request;
  const auto expect_refusal = [&](const std::string& reason) {
    for (const bool validate_only : {true, false}) {
      request.set_validate_only(validate_only);
      EXPECT_EQ(WhyNot(method, request), reason) << validate_only;
    }
  };
  request.set_name("groups/g");
  request.set_topic("missing");
  expect_refusal("GROUP_ID_NOT_FOUND");
  ASSERT_EQ(Commit(Find(kGroup), 7), "NONE");
  expect_refusal("UNKNOWN_TOPIC_OR_PARTITION");
  request.set_topic("orders");
  request.add_partitions(9999);
  expect_refusal("UNKNOWN_TOPIC_OR_PARTITION");
  request.clear_partitions();
  JoinAsConsumer();
  expect_refusal("GROUP_SUBSCRIBED_TO_TOPIC");

  const ConsumerGroupHeartbeatRequest leave{.group_id = "g", .member_id = "m", .member_epoch = -1};
  ASSERT_EQ(Word(Ask<ConsumerGroupHeartbeatApi>(Find(kGroup), leave).response.error_code), "NONE");
  for (const bool validate_only : {true, false}) {
    request.set_validate_only(validate_only);
    const auto deleted = Admin<v1::DeleteGroupOffsetsResponse>(method, request).value();
    ASSERT_EQ(deleted.partitions_size(), 1);
    EXPECT_EQ(deleted.partitions(0).committed(), 7);
  }
  EXPECT_EQ(Admin<v1::DeleteGroupOffsetsResponse>(method, request).value().partitions_size(), 0);
}

TEST_F(CoordinatorsTest, AShareGroupOutlivesAKillAndAnOperatorMovesAndDeletesIt) {
  for (const char* value : {"a", "b", "c"}) Append("orders", 0, value);
  const std::string first = Find(kGroup);
  const auto altered = Ask<AlterShareGroupOffsetsApi>(first, {"g", {{"orders", {{0, 1}}}}});
  EXPECT_EQ(Word(altered.response.responses.at(0).partitions.at(0).error_code), "NONE");
  ShareGroupHeartbeatRequest heartbeat{.group_id = "g", .member_id = "m"};
  heartbeat.subscribed_topic_names.emplace().emplace_back("orders");
  heartbeat.member_epoch = Ask<ShareGroupHeartbeatApi>(first, heartbeat).response.member_epoch;
  KillAndStart(first);
  const auto again = Ask<ShareGroupHeartbeatApi>(Find(kGroup), heartbeat);
  EXPECT_EQ(again.response.member_epoch, heartbeat.member_epoch);
  EXPECT_EQ(Commit(Find(kGroup), 1), "GROUP_ID_NOT_FOUND");
  const auto offsets = Ask<DescribeShareGroupOffsetsApi>(Find(kGroup), {{{"g", std::nullopt}}});
  const auto& partition = offsets.response.groups.at(0).topics.at(0).partitions.at(0);
  EXPECT_EQ(std::pair(partition.start_offset, partition.lag), (std::pair<int64_t, int64_t>(1, 2)));

  v1::SeekGroupRequest seek;
  seek.set_name("groups/g");
  seek.set_timestamp_ms(-2);
  EXPECT_EQ(WhyNot("Groups/SeekGroup", seek), "NON_EMPTY_GROUP");
  heartbeat.member_epoch = -1;
  Ask<ShareGroupHeartbeatApi>(Find(kGroup), heartbeat);
  EXPECT_EQ(Admin<v1::SeekGroupResponse>("Groups/SeekGroup", seek).value().moves(0).before(), 1);
  v1::GetGroupRequest named;
  named.set_name("groups/g");
  const v1::Group described = Admin<v1::Group>("Groups/GetGroup", named).value();
  EXPECT_EQ(described.protocol(), "share");
  EXPECT_EQ(described.positions(0).lag(), 3);
  v1::DeleteGroupOffsetsRequest of_orders;
  of_orders.set_name("groups/g");
  of_orders.set_topic("orders");
  EXPECT_EQ(WhyNot("Groups/DeleteGroupOffsets", of_orders), "INVALID_REQUEST");
  ASSERT_TRUE(Admin<v1::DeleteGroupResponse>("Groups/DeleteGroup", named));
  EXPECT_EQ(Commit(Find(kGroup), 1), "NONE");
}

TEST_F(CoordinatorsTest, AnAbortSparesTheTransactionAfterTheOneThatWasShown) {
  EXPECT_EQ(Produce(0, 12), "NONE");
  v1::AbortTransactionRequest request;
  request.set_name("transactions/t");
  request.set_validate_only(true);
  const v1::Effect effect =
      Admin<v1::AbortTransactionResponse>("Transactions/AbortTransaction", request)
          .value()
          .effect();
  ASSERT_EQ(effect.losses_size(), 1);
  EXPECT_EQ(End(true), "NONE");
  Settle();
  EXPECT_EQ(Produce(1, 12), "NONE");
  request.set_validate_only(false);
  request.set_consent_token(effect.consent_token());
  std::string reason;
  cluster_.admin().Call<v1::AbortTransactionResponse>(
      "Transactions/AbortTransaction", request,
      [&](auto got) { reason = got ? "OK" : got.error().reason; });
  Settle();
  EXPECT_EQ(reason, "CONSENT_REQUIRED");
  EXPECT_EQ(End(true), "NONE");
}

TEST_F(CoordinatorsTest, AnOperatorAbortsWhatHangs) {
  EXPECT_EQ(Produce(0, 12), "NONE");
  v1::GetTransactionRequest named;
  named.set_name("transactions/t");
  EXPECT_EQ(Admin<v1::Transaction>("Transactions/GetTransaction", named).value().partitions(0),
            "topics/orders/partitions/0");
  ASSERT_TRUE(Admin<v1::AbortTransactionResponse>("Transactions/AbortTransaction", named));
  EXPECT_EQ(StableEnd(), 2);
  EXPECT_EQ(End(true), "PRODUCER_FENCED");
  Init();
  EXPECT_EQ(Produce(0, 12), "NONE");
  for (bool commits : {true, false}) {
    Ask<WriteTxnMarkersApi>(LeaderOf("orders", 0), {{{id_, epoch_, commits, {{"orders", {0}}}}}});
    EXPECT_EQ(StableEnd(), commits ? 2 : 4);
  }
}

}  // namespace
}  // namespace weir::kafka
