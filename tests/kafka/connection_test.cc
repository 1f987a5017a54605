// SPDX-License-Identifier: Apache-2.0
// What a connection does with whatever comes over it.
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "storage/storage_node.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using std::string_literals::operator""s;

using ConnectionTest = KafkaTest;

TEST_F(ConnectionTest, OffersEveryApiThatHasASchema) {
  auto answer = Ask<ApiVersionsApi>("node-1", {.client_software_name = "test"});
  EXPECT_EQ(answer.response.error_code, 0);
  EXPECT_EQ(answer.response.api_keys.size(), Apis().size());
}

TEST_F(ConnectionTest, AnswersAVersionOfApiVersionsThatNobodyKnows) {
  auto client = Connect("node-1");
  // Length, API 18, version 99, correlation 5, no client id, no tagged fields.
  client->SendBytes("\0\0\0\x0b\0\x12\0\x63\0\0\0\x05\xff\xff\0"s);
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return client->received_bytes() > 0; }));
  EXPECT_FALSE(client->ended());
}

TEST_F(ConnectionTest, TellsAClientOfAnotherClusterToLookForIts) {
  auto answer = Ask<ApiVersionsApi>("node-1", {.cluster_id = "another"}, 5);
  EXPECT_EQ(answer.response.error_code, static_cast<int16_t>(ErrorCode::kRebootstrapRequired));
}

TEST_F(ConnectionTest, EndsForWhoeverSpeaksSomethingElse) {
  for (const std::string& bytes :
       {"GET / HTTP/1.1\r\nHost: x\r\n\r\n"s, "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03"s,
        // 2 GB; less than nothing; no room for a header; an API that nobody has.
        "\x7f\xff\xff\xff\0\x03\0\x01"s, "\xff\xff\xff\xff\0\x03\0\x01"s, "\0\0\0\x04\0\x03\0\x01"s,
        "\0\0\0\x20\x03\xe7\0\x01"s,
        // Metadata, whose one topic has a name longer than the frame.
        "\0\0\0\x14\0\x03\0\x01\0\0\0\x01\0\0\0\0\0\x01\x7f\xff\0\0\0\0"s}) {
    auto client = Connect("node-1");
    client->SendBytes(bytes);
    EXPECT_TRUE(EndsWithin(*client, seconds(5))) << testing::PrintToString(bytes);
    EXPECT_EQ(client->received_bytes(), 0u);
  }
}

TEST_F(ConnectionTest, AnswersWhatCameBeforeNonsense) {
  auto client = Connect("node-1");
  bool answered = false;
  client->Send<MetadataApi>({}, 12, [&](auto) { answered = true; });
  client->SendBytes("\xff\xff\xff\xff nonsense");
  ASSERT_TRUE(EndsWithin(*client, seconds(5)));
  EXPECT_TRUE(answered);
}

TEST_F(ConnectionTest, EndsWhereARequestStopsHalfWay) {
  auto client = Connect("node-1");
  client->SendBytes("\0\0\0\x20\0\x03\0\x01\0\0"s);
  EXPECT_FALSE(EndsWithin(*client, seconds(25)));
  EXPECT_TRUE(EndsWithin(*client, seconds(10)));
}

TEST_F(ConnectionTest, AnswersARequestThatComesByteByByte) {
  auto client = Connect("node-1");
  auto request = EncodeRequest(1, "slow", PartOf(ApiVersionsRequest(), 0));
  ASSERT_TRUE(request);
  for (char byte : Join(*request).ToString()) {
    EXPECT_FALSE(EndsWithin(*client, seconds(4)));
    EXPECT_EQ(client->received_bytes(), 0u);
    client->SendBytes({byte});
  }
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return client->received_bytes() > 0; }));
}

// Two clients that each announce a Produce of 48 MiB, and then send a byte a second.
class DawdlersTest : public KafkaTest {
 protected:
  void SetUp() override {
    KafkaTest::SetUp();
    for (auto& dawdler : dawdlers_) {
      dawdler = Connect(LeaderOf("orders", 0));
      dawdler->SendBytes("\x03\0\0\0\0\0\0\x09"s);
      cluster_.world().RunFor(std::chrono::milliseconds(100));
    }
  }

  template <class Api>
  bool IsAnsweredWithin(seconds time, const typename Api::Request& request) {
    auto client = Connect(LeaderOf("orders", 0));
    bool answered = false;
    client->template Send<Api>(request, 12, [&](auto) { answered = true; });
    for (; time > seconds(0) && !answered; --time) {
      for (auto& dawdler : dawdlers_) dawdler->SendBytes("x");
      cluster_.world().RunFor(seconds(1));
    }
    return answered;
  }

  std::array<std::unique_ptr<Client>, 2> dawdlers_;
};

TEST_F(DawdlersTest, HoldUpNoSmallQuestion) {
  EXPECT_TRUE(IsAnsweredWithin<MetadataApi>(seconds(1), {}));
}

