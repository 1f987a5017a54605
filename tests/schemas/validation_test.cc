// SPDX-License-Identifier: Apache-2.0
// Schema validation on produce, and ListSchemaUsage, on a simulated cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"
#include "storage/kafka/schema/end_txn.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/init_producer_id.h"
#include "tests/schemas/validation_fixture.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using codec::Compression;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr char kInvalid[] = "INVALID_RECORD";

TEST_F(ValidationTest, RejectsABatchWithItsBadRecordsNamedInEveryCompression) {
  int partition = 0;
  for (const Compression compression : codec::kCompressions) {
    partition = (partition + 1) % kPartitions;
    const Values bad = {With(1), "plain", With(1), With(9)};
    const Produced rejected =
        Result(StartProduce("orders", partition, BatchOf(bad, {compression})));
    EXPECT_EQ(rejected.error_code, static_cast<int16_t>(ErrorCode::kInvalidRecord));
    EXPECT_THAT(rejected.error_message.value_or(""),
                HasSubstr("schema validation of the topic 'orders' failed for 2 records: record 1 "
                          "of the batch has an invalid value: it has no schema id"));
    ASSERT_EQ(rejected.record_errors.size(), 2U);
    EXPECT_EQ(rejected.record_errors[1].batch_index, 3);
    EXPECT_THAT(rejected.record_errors[1].batch_index_error_message.value_or(""),
                HasSubstr("no schema has the id 9"));
    const Bytes good = BatchOf({With(1, "unread")}, {compression});
    EXPECT_EQ(Result(StartProduce("orders", partition, good)).error_code, 0);
  }
  EXPECT_EQ(Consume("orders"), Values(5, With(1, "unread")));

  Configure("topics/orders", {{kScope, "payload"}});
  const Produced rejected = Result(StartProduce("orders", 0, BatchOf({With(1, "\7")})));
  EXPECT_THAT(rejected.error_message.value_or(""), HasSubstr("Order.a: "));
  EXPECT_THAT(Metrics(),
              HasSubstr(R"(weir_schema_invalid_records_total{topic="orders",mode="enforce"} 11)"));
  Configure("topics/orders", {{kValidates, "false"}});
  EXPECT_EQ(Produce("orders", 0, {"plain"}), "1");
}

