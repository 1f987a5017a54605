// SPDX-License-Identifier: Apache-2.0
// Produce and Fetch while ACLs change, and while a node does not have them yet.
#include <chrono>
#include <memory>
#include <optional>

#include "common/records/batch.h"
#include "tests/kafka/authorization/acl_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;

class RecordsAclTest : public AclTest {
 protected:
  static constexpr Resource kOrders = Resource::Topic("orders");

  struct Waiting {
    std::unique_ptr<Client> client;
    std::shared_ptr<std::optional<Received<FetchApi>>> answer =
        std::make_shared<std::optional<Received<FetchApi>>>();
  };

  // On a connection of its own; it would wait for a minute.
  template <int kVersion = 18>
  Waiting StartWaiting(const std::string& node, FetchRequest request) {
    Waiting waiting{Connect(node)};
    request.max_wait_ms = 60'000;
    waiting.client->Send<FetchApi>(request, kVersion, [answer = waiting.answer](auto received) {
      answer->emplace(std::move(received));
    });
    cluster_.world().RunFor(seconds(1));
    EXPECT_FALSE(waiting.answer->has_value());
    return waiting;
  }
  bool IsAnswered(const Waiting& waiting) {
    return cluster_.world().RunUntil([&] { return waiting.answer->has_value(); }, seconds(1));
  }
  std::string_view Produce(const std::string& node, const ProduceRequest& request) {
    const auto produced = Ask<ProduceApi>(node, request);
    return Named(produced.response.responses.at(0).partition_responses.at(0).error_code);
  }
};

TEST_F(RecordsAclTest, ARevocationEndsWaitingFetchesOnEveryThread) {
  Grant(Operation::kRead, kOrders);
  std::vector<Waiting> all;
  for (int32_t partition = 0; partition < 4; ++partition) {
    const std::string leader = LeaderOf("orders", partition);
    FetchRequest request = FetchOf("orders", {partition});
    all.push_back(StartWaiting(leader, request));
    request.topics[0] = {.topic = "orders", .partitions = request.topics[0].partitions};
    all.push_back(StartWaiting<12>(leader, request));
  }
  Grant(Operation::kRead, Resource::Topic("unrelated"));
  for (const Waiting& waiting : all) EXPECT_FALSE(waiting.answer->has_value());

  Revoke(Operation::kRead, kOrders);
  for (const Waiting& waiting : all) {
    ASSERT_TRUE(IsAnswered(waiting));
    EXPECT_EQ(Named(First(**waiting.answer).error_code), "TOPIC_AUTHORIZATION_FAILED");
  }
}

