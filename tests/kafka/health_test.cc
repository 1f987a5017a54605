// SPDX-License-Identifier: Apache-2.0
// What holds up Kafka's clients without giving them an error: health names it, and an operator or
// the controller ends it.
#include <glog/logging.h>
#include <gmock/gmock.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "common/metadata/internal_topics.h"
#include "common/records/marker.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/kafka/connection/outdated_clients.h"
#include "storage/kafka/requests/topics/missing_topics.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/cluster/consenting_call.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

namespace v1 = admin::v1;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::HasSubstr;

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;

class HealthTest : public ReadingTest {
 protected:
  HealthTest() : ReadingTest({.disks = 2, .threads = 3}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    Configure("offsets.topic.num.partitions", "3");
    Configure("transaction.state.log.num.partitions", "3");
  }
  void Run(Duration time) { cluster_.world().RunFor(time); }

  template <class Response>
  client::Outcome<Response> Admin(const std::string& method,
                                  const google::protobuf::MessageLite& request) {
    std::optional<client::Outcome<Response>> answer;
    cluster::CallWithConsent<Response>(cluster_.admin(), method, request,
                                       [&](auto got) { answer = std::move(got); });
    CHECK(cluster_.world().RunUntil([&] { return answer.has_value(); }, minutes(5)));
    return *answer;
  }
  void Configure(const std::string& key, const std::string& value) {
    v1::UpdateConfigsRequest request;
    request.set_name("configs/cluster");
    request.add_set()->set_key(key);
    request.mutable_set(0)->set_value(value);
    ASSERT_TRUE(Admin<v1::UpdateConfigsResponse>("Configs/UpdateConfigs", request));
    Run(seconds(1));
  }
  // A line for each: "reason subject: message".
  std::string Findings() {
    const auto health = Admin<v1::GetHealthResponse>("Cluster/GetHealth", v1::GetHealthRequest());
    std::string lines;
    for (const v1::Finding& each : health.value().findings()) {
      lines += each.reason() + " " + each.subject() + ": " + each.message() + "\n";
    }
    return lines;
  }
  std::string Coordinator(const std::string& key, int8_t type) {
    const std::string alive = cluster_.node("node-3") ? "node-3" : "node-1";
    const auto found = Ask<FindCoordinatorApi>(alive, {key, type}, 3).response;
    EXPECT_EQ(found.error_code, 0);
    Run(seconds(1));
    return "node-" + std::to_string(found.node_id);
  }
};

// Two producers of transaction protocol 2, and the topic "events": two partitions on nodes 1 and 2.
class Transactions : public HealthTest {
 protected:
  struct Producer {
    std::string name;
    int64_t id = -1;
    int16_t epoch = -1;
  };