TEST_F(DawdlersTest, LoseTheirMemoryToWhoeverWaitsForIt) {
  ProduceRequest request{.acks = -1, .timeout_ms = 1000};
  request.topic_data.push_back(
      {.name = "orders", .partition_data = {{.index = 0, .records = Pieces{BatchOf({"a"})}}}});
  EXPECT_TRUE(IsAnsweredWithin<ProduceApi>(seconds(7), request));
  EXPECT_TRUE(dawdlers_[0]->ended());
  // Nobody waits for what the other one has.
  EXPECT_FALSE(EndsWithin(*dawdlers_[1], seconds(20)));
}

// Nodes with 4 MiB for requests.
class WaitingRequestsTest : public KafkaTest {
 protected:
  WaitingRequestsTest()
      : KafkaTest({.bounds = broker::RecordsBounds(),
                   .place_node = [](const std::string&, host::Host host, auto& config) {
                     config.keeping.request_bytes = 4 << 20;
                     return host;
                   }}) {}

  int64_t RequestBytesOf(const std::string& node) {
    return cluster_.node(node)->shards().front()->clients()->request_bytes();
  }
};

TEST_F(WaitingRequestsTest, AreChargedWhatTheyKeep) {
  constexpr int kTopics = 100;
  constexpr int kNameBytes = 100;
  std::vector<std::string> names;
  for (int i = 0; i < kTopics; ++i)
    names.push_back(std::string(kNameBytes, 'x') + std::to_string(i));
  CreateTopicsRequest request{.validate_only = true};
  for (const std::string& name : names) {
    request.topics.push_back({.name = name, .num_partitions = 1, .replication_factor = 1});
  }
  const auto controllers = cluster_.controller_names();
  for (const std::string& name : controllers) cluster_.world().process(name).Pause();
  auto client = Connect("node-1");
  bool answered = false;
  client->Send<CreateTopicsApi>(request, 7, [&](auto) { answered = true; });
  cluster_.world().RunFor(std::chrono::milliseconds(100));
  ASSERT_FALSE(answered);
  EXPECT_GT(RequestBytesOf("node-1"), kTopics * kNameBytes);
  EXPECT_LT(RequestBytesOf("node-1"), 5 * kTopics * kNameBytes);

  for (const std::string& name : controllers) cluster_.world().process(name).Resume();
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return answered; }));
  EXPECT_EQ(RequestBytesOf("node-1"), 0);
}

TEST_F(WaitingRequestsTest, OfAProducerHoldNoRecordsAndRunOnlySoFarAheadOfFollowers) {
  const std::string leader = LeaderOf("orders", 0);
  const std::string follower = leader == "node-1" ? "node-2" : "node-1";
  cluster_.world().process(follower).disk().Stall();
  ProduceRequest request{.acks = -1, .timeout_ms = 30'000};
  const Bytes batch = BatchOf({std::string(100'000, 'v')});
  request.topic_data.push_back(
      {.name = "orders", .partition_data = {{.index = 0, .records = Pieces{batch}}}});
  auto client = Connect(leader);
  int64_t answered = 0;
  for (int i = 0; i < 30; ++i) {
    client->Send<ProduceApi>(request, 12, [&](auto received) {
      EXPECT_EQ(received.response.responses.at(0).partition_responses.at(0).base_offset, answered);
      ++answered;
    });
  }
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(answered, 0);
  EXPECT_EQ(RequestBytesOf(leader), 0);
  const auto* partition = cluster_.node(leader)->Find({TopicNamed("orders"), PartitionIndex(0)});
  EXPECT_EQ(partition->log()->end(), Offset(11)) << "the batch that crosses 1 MiB is the last";

  cluster_.world().process(follower).disk().Unstall();
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return answered == 30; }));
}

TEST_F(ConnectionTest, EndsAfterTenIdleMinutes) {
  auto client = Connect("node-1");
  cluster_.world().RunFor(minutes(9));
  EXPECT_FALSE(client->ended());
  cluster_.world().RunFor(minutes(2));
  EXPECT_TRUE(client->ended());
}

TEST_F(ConnectionTest, SaysNothingToAProducerThatWantsNoAnswer) {
  auto client = Connect(LeaderOf("orders", 0));
  ProduceRequest request{.acks = 0, .timeout_ms = 1000};
  request.topic_data.push_back(
      {.topic_id = TopicNamed("orders"),
       .partition_data = {{.index = 0, .records = Pieces{BatchOf({"a"})}}}});
  client->SendForNoAnswer(PartOf(request, 13));
  bool answered = false;
  client->Send<MetadataApi>({}, 12, [&](auto) { answered = true; });
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return answered; }));
  // Refused, it ends the connection: that is how its client learns of it.
  request.topic_data[0].partition_data[0].index = 99;
  client->SendForNoAnswer(PartOf(request, 13));
  EXPECT_TRUE(EndsWithin(*client, seconds(5)));
}

}  // namespace
}  // namespace weir::kafka