TEST_F(ValidationTest, ARejectedBatchUsesNoSequencesAndThoseBehindItKeepTheirOrder) {
  const Values large(300, With(1, std::string(4'000, 'x')));
  const std::vector pending = {
      StartProduce("orders", 0, BatchOf({With(1)}, {.sequence = 0})),
      StartProduce("orders", 0, BatchOf({With(9)}, {.sequence = 1})),
      StartProduce("orders", 0, BatchOf({With(1)}, {.sequence = 2})),
      StartProduce("orders", 0, BatchOf(large, {Compression::kZstd, 1})),
      StartProduce("orders", 0, BatchOf({"plain"}, {Compression::kLz4, 301})),
      StartProduce("orders", 0, BatchOf({With(1)}, {.sequence = 301})),
  };
  Values outcomes;
  for (const auto& each : pending) outcomes.push_back(Outcome(each));
  EXPECT_THAT(outcomes,
              ElementsAre("0", kInvalid, "OUT_OF_ORDER_SEQUENCE_NUMBER", "1", kInvalid, "301"));
}

TEST_F(ValidationTest, ShardsTakeTurnsWithLargeCompressedRecords) {
  CreateTopic("large", {{kValidates, "true"}, {kScope, "payload"}});
  ASSERT_EQ(Register("large-value", "a"), 1);
  const Bytes batch = BatchOf({With(1), With(1, std::string(4 << 20, '\1'))}, {Compression::kLz4});
  Configure("topics/orders", {{kScope, "payload"}});
  std::vector<Pending<kafka::ProduceResponse>> pending;
  for (const char* topic : {"orders", "large"}) {
    for (int i = 0; i < kPartitions; ++i) pending.push_back(StartProduce(topic, i, batch));
  }
  for (const auto& each : pending) {
    EXPECT_THAT(Result(each).error_message.value_or(""),
                HasSubstr("record 1 of the batch has an invalid value"));
  }
}

TEST_F(ValidationTest, ATransactionCommitsWhatWasValidUnderAClusterWideDefault) {
  Configure(
      "cluster",
      {{"transaction.state.log.num.partitions", "1"}, {kValidates, "true"}, {kScope, "payload"}});
  const auto find = [&] {
    return Finish(StartKafka<kafka::FindCoordinatorApi>("node-1", "admin", {"t", 1}, 3)).node_id;
  };
  find();
  Pass(seconds(2));
  const std::string coordinator = NameOf(NodeId(find()));
  const auto id =
      Finish(StartKafka<kafka::InitProducerIdApi>(coordinator, "admin", {"t", 60'000}, 5));
  ASSERT_EQ(id.error_code, 0);
  transactional_id_ = "t";
  producer_ = ProducerId(id.producer_id);
  epoch_ = ProducerEpoch(id.producer_epoch);
  const BatchOptions options{Compression::kGzip, 0, records::kTransactionalBit};
  EXPECT_EQ(Outcome(StartProduce("orders", 0, BatchOf({With(1, "\7")}, options), 12)), kInvalid);
  EXPECT_EQ(Outcome(StartProduce("orders", 0, BatchOf({With(1)}, options), 12)), "0");
  const kafka::EndTxnRequest commit{"t", id.producer_id, id.producer_epoch, true};
  EXPECT_EQ(Finish(StartKafka<kafka::EndTxnApi>(coordinator, "admin", commit, 5)).error_code, 0);
  Pass(seconds(1));
  transactional_id_.reset();
  EXPECT_EQ(Produce("orders", 0, {With(1)}), "2") << "the marker has the offset 1";
}

TEST_F(ValidationTest, AnIdThatThisNodeLacksIsConfirmedOrRetriable) {
  CreateTopic("strict", {{kValidates, "true"}});
  CreateTopic("counted", {{kValidates, "true"}, {kMode, "count"}});
  CreateTopic("known", {{kValidates, "true"}, {kScope, "payload"}});
  for (const char* subject : {"known-value", "strict-value"}) ASSERT_EQ(Register(subject, "a"), 1);
  const std::string behind = NodeWithoutLog();
  const int partition = PartitionLedBy("strict", behind);
  admin_node_ = LogLeader();
  Pass(seconds(1));

  cluster_.world().network().Cut(behind, LogLeader(), sim::CutKind::kStalls);
  const int32_t id = Register("strict-value", "b");
  const auto waiting = StartProduce("strict", partition, BatchOf({With(id)}));
  const auto next = StartProduce("strict", partition, BatchOf({With(1), With(1)}));
  EXPECT_EQ(Produce("known", PartitionLedBy("known", behind), {With(1)}), "0");
  EXPECT_EQ(Produce("counted", PartitionLedBy("counted", behind), {With(id)}), "0");
  Pass(milliseconds(500));
  EXPECT_FALSE(waiting->has_value());
  cluster_.world().network().HealAll();
  EXPECT_EQ(Outcome(waiting), "0");
  EXPECT_EQ(Outcome(next), "1") << "it needed no confirmation, but does not overtake";
  Pass(seconds(1));

  cluster_.world().network().Cut(behind, LogLeader(), sim::CutKind::kStalls);
  const int32_t later = Register("strict-value", "c");
  EXPECT_EQ(Produce("strict", partition, {With(later)}), "NOT_ENOUGH_REPLICAS");
  const Instant failed_at = cluster_.world().now();
  EXPECT_EQ(Produce("strict", partition, {With(later)}), "NOT_ENOUGH_REPLICAS");
  EXPECT_EQ(Produce("strict", partition, {"plain"}), kInvalid);
  EXPECT_EQ(Produce("strict", partition, {With(id)}), "3");
  EXPECT_EQ(Produce("counted", PartitionLedBy("counted", behind), {With(later)}), "1");
  EXPECT_LT(cluster_.world().now() - failed_at, seconds(1));
  Pass(seconds(10));
  cluster_.world().network().HealAll();
  Pass(seconds(10));
  EXPECT_EQ(Produce("strict", partition, {With(later)}), "4");
  EXPECT_EQ(Produce("strict", partition, {With(99)}), kInvalid);
  EXPECT_EQ(ValidationOf("counted").invalid_records(), 1);
  EXPECT_EQ(ValidationOf("counted").unchecked_records(), 1);
}

TEST_F(ValidationTest, ANewLeaderValidatesAndAFollowerDoesNot) {
  const std::string victim = LogLeader();
  const int partition = PartitionLedBy("orders", victim);
  const int32_t id = Register("orders-value", "b");
  cluster_.Kill(victim);
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return LeaderOf("orders", partition) != victim; }));
  ASSERT_TRUE(changes_.AwaitNodes());
  Pass(milliseconds(200));
  EXPECT_EQ(Produce("orders", partition, {With(id)}), "0");
  EXPECT_EQ(Produce("orders", partition, {With(9)}), kInvalid);

  // The victim has to copy an invalid record, and then to read the registry anew.
  Configure("topics/orders", {{kMode, "count"}});
  EXPECT_EQ(Produce("orders", partition, {"plain"}), "1");
  Configure("topics/orders", {{kMode, "enforce"}});
  cluster_.Restart(victim);
  EXPECT_TRUE(cluster_.RunUntilHealthy(kPatience));
  RestartAllNodes();
  Pass(milliseconds(500));
  EXPECT_EQ(Produce("orders", partition, {With(id)}), "2");

  for (const char* more : {"", "permanent: true"}) {
    Ok(Ask(v1::Schemas::kDeleteSchemas, std::string("subject: 'orders-value' ") + more));
  }
  Pass(seconds(2));
  EXPECT_EQ(Produce("orders", partition, {With(id)}), kInvalid);
}

TEST_F(ValidationTest, LongBatchesDoNotHoldUpAnotherTopic) {
  const Configs payloads = {{kValidates, "true"}, {kScope, "payload"}};
  const Values topics = {"slow-1", "slow-2", "slow-3", "slow-4", "slow-5", "slow-6", "slow-7"};
  CreateTopic("quick", payloads);
  Register("quick-value", "a");
  for (const std::string& topic : topics) {
    CreateTopic(topic, payloads);
    Register(topic + "-value", "a");
  }
  // With seven topics on three threads, one has to wait for a decompressor.
  const Bytes batch = BatchOf(Values(60'000, With(1)), {Compression::kLz4});
  std::vector<Pending<kafka::ProduceResponse>> slow;
  for (const std::string& topic : topics) {
    slow.push_back(StartProduce(topic, PartitionLedBy(topic, "node-1"), batch));
  }
  Pass(milliseconds(3));
  EXPECT_EQ(Produce("quick", PartitionLedBy("quick", "node-1"), {With(1)}), "0");
  EXPECT_TRUE(std::ranges::none_of(slow, [](const auto& each) { return each->has_value(); }));
  for (const auto& each : slow) EXPECT_EQ(Outcome(each), "0");
}

TEST_F(ValidationTest, ListsUsageAndCountsFromAllNodes) {
  Configure("topics/orders", {{kMode, "count"}, {kScope, "payload"}});
  CreateTopic("unvalidated");
  const int32_t second = Register("orders-value", "b");
  for (int partition = 0; partition < kPartitions; ++partition) {
    EXPECT_EQ(Produce("orders", partition, {With(1), "plain"}), "0");
  }
  Pass(seconds(5));
  EXPECT_EQ(Produce("orders", 2, {With(second, "\7")}), "2");
  Pass(seconds(5));
  const Bytes sampled = BatchOf({"plain", With(second)}, {Compression::kZstd});
  EXPECT_EQ(Outcome(StartProduce("unvalidated", 1, sampled)), "0");

  const auto usage = Usage("subject: 'orders-value'");
  Values rows;
  for (const v1::ProducedSchema& row : usage.schemas()) {
    rows.push_back(row.topic() + " " + std::to_string(row.version()) +
                   (row.is_sampled() ? "?" : ""));
  }
  ASSERT_THAT(rows, ElementsAre("unvalidated 2?", "orders 2", "orders 1"));
  EXPECT_NEAR(usage.schemas(1).last_produced_at_ms(),
              usage.schemas(2).last_produced_at_ms() + 5'000, 1'000);
  ASSERT_EQ(usage.topics_size(), 1);
  EXPECT_EQ(usage.topics(0).invalid_records(), 5);
  EXPECT_THAT(usage.topics(0).latest_problem(), HasSubstr("Order.b: "));
  EXPECT_THAT(
      Metrics(),
      AllOf(HasSubstr(R"(weir_schema_invalid_records_total{topic="orders",mode="count"} 5)"),
            HasSubstr(R"(weir_schema_unchecked_records_total{topic="orders"} 0)")));

  cluster_.Kill("node-4");
  EXPECT_THAT(Usage("").unavailable_nodes(), ElementsAre(4));
  DeleteTopic("orders");
  EXPECT_EQ(Usage("").topics_size(), 0);
  EXPECT_FALSE(Ask(v1::SchemaUsage::kListSchemaUsage, "topic: 'orders'"));
}

TEST_F(ValidationTest, GrpcAndRoutesAreValidated) {
  const auto rejected = ProduceRecord("orders", "plain");
  ASSERT_FALSE(rejected);
  EXPECT_EQ(rejected.error().code, ErrorCode::kInvalidRecord);
  EXPECT_THAT(rejected.error().message, HasSubstr("it has no schema id"));
  std::optional<ErrorCode> code;
  client::Producer producer(
      cluster_.client_process().host(), cluster_.routing(), {}, [&](const auto& settled) {
        code = settled.answer ? ErrorCode::kNone : settled.answer.error().code;
      });
  producer.Send("orders", {.value = Bytes::FromString(With(9))});
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return code.has_value(); }, kPatience));
  EXPECT_EQ(code, ErrorCode::kInvalidRecord);

  Configure("cluster", {{"offsets.topic.num.partitions", "1"}});
  CreateTopic("events");
  EXPECT_EQ(Produce("events", 0, {With(1), "plain", With(1)}), "0");
  Ok(Ask(v1::Routes::kCreateRoute, R"(name: 'routes/r' source: 'events' from_beginning: true
                                      rules { pattern: '{}' target: 'orders' })"));
  Pass(seconds(10));
  EXPECT_THAT(Ok(Ask(v1::Routes::kGetRoute, "name: 'routes/r'")).route().stuck_reason(),
              HasSubstr("it has no schema id"));
  Ok(Ask(v1::Routes::kSkipRouteRecords,
         "name: 'routes/r' ranges { start_offset: 1 end_offset: 2 }"));
  Pass(seconds(10));
  EXPECT_EQ(Consume("orders"), Values(2, With(1)));
}

TEST_F(ValidationTest, ADryRunOfProduceRecordIsValidated) {
  const std::string request = "name: 'topics/orders' validate_only: true";
  EXPECT_FALSE(Ask(v1::Records::kProduceRecord, request + " value: 'plain'"));
  Ok(Ask(v1::Records::kProduceRecord, request));
}

TEST_F(ValidationTest, DeadLettersAndTheirRedriveAreValidated) {
  Configure("cluster", {{"offsets.topic.num.partitions", "1"}});
  CreateTopic("jobs");
  CreateTopic("dlq.jobs", {{"errors.deadletterqueue.group.enable", "true"}, {kValidates, "true"}});
  Configure("groups/workers", {{"share.auto.offset.reset", "earliest"},
                               {"errors.deadletterqueue.topic.name", "dlq.jobs"}});
  Ok(ProduceRecord("jobs", "plain"));
  const std::string queue = "name: 'queues/workers' ";
  const auto received = Ok(Ask(v1::Queues::kReceiveRecords, queue + "topic: 'jobs' wait_ms: 9000"));
  ASSERT_EQ(received.records_size(), 1);
  Ok(Ask(v1::Queues::kAcknowledgeRecords,
         queue + "topic: 'jobs' reject: '" + received.records(0).receipt() + "'"));
  Pass(seconds(3));
  EXPECT_THAT(Consume("dlq.jobs"), ElementsAre());
  EXPECT_GT(ValidationOf("dlq.jobs").invalid_records(), 0);
  Configure("topics/dlq.jobs", {{kValidates, "false"}});
  Pass(seconds(15));
  EXPECT_THAT(Consume("dlq.jobs"), ElementsAre("plain"));

  Configure("topics/jobs", {{kValidates, "true"}});
  for (const char* more : {"validate_only: true", ""}) {
    const auto redriven = Ask(v1::Queues::kRedriveQueue, queue + more);
    ASSERT_FALSE(redriven) << more;
    EXPECT_THAT(redriven.error().message, HasSubstr("it has no schema id"));
  }
  EXPECT_EQ(ValidationOf("jobs").invalid_records(), 1) << "a dry run does not count";
}

class ValidationWithoutRegistry : public ValidationTest {
 protected:
  ValidationWithoutRegistry() : ValidationTest(/*has_registry=*/false) {}
};

TEST_F(ValidationWithoutRegistry, TheErrorSaysThatTheRegistryIsOff) {
  const Produced rejected = Result(StartProduce("orders", 0, BatchOf({With(1)})));
  EXPECT_EQ(rejected.error_code, static_cast<int16_t>(ErrorCode::kInvalidRecord));
  EXPECT_THAT(
      rejected.error_message.value_or(""),
      HasSubstr("The schema registry is off: start the nodes with --schema_registry_listen"));
}

class SecuredValidation : public ValidationTest {
 protected:
  SecuredValidation() : ValidationTest(/*has_registry=*/true, cluster::SecuredSettings()) {}

  sim::Process* UserWho(const std::string& name, security::Operation may, const char* topic) {
    EXPECT_TRUE(
        changes_.AddAcls({cluster::Allow("User:" + name, may, security::Resource::Topic(topic))}));
    return &cluster_.AddClient(name, cluster::UserCertificate(name));
  }
};

TEST_F(SecuredValidation, UsageNeedsDescribeAndAProblemNeedsRead) {
  using security::Operation;
  constexpr auto kList = v1::SchemaUsage::kListSchemaUsage;
  Ok(ProduceRecord("orders", R"(\0\0\0\0\1\1)"));
  EXPECT_FALSE(ProduceRecord("orders", "plain"));

  const auto read = Ok(Ask(kList, "", UserWho("reader", Operation::kRead, "orders")));
  EXPECT_EQ(read.schemas_size(), 1);
  EXPECT_THAT(read.ShortDebugString(), HasSubstr("it has no schema id"));
  const auto described =
      Ok(Ask(kList, "subject: 'orders-value'", UserWho("monitor", Operation::kDescribe, "orders")));
  EXPECT_EQ(described.schemas_size(), 1);
  ASSERT_EQ(described.topics_size(), 1);
  EXPECT_EQ(described.topics(0).invalid_records(), 1);
  EXPECT_EQ(described.topics(0).latest_problem(), "");

  sim::Process* stranger = UserWho("stranger", Operation::kAll, "payroll");
  EXPECT_EQ(Ok(Ask(kList, "", stranger)).ShortDebugString(), "");
  EXPECT_FALSE(Ask(kList, "subject: 'orders-value'", stranger));
  EXPECT_FALSE(Ask(kList, "topic: 'orders'", stranger));
}

}  // namespace
}  // namespace weir::registry