TEST_F(RecordsAclTest, AWaitingFetchKeepsTheRecordsOfTopicsThatItMayStillRead) {
  ASSERT_TRUE(cluster_.CreateTopic("news", 3, 3, {}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
  Grant(Operation::kRead, Resource::Topic("*"));
  const std::string leader = LeaderOf("orders", 0);
  const int32_t beside = Leaderships("news").at(leader).at(0);
  Append("orders", 0, "secret");
  Append("news", beside, "public");
  FetchRequest request = FetchOf("orders", {0});
  request.topics.push_back(FetchOf("news", {beside}).topics[0]);
  request.min_bytes = 1 << 20;
  const Waiting waiting = StartWaiting(leader, request);

  ASSERT_TRUE(security_.AddAcls({cluster::Deny(principal_, Operation::kRead, kOrders)}));
  ASSERT_TRUE(IsAnswered(waiting));
  EXPECT_EQ(Named(First(**waiting.answer).error_code), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_FALSE((*waiting.answer)->frame.view().contains("secret"));
  EXPECT_TRUE((*waiting.answer)->frame.view().contains("public"));
}

TEST_F(RecordsAclTest, ASessionIsAuthorizedInEveryRound) {
  Grant(Operation::kRead, kOrders);
  const std::string leader = LeaderOf("orders", 0);
  FetchRequest opening = FetchOf("orders", {0});
  opening.session_epoch = 0;
  const int32_t session = Ask<FetchApi>(leader, opening).response.session_id;
  ASSERT_NE(session, 0);

  Revoke(Operation::kRead, kOrders);
  Append("orders", 0, "secret");
  const auto denied = Ask<FetchApi>(leader, {.session_id = session, .session_epoch = 1});
  EXPECT_EQ(Named(First(denied).error_code), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_FALSE(denied.frame.view().contains("secret"));

  Grant(Operation::kRead, kOrders);
  const auto allowed = Ask<FetchApi>(leader, {.session_id = session, .session_epoch = 2});
  EXPECT_TRUE(allowed.frame.view().contains("secret"));
}

TEST_F(RecordsAclTest, AnotherPrincipalCanNeitherUseNorCloseASession) {
  Grant(Operation::kRead, kOrders);
  const std::string leader = LeaderOf("orders", 0);
  FetchRequest opening = FetchOf("orders", {0});
  opening.session_epoch = 0;
  const int32_t session = Ask<FetchApi>(leader, opening).response.session_id;

  // Sessions belong to a thread, and connections take turns among the threads.
  std::vector<std::unique_ptr<Client>> others;
  int refused = 0;
  for (int i = 0; i < 8; ++i) {
    Client& other = *others.emplace_back(
        std::make_unique<Client>(cluster_.client_process().host(), leader + ":9092", nullptr,
                                 ClientOptions{.login = LoginOf("admin")}));
    other.Send<FetchApi>({.session_id = session, .session_epoch = 1}, 18, [&](auto received) {
      refused += Named(received.response.error_code) == "FETCH_SESSION_ID_NOT_FOUND";
    });
    other.Send<FetchApi>({.session_id = session, .session_epoch = -1}, 18, [](auto) {});
  }
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(refused, 8);
  EXPECT_EQ(Ask<FetchApi>(leader, {.session_id = session, .session_epoch = 1}).response.error_code,
            0);
}

TEST_F(RecordsAclTest, ADeniedProducerWithoutAcknowledgementsLosesItsConnection) {
  ProduceRequest request = ProduceOf("orders");
  request.acks = 0;
  const auto denied = Connect(LeaderOf("orders", 0));
  denied->SendForNoAnswer(PartOf(request, 13));
  EXPECT_TRUE(EndsWithin(*denied, seconds(1)));
  EXPECT_EQ(StoredOffsets(), 0);

  Grant(Operation::kWrite, kOrders);
  const auto allowed = Connect(LeaderOf("orders", 0));
  allowed->SendForNoAnswer(PartOf(request, 13));
  EXPECT_FALSE(EndsWithin(*allowed, seconds(1)));
  EXPECT_EQ(StoredOffsets(), 3);
}

TEST_F(RecordsAclTest, ATransactionalBatchNeedsItsTransactionalId) {
  ASSERT_NO_FATAL_FAILURE(StartCoordinators());
  const Resource id = Resource::TransactionalId("tx");
  Grant(Operation::kWrite, kOrders);
  Grant(Operation::kWrite, id);
  const auto producer = Ask<InitProducerIdApi>(TransactionCoordinator("tx"), {"tx", 60'000});
  records::BatchBuilder batch;
  batch.SetAttributes(records::kTransactionalBit);
  batch.SetProducer(ProducerId(producer.response.producer_id),
                    ProducerEpoch(producer.response.producer_epoch), 0);
  batch.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
  ProduceRequest request = ProduceOf("orders");
  request.transactional_id = "tx";
  request.topic_data[0].partition_data[0].records = Pieces{batch.Build()};

  Revoke(Operation::kWrite, id);
  const int64_t stored = StoredOffsets();
  EXPECT_EQ(Produce(LeaderOf("orders", 0), request), "TRANSACTIONAL_ID_AUTHORIZATION_FAILED");
  EXPECT_EQ(StoredOffsets(), stored) << "the partition is not added to the transaction";
  Grant(Operation::kWrite, id);
  EXPECT_EQ(Produce(LeaderOf("orders", 0), request), "NONE");
}

TEST_F(RecordsAclTest, AnUnknownTopicIdIsRetriable) {
  const Uuid unknown = Uuid::FromRandom(1, 2);
  ProduceRequest produce = ProduceOf("orders");
  produce.topic_data[0].topic_id = unknown;
  EXPECT_EQ(Produce("node-1", produce), "UNKNOWN_TOPIC_ID");
  FetchRequest fetch = FetchOf("orders", {0});
  fetch.topics[0].topic_id = unknown;
  EXPECT_EQ(Named(First(Ask<FetchApi>("node-1", fetch)).error_code), "UNKNOWN_TOPIC_ID");
}

// Without a login nothing else keeps a client from a node that has no metadata.
class AnonymousAclTest : public AclTest {
 protected:
  AnonymousAclTest() : AclTest(OpenWithoutAcls()) {}

  static security::Settings OpenWithoutAcls() {
    security::Settings settings = cluster::SecuredSettings();
    settings.protocols.erase("kafka");
    settings.authorization.allows_everyone_if_no_acl_found = true;
    return settings;
  }
};

TEST_F(AnonymousAclTest, ANodeWithoutItsAclsNeitherServesNorDenies) {
  ConnectWith({});
  const ProduceRequest produce = ProduceOf("orders");
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  cluster_.Kill("node-1");
  cluster_.Restart("node-1");
  cluster_.world().RunFor(seconds(2));
  ASSERT_FALSE(Ask<ApiVersionsApi>("node-1", {}, 2).response.api_keys.empty()) << "it listens";
  const auto client = Connect("node-1");
  client->SendForNoAnswer(PartOf(produce, 13));
  EXPECT_TRUE(EndsWithin(*client, seconds(30)));
  EXPECT_EQ(client->received_bytes(), 0u);

  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  ASSERT_TRUE(security_.AwaitNodes());
  EXPECT_EQ(Ask<MetadataApi>("node-1", {.topics = std::nullopt}).response.topics.size(), 1u);
}

}  // namespace
}  // namespace weir::kafka
