// SPDX-License-Identifier: Apache-2.0
// Client quotas on Kafka's port and on the gRPC port. Budgets across threads are in tests/planted.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "common/access/security_services.h"
#include "common/edge/methods.h"
#include "storage/kafka/schema/create_partitions.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/delete_topics.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/kafka/quota_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr auto kExceeded = static_cast<int16_t>(ErrorCode::kThrottlingQuotaExceeded);

class QuotaTest : public QuotaFixture {
 protected:
  access::ThrottleCount Counted(security::QuotaType type) {
    return cluster_.node(leader_)->shards().front()->security().quotas.counts().at(type);
  }
  int64_t LogEnd() {
    return cluster_.node(leader_)
        ->Find({TopicNamed("logs"), PartitionIndex(0)})
        ->high_watermark()
        .value();
  }
  FetchRequest FetchFrom(int64_t offset) {
    FetchRequest request = FetchOf("logs", {0});
    request.topics[0].partitions[0].fetch_offset = offset;
    return request;
  }
  static size_t BytesIn(const Received<FetchApi>& received) {
    return RecordsIn(received)[0].size();
  }
  Received<CreateTopicsApi> Create(std::string_view topic, int32_t partitions, int version) {
    return Ask<CreateTopicsApi>(
        leader_,
        {.topics = {{.name = topic, .num_partitions = partitions, .replication_factor = 1}},
         .timeout_ms = 5000},
        version);
  }
};

