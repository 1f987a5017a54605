// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/produce.h"

#include "common/records/contents.h"
#include "storage/kafka/schema/init_producer_id.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

class ProduceTest : public KafkaTest {
 protected:
  using Partition = ProduceResponse::Partition;

  static ProduceRequest RequestOf(const TopicId& topic, int32_t partition, Bytes batch) {
    ProduceRequest request{.acks = -1, .timeout_ms = 10'000};
    request.topic_data.push_back(
        {.topic_id = topic,
         .partition_data = {{.index = partition, .records = Pieces{std::move(batch)}}}});
    return request;
  }
  // Of one partition of orders, by the topic's id.
  Received<ProduceApi> Produce(const std::string& node, int32_t partition, Bytes batch) {
    return Ask<ProduceApi>(node, RequestOf(TopicNamed("orders"), partition, std::move(batch)));
  }
  static const Partition& OnlyOne(const Received<ProduceApi>& answer) {
    return answer.response.responses.at(0).partition_responses.at(0);
  }
  static void ExpectRefused(const Received<ProduceApi>& answer, ErrorCode code) {
    EXPECT_EQ(OnlyOne(answer).error_code, static_cast<int16_t>(code))
        << OnlyOne(answer).error_message.value_or("");
    EXPECT_FALSE(OnlyOne(answer).error_message.value_or("").empty());
    EXPECT_EQ(OnlyOne(answer).base_offset, -1);
  }
  // `count` is what its header claims.
  static Bytes Compressed(const Bytes& batch, codec::Compression compression, int32_t count) {
    records::BatchHeader header = *records::ParseBatch(batch.view());
    header.count = count;
    header.last_offset_delta = count - 1;
    return records::Repacked(header, batch.view().substr(records::kHeaderBytes), compression,
                             codec::kUsualLevel);
  }
};

TEST_F(ProduceTest, TellsWhereRecordsWereWritten) {
  EXPECT_EQ(OnlyOne(Produce(LeaderOf("orders", 1), 1, BatchOf({"a", "b"}))).base_offset, 0);
  EXPECT_EQ(OnlyOne(Produce(LeaderOf("orders", 1), 1, BatchOf({"c"}))).base_offset, 2);
}

TEST_F(ProduceTest, HangsUpOnManyPartitionsWithoutABatch) {
  ProduceRequest request = RequestOf(TopicNamed("orders"), 0, BatchOf({"a"}));
  request.topic_data[0].partition_data.resize(1000);
  auto client = Connect(LeaderOf("orders", 0));
  client->Send<ProduceApi>(request, 13, [](auto) { ADD_FAILURE() << "it was answered"; });
  EXPECT_TRUE(EndsWithin(*client, std::chrono::seconds(1)));
}

TEST_F(ProduceTest, TakesATopicByItsNameInOlderVersions) {
  for (int version = 3; version <= 12; ++version) {
    ProduceRequest request = RequestOf({}, 0, BatchOf({"a"}));
    request.topic_data[0].name = "orders";
    auto answer = Ask<ProduceApi>(LeaderOf("orders", 0), request, version);
    EXPECT_EQ(answer.response.responses.at(0).name, "orders");
    EXPECT_EQ(OnlyOne(answer).base_offset, version - 3);
  }
}

TEST_F(ProduceTest, NamesTheLeaderToWhoeverAsksAnotherNode) {
  const std::string leader = LeaderOf("orders", 0);
  const std::string other = leader == "node-1" ? "node-2" : "node-1";
  auto answer = Produce(other, 0, BatchOf({"a"}));
  ExpectRefused(answer, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ("node-" + std::to_string(OnlyOne(answer).current_leader.leader_id), leader);
  ASSERT_EQ(answer.response.node_endpoints.size(), 1u);
  EXPECT_EQ(answer.response.node_endpoints[0].host, leader);
  EXPECT_EQ(answer.response.node_endpoints[0].port, 9092);
}

TEST_F(ProduceTest, RefusesWhoeverAsksAnotherNodeInOlderVersionsToo) {
  ProduceRequest request = RequestOf({}, 0, BatchOf({"a"}));
  request.topic_data[0].name = "orders";
  const std::string other = LeaderOf("orders", 0) == "node-1" ? "node-2" : "node-1";
  for (int version = 3; version < 10; ++version) {
    const auto answer = Ask<ProduceApi>(other, request, version);
    EXPECT_EQ(OnlyOne(answer).error_code, static_cast<int16_t>(ErrorCode::kNotLeaderOrFollower));
  }
}

TEST_F(ProduceTest, WritesABatchOfAnIdempotentProducerOnce) {
  auto id = Ask<InitProducerIdApi>("node-1", {.transactional_id = std::nullopt});
  auto batch = [&](int32_t sequence) {
    records::BatchBuilder builder;
    builder.Add(WallTime{1}, "key", "value");
    builder.SetProducer(ProducerId(id.response.producer_id),
                        ProducerEpoch(id.response.producer_epoch), sequence);
    return builder.Build();
  };
  const std::string leader = LeaderOf("orders", 0);
  EXPECT_EQ(OnlyOne(Produce(leader, 0, batch(0))).base_offset, 0);
  EXPECT_EQ(OnlyOne(Produce(leader, 0, batch(1))).base_offset, 1);
  EXPECT_EQ(OnlyOne(Produce(leader, 0, batch(1))).base_offset, 1) << "sent again";
  ExpectRefused(Produce(leader, 0, batch(7)), ErrorCode::kOutOfOrderSequenceNumber);
}

TEST_F(ProduceTest, ASecondBatchDoesNotOvertakeAFirstThatCameBeforeTheLeadership) {
  auto batch = [&](int32_t sequence) {
    records::BatchBuilder builder;
    builder.Add(WallTime{1}, "key", "value");
    builder.SetProducer(ProducerId(77), ProducerEpoch(0), sequence);
    return builder.Build();
  };
  const std::string old_leader = LeaderOf("orders", 0);
  for (const std::string& node : cluster_.node_names()) {
    if (node != old_leader)
      ExpectRefused(Produce(node, 0, batch(0)), ErrorCode::kNotLeaderOrFollower);
  }
  cluster_.Kill(old_leader);
  cluster_.world().RunFor(std::chrono::seconds(2));
  const std::string leader = LeaderOf("orders", 0);
  ExpectRefused(Produce(leader, 0, batch(1)), ErrorCode::kOutOfOrderSequenceNumber);
  EXPECT_EQ(OnlyOne(Produce(leader, 0, batch(0))).base_offset, 0);
  EXPECT_EQ(OnlyOne(Produce(leader, 0, batch(1))).base_offset, 1);
  cluster_.Restart(old_leader);
  cluster_.world().RunFor(std::chrono::seconds(1));
}

// A producer that the partition does not know, and that numbers its batches on after a rejection.
class NewProducer : public ProduceTest {
 protected:
  using Codes = std::vector<std::string>;
  enum class Flaw : uint8_t { kNone, kTooLarge, kNoKey, kNoKeyCompressed, kFarAhead, kChecksum };

  void SetUp() override {
    ProduceTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic(
        "strict", 1, 3, {{"cleanup.policy", "compact"}, {"max.message.bytes", "1000"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
    client_ = Connect(LeaderOf("strict", 0));
  }
  Bytes Batch(int32_t sequence, Flaw flaw = Flaw::kNone) const {
    const bool has_key = flaw != Flaw::kNoKey && flaw != Flaw::kNoKeyCompressed;
    records::BatchBuilder builder;
    builder.Add(WallTime{flaw == Flaw::kFarAhead ? int64_t{1} << 50 : 1},
                has_key ? std::optional<std::string_view>("key") : std::nullopt,
                std::string(flaw == Flaw::kTooLarge ? 2000 : 1, 'v'));
    builder.SetProducer(ProducerId(producer_), ProducerEpoch(0), sequence);
    if (flaw == Flaw::kNoKeyCompressed) {
      return Compressed(builder.Build(), codec::Compression::kGzip, 1);
    }
    std::string bytes = builder.Build().ToString();
    if (flaw == Flaw::kChecksum) bytes[bytes.size() - 2] = 'w';
    return Bytes::FromString(std::move(bytes));
  }
  // Sends them all before it reads a response.
  Codes Send(const std::vector<Bytes>& batches) {
    Codes codes;
    for (const Bytes& batch : batches) {
      client_->Send<ProduceApi>(RequestOf(TopicNamed("strict"), 0, batch), 13, [&](auto answer) {
        codes.emplace_back(NameOf(static_cast<ErrorCode>(OnlyOne(answer).error_code)));
      });
    }
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return codes.size() == batches.size(); },
                                          std::chrono::seconds(20)));
    return codes;
  }

  static constexpr char kOutOfOrder[] = "OUT_OF_ORDER_SEQUENCE_NUMBER";
  int64_t producer_ = 77;
  std::unique_ptr<Client> client_;
};

TEST_F(NewProducer, GoesOnAfterFirstBatchesThatAreRejectedForGood) {
  for (const auto& [flaw, code] : {std::pair(Flaw::kTooLarge, "MESSAGE_TOO_LARGE"),
                                   {Flaw::kNoKey, "INVALID_RECORD"},
                                   {Flaw::kNoKeyCompressed, "INVALID_RECORD"},
                                   {Flaw::kFarAhead, "INVALID_TIMESTAMP"}}) {
    SCOPED_TRACE(static_cast<int>(flaw));
    ++producer_;
    EXPECT_EQ(Send({Batch(0, flaw)}), Codes{code});
    EXPECT_EQ(Send({Batch(1)}), Codes{"NONE"});
    ++producer_;
    EXPECT_EQ(Send({Batch(0, flaw), Batch(1, flaw), Batch(2), Batch(3)}),
              (Codes{code, code, "NONE", "NONE"}));
    EXPECT_EQ(Send({Batch(4, flaw), Batch(5)}), (Codes{code, kOutOfOrder})) << "it is known now";
  }
}

TEST_F(NewProducer, StaysBehindABatchThatItWillRetry) {
  EXPECT_EQ(Send({Batch(0, Flaw::kNoKeyCompressed), Batch(1, Flaw::kChecksum), Batch(2)}),
            (Codes{"INVALID_RECORD", "CORRUPT_MESSAGE", kOutOfOrder}));
  EXPECT_EQ(Send({Batch(1), Batch(2)}), (Codes{"NONE", "NONE"}));
}

TEST_F(NewProducer, GoesOnAMinuteAfterItsLastRetry) {
  for (int retry = 0; retry < 2; ++retry) {
    EXPECT_EQ(Send({Batch(0, Flaw::kChecksum)}), Codes{"CORRUPT_MESSAGE"});
    cluster_.world().RunFor(std::chrono::seconds(40));
  }
  EXPECT_EQ(Send({Batch(1)}), Codes{kOutOfOrder});
  cluster_.world().RunFor(std::chrono::seconds(21));
  EXPECT_EQ(Send({Batch(2)}), Codes{"NONE"});
}

TEST_F(ProduceTest, RejectsACompressedBatchWithAWrongCount) {
  const std::string leader = LeaderOf("orders", 0);
  for (codec::Compression compression : codec::kCompressions) {
    for (size_t bytes : {1, 20'000}) {
      const Bytes batch = BatchOf({"a", std::string(bytes, 'b')});
      ExpectRefused(Produce(leader, 0, Compressed(batch, compression, 1)),
                    ErrorCode::kInvalidRecord);
    }
  }
  EXPECT_EQ(OnlyOne(Produce(leader, 0, BatchOf({"a"}))).base_offset, 0);
}

TEST_F(ProduceTest, KeepsTheOrderOfBatchesThatTakeDifferentTimesToValidate) {
  auto client = Connect(LeaderOf("orders", 0));
  std::vector<int64_t> offsets;
  std::vector<int64_t> expected;
  for (int i = 0; i < 30; ++i) {
    const Bytes plain = BatchOf({std::string(i % 3 == 0 ? 20'000 : 1, 'v')});
    const Bytes batch = Compressed(plain, codec::kCompressions[(i + 1) % 5], 1);
    client->Send<ProduceApi>(RequestOf(TopicNamed("orders"), 0, batch), 13,
                             [&](const Received<ProduceApi>& answer) {
                               offsets.push_back(OnlyOne(answer).base_offset);
                             });
    expected.push_back(i);
  }
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return offsets.size() == expected.size(); },
                                        std::chrono::seconds(10)));
  EXPECT_EQ(offsets, expected);
}

TEST_F(ProduceTest, NamesTheBadRecordsOfARejectedBatch) {
  ASSERT_TRUE(cluster_.CreateTopic("keyed", 1, 3, {{"cleanup.policy", "compact"}}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  const WallTime now = cluster_.client_process().host().clock.WallNow();
  records::BatchBuilder builder;
  builder.Add(now, "key", "good");
  builder.Add(now, std::nullopt, "no key");
  builder.Add(now, "key", "good");
  builder.Add({now.ms + 86'400'000}, "key", "of tomorrow");
  const Bytes batch = builder.Build();
  for (auto compression : {codec::Compression::kNone, codec::Compression::kZstd}) {
    const auto answer = Ask<ProduceApi>(
        LeaderOf("keyed", 0), RequestOf(TopicNamed("keyed"), 0, Compressed(batch, compression, 4)));
    ExpectRefused(answer, ErrorCode::kInvalidTimestamp);
    EXPECT_EQ(OnlyOne(answer).log_start_offset, 0);
    const auto& errors = OnlyOne(answer).record_errors;
    ASSERT_EQ(errors.size(), 2u) << codec::NameOf(compression);
    EXPECT_EQ(errors[0].batch_index, 1);
    EXPECT_TRUE(errors[0].batch_index_error_message.value_or("").contains("has no key"));
    EXPECT_EQ(errors[1].batch_index, 3);
  }
}

TEST_F(ProduceTest, RejectsABadHeaderOrTopicNameWithKafkasErrorCode) {
  const std::string leader = LeaderOf("orders", 0);
  const Bytes good = BatchOf({"a"});
  auto produce_with = [&](auto change) {
    records::BatchHeader header = *records::ParseBatch(good.view());
    change(header);
    return Produce(leader, 0,
                   records::AssembleBatch(header, good.view().substr(records::kHeaderBytes)));
  };
  ExpectRefused(produce_with([](auto& header) { header.magic = 1; }), ErrorCode::kInvalidRecord);
  ExpectRefused(produce_with([](auto& header) { header.last_offset_delta = -1; }),
                ErrorCode::kInvalidRecord);
  ExpectRefused(produce_with([](auto& header) { header.attributes = 0x10; }),
                ErrorCode::kTransactionalIdAuthorizationFailed);
  ProduceRequest request = RequestOf({}, 0, good);
  request.topic_data[0].name = "a b";
  ExpectRefused(Ask<ProduceApi>(leader, request, 12), ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(ProduceTest, RefusesWhatMakesNoSenseForEachPartitionApart) {
  const std::string leader = LeaderOf("orders", 0);
  ExpectRefused(Produce(leader, 99, BatchOf({"a"})), ErrorCode::kUnknownTopicOrPartition);
  ExpectRefused(Produce(leader, 0, Bytes()), ErrorCode::kInvalidRecord);
  ExpectRefused(Produce(leader, 0, Bytes::FromString("no batch")), ErrorCode::kCorruptMessage);
  ExpectRefused(Produce(leader, 0, Join({BatchOf({"a"}), BatchOf({"b"})})),
                ErrorCode::kInvalidRecord);
  const TopicId nobodys(Uuid::FromRandom(1, 2));
  ExpectRefused(Ask<ProduceApi>(leader, RequestOf(nobodys, 0, BatchOf({"a"}))),
                ErrorCode::kUnknownTopicId);
  ProduceRequest odd = RequestOf(TopicNamed("orders"), 0, BatchOf({"a"}));
  odd.acks = 2;
  ExpectRefused(Ask<ProduceApi>(leader, odd), ErrorCode::kInvalidRequiredAcks);

  ProduceRequest mixed = RequestOf(TopicNamed("orders"), 0, BatchOf({"a"}));
  mixed.topic_data[0].partition_data.push_back({.index = 99, .records = Pieces{BatchOf({"b"})}});
  auto answer = Ask<ProduceApi>(leader, mixed);
  EXPECT_EQ(OnlyOne(answer).base_offset, 0) << "nothing that was refused has left a trace";
  EXPECT_NE(answer.response.responses[0].partition_responses.at(1).error_code, 0);
}

}  // namespace
}  // namespace weir::kafka