  void SetUp() override {
    HealthTest::SetUp();
    const CreateTopicsRequest::Topic topic{.name = "events",
                                           .num_partitions = -1,
                                           .replication_factor = -1,
                                           .assignments = {{0, {1, 2}}, {1, {1, 2}}},
                                           .configs = {{"min.insync.replicas", "1"}}};
    ASSERT_EQ(Ask<CreateTopicsApi>("node-1", {{topic}, 5000}).response.topics.at(0).error_code, 0);
    for (Producer* producer : {&first_, &second_}) {
      const auto init = Ask<InitProducerIdApi>(Coordinator(producer->name, kTransaction),
                                               {producer->name, 600'000});
      ASSERT_EQ(init.response.error_code, 0);
      producer->id = init.response.producer_id;
      producer->epoch = init.response.producer_epoch;
    }
  }

  void Produce(const Producer& producer, const std::string& value, int partition = 0) {
    records::BatchBuilder batch;
    batch.SetAttributes(records::kTransactionalBit);
    batch.SetProducer(ProducerId(producer.id), ProducerEpoch(producer.epoch), 0);
    batch.Add(cluster_.client_process().host().clock.WallNow(), "key", value);
    const ProduceRequest request{
        producer.name, -1, 10'000, {{"events", {}, {{partition, Pieces{batch.Build()}}}}}};
    const auto answer = Ask<ProduceApi>(LeaderOf("events", partition), request, 12);
    ASSERT_EQ(answer.response.responses.at(0).partition_responses.at(0).error_code, 0);
  }
  void End(Producer& producer, bool commits) {
    const auto answer = Ask<EndTxnApi>(Coordinator(producer.name, kTransaction),
                                       {producer.name, producer.id, producer.epoch, commits}, 5);
    ASSERT_EQ(answer.response.error_code, 0);
    producer.epoch = answer.response.producer_epoch;
    Run(seconds(1));
  }

  // Only node 1 gets the commit marker, and node 2 is then elected without it.
  void LoseMarker() {
    Produce(first_, "lost");
    cluster_.Kill("node-2");
    Run(seconds(5));
    End(first_, true);
    cluster_.Kill("node-1");
    Run(seconds(5));
    cluster_.Restart("node-2");
    Run(seconds(5));
    v1::ElectLeadersRequest elect;
    elect.add_names("topics/events/partitions/0");
    elect.set_election(v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    ASSERT_TRUE(Admin<v1::ElectLeadersResponse>("Partitions/ElectLeaders", elect));
    cluster_.Restart("node-1");
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
    Run(seconds(1));
    Append("events", 0, "later");
    ASSERT_EQ(Read(), "");
  }

  // The values of partition 0, through the gRPC API.
  std::string Read(bool read_committed = true) {
    std::string values;
    std::optional<Answer<void>> end;
    auto add = [&](PartitionIndex, const std::vector<client::ReadRecord>& records) {
      for (const client::ReadRecord& each : records) values += each.value->ToString() + " ";
    };
    client::Consumer consumer(cluster_.client_process().host(), cluster_.routing(),
                              {.topic = "events",
                               .partitions = {PartitionIndex(0)},
                               .until_end = true,
                               .read_committed = read_committed},
                              {.records = add, .end = [&](Answer<void> how) { end = how; }});
    consumer.Start();
    CHECK(cluster_.world().RunUntil([&] { return end.has_value(); }, minutes(2)));
    return *end ? values : end->error().message;
  }

  // The transactional ids that were hanging, or "failed: " and the reason.
  std::string AbortHanging(const std::string& partition, bool validate_only = false) {
    v1::AbortHangingTransactionsRequest request;
    request.set_partition(partition);
    request.set_validate_only(validate_only);
    const auto aborted = Admin<v1::AbortHangingTransactionsResponse>(
        "Transactions/AbortHangingTransactions", request);
    if (!aborted) return "failed: " + aborted.error().reason;
    EXPECT_EQ(aborted->effect().losses().empty(), aborted->hanging().empty());
    std::string ids;
    for (const auto& each : aborted->hanging()) ids += each.transactional_id();
    return ids;
  }
  client::Outcome<v1::AbortTransactionResponse> Abort(const Producer& producer) {
    v1::AbortTransactionRequest request;
    request.set_name("transactions/" + producer.name);
    return Admin<v1::AbortTransactionResponse>("Transactions/AbortTransaction", request);
  }

  static constexpr char kPartition[] = "topics/events/partitions/0";
  Producer first_{"first"};
  Producer second_{"second"};
};

TEST_F(Transactions, ReadCommittedSkipsAbortedOnesAndStopsAtAnOpenOne) {
  Produce(first_, "aborted");
  Produce(second_, "committed");
  Append("events", 0, "plain");
  End(first_, false);
  Produce(first_, "next");
  End(first_, true);
  End(second_, true);
  Produce(second_, "open");
  Append("events", 0, "behind");
  EXPECT_EQ(Read(false), "aborted committed plain next open behind ");
  EXPECT_EQ(Read(), "committed plain next ");
  End(second_, false);
  EXPECT_EQ(Read(), "committed plain next behind ");
}

TEST_F(Transactions, ALostMarkerIsFoundAndAbortedByItsTransactionalId) {
  ASSERT_NO_FATAL_FAILURE(LoseMarker());
  Run(seconds(15));
  EXPECT_THAT(Findings(), HasSubstr("hanging_transaction topics/events/partitions/0: "));
  EXPECT_THAT(Findings(), HasSubstr("(transactional.id \"first\")"));
  const std::string active = *cluster_.Resolve("active controller");
  cluster_.Kill(active);
  cluster_.Restart(active);
  Run(seconds(6));
  EXPECT_THAT(Findings(), HasSubstr("weir transaction abort --partition events/0"));

  EXPECT_EQ(Abort(second_).error().reason, "INVALID_TXN_STATE");
  EXPECT_EQ(Abort(first_).value().hanging_size(), 1);
  EXPECT_EQ(Read(), "later ");
  Run(seconds(2));
  EXPECT_EQ(Findings(), "");
  EXPECT_EQ(Abort(first_).error().reason, "INVALID_TXN_STATE");
}

TEST_F(Transactions, AnAbortByPartitionSparesThoseInProgress) {
  ASSERT_NO_FATAL_FAILURE(LoseMarker());
  Produce(first_, "elsewhere", 1);
  Produce(second_, "in progress");
  EXPECT_EQ(AbortHanging(kPartition, true), "first");
  EXPECT_EQ(Read(), "");
  EXPECT_EQ(AbortHanging("topics/events/partitions/1"), "");
  EXPECT_EQ(AbortHanging(kPartition), "first");
  EXPECT_EQ(AbortHanging(kPartition), "");
  End(first_, true);
  End(second_, true);
  EXPECT_EQ(Read(), "later in progress ");
  EXPECT_EQ(AbortHanging("topics/events/partitions/2"), "failed: UNKNOWN_TOPIC_OR_PARTITION");
  for (const char* name : {"", "events/0", "topics/events/partitions/0x"}) {
    EXPECT_EQ(AbortHanging(name), "failed: INVALID_REQUEST") << name;
  }
}

TEST_F(Transactions, NoneHangsWhileItsCoordinatorIsUnreachable) {
  Produce(first_, "slow");
  // The partition's leader and the coordinator are to be different nodes.
  const PartitionId home = *metadata::HomeOf(image(), metadata::kTransactionsTopic, "first");
  v1::ReassignPartitionsRequest request;
  auto* move = request.add_moves();
  move->set_name("topics/__transaction_state/partitions/" + std::to_string(home.index.value()));
  move->add_replicas(3);
  ASSERT_TRUE(Admin<v1::ReassignPartitionsResponse>("Partitions/ReassignPartitions", request));
  Run(seconds(30));
  EXPECT_EQ(Findings(), "");
  cluster_.Kill("node-3");
  Run(seconds(30));
  EXPECT_THAT(Findings(), testing::Not(HasSubstr("hanging")));
  EXPECT_THAT(AbortHanging(kPartition), testing::StartsWith("failed: "));
  cluster_.Restart("node-3");
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  Run(seconds(10));
  End(first_, true);
  EXPECT_EQ(Read(), "slow ");
}

TEST_F(Transactions, OneThatOutlastsTheLongestTimeoutIsReported) {
  Produce(first_, "slow");
  Configure("transaction.max.timeout.ms", "10000");
  Run(seconds(60));
  EXPECT_EQ(Findings(), "");
  Run(seconds(20));
  EXPECT_THAT(Findings(), HasSubstr("last_stable_offset_stuck topics/events/partitions/0: "));
  End(first_, true);
  Run(seconds(1));
  EXPECT_EQ(Findings(), "");
}

TEST_F(HealthTest, AMissingTopicIsNamedUntilItExists) {
  auto ask = [this](const std::string& topic, bool allows_creation) {
    MetadataRequest request{.allow_auto_topic_creation = allows_creation};
    request.topics = {{{.name = topic}}};
    Ask<MetadataApi>("node-2", request);
    Run(seconds(2));
  };
  ask("inventory", false);
  ask("no name", true);
  EXPECT_EQ(Findings(), "");
  ask("inventory", true);
  Run(seconds(40));
  EXPECT_THAT(Findings(), testing::MatchesRegex(
                              "missing_topic topics/inventory: [^\n]* client \"[a-z][^\n]*\n"));
  ASSERT_TRUE(cluster_.CreateTopic("inventory", 1, 1, {}));
  Run(seconds(1));
  EXPECT_EQ(Findings(), "");
  ask("customers", true);
  EXPECT_THAT(Findings(), HasSubstr("topics/customers"));
  Configure("auto.create.topics.enable", "true");
  EXPECT_EQ(Findings(), "");
}

TEST(MissingTopics, KeepsTheLatestRequestsForAWhile) {
  MissingTopics missing;
  const Instant start;
  auto current = [&](Duration after) {
    return missing.Current(start + after, [](const std::string&) { return false; });
  };
  missing.Record("a", std::string(1000, 'c'), "host:1", start);
  missing.Record("a", std::string(1000, 'c'), "host:2", start);
  ASSERT_EQ(current({}).size(), 1u);
  EXPECT_EQ(current({}).front().client_id.size(), 131u);
  for (int i = 0; i < 100; ++i) missing.Record("t" + std::to_string(i), "", "", start + seconds(1));
  EXPECT_EQ(current(seconds(1)).size(), MissingTopics::kRequestsMax);
  EXPECT_NE(current(seconds(1)).front().topic, "a");
  EXPECT_EQ(current(MissingTopics::kLifetime).size(), MissingTopics::kRequestsMax);
  EXPECT_EQ(current(MissingTopics::kLifetime + seconds(1)).size(), 0u);
}

TEST_F(HealthTest, AClientWithARemovedVersionIsNamedForTenMinutes) {
  auto send = [this](char api_key, char version) {
    const auto client = Connect("node-2");
    client->SendBytes(std::string{0, 0, 0, 13, 0, api_key, 0, version, 0, 0, 0, 1, 0, 3} + "old");
    EXPECT_TRUE(EndsWithin(*client, seconds(1)));
    Run(seconds(2));
  };
  send(FetchRequest::kMessage.api_key, 99);
  EXPECT_EQ(Findings(), "");
  send(FetchRequest::kMessage.api_key, 3);
  send(ProduceRequest::kMessage.api_key, 2);
  Run(minutes(9));
  EXPECT_THAT(Findings(),
              testing::MatchesRegex("outdated_client : client \"old\" at [a-z][^\n]*\n"));
  EXPECT_THAT(Findings(), HasSubstr("Fetch 3 (the oldest is 4), Produce 2 (the oldest is 3)"));
  Run(minutes(1));
  EXPECT_EQ(Findings(), "");
}

TEST(OutdatedClients, KeepsTheLatestFew) {
  OutdatedClients outdated;
  const Instant start;
  auto record = [&](const std::string& id, const std::string& address, Duration after) {
    outdated.Record({.api = ApiWithKey(1), .version = 3, .client_id = id, .body = {}}, address,
                    start + after);
  };
  record(std::string(1000, '!'), "host:1", {});
  record(std::string(1000, '!'), "host:2", {});
  ASSERT_EQ(outdated.Current(start).size(), 1u);
  EXPECT_EQ(outdated.Current(start).front().client_id.size(), 131u);
  for (int i = 0; i < 100; ++i) record(std::to_string(i), "host:1", seconds(1));
  EXPECT_EQ(outdated.Current(start).size(), OutdatedClients::kRequestsMax);
  EXPECT_NE(outdated.Current(start).front().client_id.front(), '!');
}

// Node 1 is the only one when both internal topics are created.
class GrowingCluster : public HealthTest {
 protected:
  void SetUp() override {
    HealthTest::SetUp();
    ASSERT_TRUE(cluster_.Stop({"node-2", "node-3"}));
    Run(seconds(5));
    for (const char* name : {"nodes/2", "nodes/3"}) {
      v1::RemoveNodeRequest request;
      request.set_name(name);
      ASSERT_TRUE(Admin<v1::RemoveNodeResponse>("Nodes/RemoveNode", request));
    }
    Run(seconds(1));
    for (const int8_t type : {kGroup, kTransaction}) Coordinator("g", type);
    ASSERT_EQ(InSync(), "111111");
  }

  // How many replicas are in sync, for each partition of the internal topics.
  std::string InSync() {
    std::string counts;
    for (const char* topic : {metadata::kOffsetsTopic, metadata::kTransactionsTopic}) {
      image().ForEachPartition(TopicNamed(topic), [&](const auto&, const auto& partition) {
        counts += std::to_string(partition.isr.size());
      });
    }
    return counts;
  }
  void Start(const std::string& node) {
    cluster_.Restart(node);
    Run(seconds(10));
  }
};

TEST_F(GrowingCluster, KeepsOffsetsWhenItLosesItsFirstNode) {
  ASSERT_TRUE(cluster_.CreateTopic("events", 1, 1, {}));
  Run(seconds(1));
  const OffsetCommitRequest commit{.group_id = "g", .topics = {{"events", {}, {{0, 42}}}}};
  const auto committed = Ask<OffsetCommitApi>("node-1", commit, 8);
  ASSERT_EQ(committed.response.topics.at(0).partitions.at(0).error_code, 0);
  Start("node-2");
  EXPECT_EQ(InSync(), "222222");
  // The next controller takes over before this one has begun.
  cluster_.Restart("node-3");
  Run(seconds(1));
  cluster_.Kill(*cluster_.Resolve("active controller"));
  Run(seconds(15));
  EXPECT_EQ(InSync(), "333333");
  EXPECT_EQ(image().partitions.Find({TopicNamed("events"), PartitionIndex(0)})->replicas.size(),
            1u);

  cluster_.Kill("node-1");
  Run(seconds(5));
  OffsetFetchRequest fetch{.group_id = "g"};
  fetch.topics->push_back({"events", {0}});
  const auto fetched = Ask<OffsetFetchApi>(Coordinator("g", kGroup), fetch, 7);
  EXPECT_EQ(fetched.response.topics.at(0).partitions.at(0).committed_offset, 42);
  Start("node-1");
}

TEST_F(GrowingCluster, StopsAtTheConfiguredReplicationFactor) {
  Configure("offsets.topic.replication.factor", "2");
  cluster_.Restart("node-2");
  Start("node-3");
  EXPECT_EQ(InSync(), "222333");
  Configure("offsets.topic.replication.factor", "5");
  Run(seconds(10));
  EXPECT_EQ(InSync(), "333333");
}

}  // namespace
}  // namespace weir::kafka