TEST_F(QuotaTest, AProducerIsAnsweredAtOnceAndThenNotRead) {
  LimitAlice({{"producer_byte_rate", 10'000}});
  auto alice = Connect(leader_);
  const Instant began = now();
  // Version 3 is from before clients throttled themselves.
  const int32_t throttle_time_ms = Produce(*alice, 150'000, 3);
  EXPECT_NEAR(throttle_time_ms, 5000, 20);
  EXPECT_LT(MillisecondsSince(began), 200);

  ActAs("bob");
  EXPECT_EQ(Produce(*Connect(leader_), 150'000), 0);
  EXPECT_LT(MillisecondsSince(began), 400);
  EXPECT_EQ(Counted(security::QuotaType::kProduce).requests, 1);
  EXPECT_EQ(Counted(security::QuotaType::kProduce).time, milliseconds(throttle_time_ms));

  Produce(*alice, 1, 3);
  EXPECT_NEAR(MillisecondsSince(began), 5100, 200);
}

TEST_F(QuotaTest, PipelinedRequestsWithoutAcksWaitAndHoldNoMemory) {
  LimitAlice({{"producer_byte_rate", 10'000}});
  auto alice = Connect(leader_);
  for (int i = 0; i < 5; ++i) alice->SendForNoAnswer(PartOf(ProduceOf(60'000, 0), 9));
  cluster_.world().RunFor(milliseconds(1500));
  EXPECT_EQ(LogEnd(), 3);
  EXPECT_EQ(cluster_.node(leader_)->shards().front()->clients()->request_bytes(), 0);
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(LogEnd(), 4);
  cluster_.world().RunFor(seconds(60));
  EXPECT_EQ(LogEnd(), 6);
}

TEST_F(QuotaTest, AUsersClientsShareItsBudgetUnlessTheyHaveTheirOwn) {
  LimitAlice({{"producer_byte_rate", 10'000}});
  ASSERT_TRUE(security_.SetQuota({.user = Named("alice"), .client_id = Named("backup")},
                                 {{"producer_byte_rate", 20'000}}));
  ActAs("alice", "one");
  EXPECT_EQ(Produce(*Connect(leader_), 60'000), 0);
  ActAs("alice", "backup");
  EXPECT_EQ(Produce(*Connect(leader_), 150'000), 0);
  ActAs("alice", "two");
  EXPECT_NEAR(Produce(*Connect(leader_), 60'000), 2000, 40);
  ASSERT_TRUE(security_.RemoveQuota({.user = Named("alice")}, "producer_byte_rate"));
  EXPECT_EQ(Produce(*Connect(leader_), 60'000), 0);
}

TEST_F(QuotaTest, AThrottledFetchIsEmptyAndItsSessionGoesOn) {
  for (int i = 0; i < 3; ++i) Append("logs", 0, BatchOfSize(8000));
  LimitAlice({{"consumer_byte_rate", 1000}});
  FetchRequest request = FetchFrom(1);
  request.session_epoch = 0;
  const auto first = Ask<FetchApi>(leader_, request);
  EXPECT_NEAR(static_cast<double>(BytesIn(first)), 8000, 100) << "max_bytes is cut to 10,000";
  EXPECT_EQ(first.response.throttle_time_ms, 0);

  request = FetchFrom(2);
  request.session_id = first.response.session_id;
  request.session_epoch = 1;
  const auto withheld = Ask<FetchApi>(leader_, request);
  EXPECT_TRUE(withheld.response.responses.empty());
  EXPECT_EQ(withheld.response.error_code, 0);
  EXPECT_EQ(withheld.response.session_id, first.response.session_id);
  EXPECT_NEAR(withheld.response.throttle_time_ms, 6150, 40);

  // Nothing has changed for the client, so it names no partition.
  request.topics.clear();
  request.session_epoch = 2;
  EXPECT_NEAR(Ask<FetchApi>(leader_, request).response.throttle_time_ms, 4850, 40);
  request.session_epoch = 3;
  const auto second = Ask<FetchApi>(leader_, request);
  EXPECT_EQ(BytesIn(second), BytesIn(first));
  EXPECT_NE(RecordsIn(second), RecordsIn(first));

  ActAs("bob");
  EXPECT_GT(BytesIn(Ask<FetchApi>(leader_, FetchFrom(1))), 10'000U) << "his is not cut";
}

TEST_F(QuotaTest, ABatchLargerThanTheWindowIsRead) {
  Append("logs", 0, BatchOfSize(80'000));
  LimitAlice({{"consumer_byte_rate", 100}});
  EXPECT_GT(BytesIn(Ask<FetchApi>(leader_, FetchFrom(1))), 80'000U);
  EXPECT_EQ(BytesIn(Ask<FetchApi>(leader_, FetchFrom(1))), 0U);
}

// In the simulation each request takes 20 microseconds: 0.0011 % allows five in ten seconds.
TEST_F(QuotaTest, RequestTimeDelaysByASecondAtMostAndSparesApiVersions) {
  LimitAlice({{"request_percentage", 0.0011}});
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(Ask<ApiVersionsApi>(leader_, {}, 2).response.throttle_time_ms, 0);
  }
  for (int i = 0; i < 5; ++i) EXPECT_EQ(Ask<MetadataApi>(leader_, {}).response.throttle_time_ms, 0);
  EXPECT_NEAR(Ask<MetadataApi>(leader_, {}).response.throttle_time_ms, 909, 1);
  EXPECT_EQ(Ask<MetadataApi>(leader_, {}).response.throttle_time_ms, 1000);
  // Version 1 has no field for it.
  const Instant began = now();
  Ask<MetadataApi>(leader_, {}, 1);
  Ask<MetadataApi>(leader_, {}, 1);
  EXPECT_NEAR(MillisecondsSince(began), 2000, 20);
}

TEST_F(QuotaTest, TheLongerOfTwoDelaysCounts) {
  LimitAlice({{"producer_byte_rate", 10'000}, {"request_percentage", 0.00001}});
  EXPECT_EQ(Produce(*Connect(leader_), 1), 1000);
  EXPECT_NEAR(Produce(*Connect(leader_), 150'000), 5000, 40);
}

TEST_F(QuotaTest, MutationsAreRefusedWhileTheirBudgetIsInDebt) {
  LimitAlice({{"controller_mutation_rate", 1}});
  const auto first = Create("wide", 21, 6);
  EXPECT_EQ(first.response.topics.at(0).error_code, 0);
  EXPECT_EQ(first.response.throttle_time_ms, 0);
  const auto second = Create("next", 1, 6);
  EXPECT_EQ(second.response.topics.at(0).error_code, kExceeded);
  EXPECT_NEAR(second.response.throttle_time_ms, 9800, 200);
  EXPECT_EQ(image().TopicNamed("next"), nullptr);

  ActAs("alice");
  const CreatePartitionsRequest grow{
      .topics = {{.name = "wide", .count = 22, .assignments = std::nullopt}}, .timeout_ms = 5000};
  EXPECT_EQ(Ask<CreatePartitionsApi>(leader_, grow, 3).response.results.at(0).error_code,
            kExceeded);
  ActAs("alice");
  const DeleteTopicsRequest remove{.topic_names = {"wide"}, .timeout_ms = 5000};
  EXPECT_EQ(Ask<DeleteTopicsApi>(leader_, remove, 5).response.responses.at(0).error_code,
            kExceeded);
  // The connection is read again when the debt is paid.
  EXPECT_EQ(Create("next", 1, 6).response.topics.at(0).error_code, 0);
}

TEST_F(QuotaTest, AnOldClientsMutationsAreMadeAndDelayed) {
  LimitAlice({{"controller_mutation_rate", 1}});
  EXPECT_NEAR(Create("wide", 21, 5).response.throttle_time_ms, 9800, 200);
  ActAs("alice");
  const auto deleted =
      Ask<DeleteTopicsApi>(leader_, {.topic_names = {"wide"}, .timeout_ms = 5000}, 4);
  EXPECT_EQ(deleted.response.responses.at(0).error_code, 0);
  EXPECT_NEAR(deleted.response.throttle_time_ms, 30'600, 400);
}

TEST_F(QuotaTest, FailedMutationsCostNothing) {
  LimitAlice({{"controller_mutation_rate", 1}});
  EXPECT_EQ(Create("logs", 100, 5).response.throttle_time_ms, 0);
  const auto invalid = Create("not a name", 100, 5);
  EXPECT_NE(invalid.response.topics.at(0).error_code, 0);
  EXPECT_EQ(invalid.response.throttle_time_ms, 0);
  EXPECT_EQ(Create("fits", 11, 5).response.throttle_time_ms, 0);
}

TEST_F(QuotaTest, ConnectionsBeyondTheRateAreHeldAndClosed) {
  ASSERT_TRUE(security_.SetQuota({.ip = {.kind = security::QuotaName::Kind::kDefault}},
                                 {{"connection_creation_rate", 1}}));
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 12; ++i) clients.push_back(Connect(leader_));
  const Client neighbour(cluster_.AddClient("neighbour").host(), leader_ + ":9092", nullptr,
                         {.login = LoginOf("alice")});
  const auto count = [&](bool (Client::*is)() const) { return std::ranges::count_if(clients, is); };
  cluster_.world().RunFor(milliseconds(900));
  EXPECT_EQ(count(&Client::is_logged_in), 10);
  EXPECT_EQ(count(&Client::ended), 0);
  EXPECT_TRUE(neighbour.is_logged_in());
  cluster_.world().RunFor(milliseconds(200));
  EXPECT_EQ(count(&Client::ended), 2);
  cluster_.world().RunFor(seconds(11));
  EXPECT_EQ(Produce(*Connect(leader_), 1), 0);
}

class GrpcQuotaTest : public QuotaTest {
 protected:
  // Does not run the world. Each status is added to `statuses_` when it comes.
  void Begin(const std::string& method, const google::protobuf::MessageLite& request) {
    host_.network.Call(leader_ + ":9292", method, edge::Encode(request), seconds(60),
                       [this](const host::CallStatus& status, const Bytes& response) {
                         statuses_.push_back(status.code);
                         received_bytes_ += response.size();
                       });
  }
  host::StatusCode Call(const std::string& method, const google::protobuf::MessageLite& request) {
    statuses_.clear();
    Begin(method, request);
    cluster_.world().RunUntil([this] { return !statuses_.empty(); });
    return statuses_.at(0);
  }
  log::v1::AppendRequest AppendOf(size_t bytes) {
    log::v1::AppendRequest request;
    request.set_topic_id(TopicNamed("logs").ToBytes());
    request.set_acks(-1);
    request.set_timeout_ms(5000);
    request.set_records(BatchOfSize(bytes).ToString());
    return request;
  }

  host::Host host_ = cluster_.AddClient("alice", cluster::UserCertificate("alice")).host();
  client::Routing routing_{host_, cluster_.bootstrap()};
  std::vector<host::StatusCode> statuses_;
  size_t received_bytes_ = 0;
};

TEST_F(GrpcQuotaTest, AnAppendSharesKafkasBudgetAndIsAnsweredLate) {
  LimitAlice({{"producer_byte_rate", 10'000}});
  EXPECT_EQ(Produce(*Connect(leader_), 75'000), 0);
  const Instant began = now();
  EXPECT_EQ(Call("/weir.log.v1.Log/Append", AppendOf(75'000)), host::StatusCode::kOk);
  EXPECT_NEAR(MillisecondsSince(began), 5100, 100);
}

TEST_F(GrpcQuotaTest, OnlySoManyCallsAreDelayedAtOnce) {
  LimitAlice({{"producer_byte_rate", 10'000}});
  Produce(*Connect(leader_), 150'000);
  for (int i = 0; i < 70; ++i) {
    Begin("/weir.log.v1.Log/Append", AppendOf(1));
    cluster_.world().RunFor(milliseconds(20));
  }
  EXPECT_EQ(statuses_, std::vector(6, host::StatusCode::kResourceExhausted));
  cluster_.world().RunFor(seconds(10));
  EXPECT_EQ(std::ranges::count(statuses_, host::StatusCode::kOk), 64);
}

TEST_F(GrpcQuotaTest, AFetchWaitsForTheBytesBeforeIt) {
  for (int i = 0; i < 3; ++i) Append("logs", 0, BatchOfSize(7400));
  LimitAlice({{"consumer_byte_rate", 1000}});
  log::v1::FetchRequest request;
  request.set_topic_id(TopicNamed("logs").ToBytes());
  request.set_offset(1);
  const Instant began = now();
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(Call("/weir.log.v1.Log/Fetch", request), host::StatusCode::kOk);
  }
  EXPECT_NEAR(MillisecondsSince(began), 5000, 100);
  EXPECT_NEAR(static_cast<double>(received_bytes_), 22'500, 200);
}

TEST_F(GrpcQuotaTest, AMutationWaitsForTheDebtOrIsRefused) {
  LimitAlice({{"controller_mutation_rate", 1}});
  const auto create = [this](const std::string& topic, int32_t partitions) {
    admin::v1::CreateTopicRequest request;
    request.set_topic(topic);
    request.set_partition_count(partitions);
    return Call("/weir.admin.v1.Topics/CreateTopic", request);
  };
  const Instant began = now();
  EXPECT_EQ(create("first", 16), host::StatusCode::kOk);
  EXPECT_LT(MillisecondsSince(began), 500);
  EXPECT_EQ(create("second", 30), host::StatusCode::kOk);
  EXPECT_NEAR(MillisecondsSince(began), 5250, 250);
  EXPECT_EQ(create("third", 1), host::StatusCode::kResourceExhausted);
}

TEST_F(GrpcQuotaTest, WeirsOwnProducerAndConsumerAreSlowedAndLoseNothing) {
  constexpr int kRecords = 100;
  LimitAlice({{"producer_byte_rate", 20'000}, {"consumer_byte_rate", 20'000}});
  int acknowledged = 0;
  client::Producer producer(host_, routing_, {}, [&](const client::effect::Settled& settled) {
    EXPECT_TRUE(settled.answer) << settled.answer.error();
    acknowledged += static_cast<int>(settled.batch->records.size());
  });
  Instant began = now();
  for (int sent = 0; sent < kRecords; ++sent) {
    client::Record record;
    record.value = Bytes::FromString(std::string(10'000, 'x'));
    record.timestamp = host_.clock.WallNow();
    ASSERT_TRUE(producer.Send("logs", std::move(record), PartitionIndex(0)));
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return acknowledged > sent; }));
  }
  // A megabyte takes 50 s, of which the first ten come as a burst.
  EXPECT_NEAR(MillisecondsSince(began), 45'000, 10'000);
  EXPECT_EQ(LogEnd(), 1 + kRecords);

  size_t read = 0;
  client::ConsumerConfig config;
  config.topic = "logs";
  client::Consumer consumer(
      host_, routing_, config,
      {.records = [&](PartitionIndex, const auto& records) { read += records.size(); },
       .end = [](const Answer<void>&) { ADD_FAILURE() << "the consumer has ended"; }});
  began = now();
  consumer.Start();
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return read == 1 + kRecords; }, seconds(120)));
  EXPECT_NEAR(MillisecondsSince(began), 40'000, 15'000);
}

}  // namespace
}  // namespace weir::kafka
