// SPDX-License-Identifier: Apache-2.0
// Records out of a node, by Kafka's protocol.
#include <gmock/gmock.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/sharding/shard_slot.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

class FetchTest : public ReadingTest {
 protected:
  using ReadingTest::ReadingTest;

  // A client that waits.
  struct Reader {
    std::unique_ptr<Client> client;
    std::shared_ptr<std::optional<Received<FetchApi>>> answer =
        std::make_shared<std::optional<Received<FetchApi>>>();
  };
  Reader Wait(const std::string& node, const FetchRequest& request) {
    Reader reader{.client = Connect(node)};
    reader.client->Send<FetchApi>(request, 18, [answer = reader.answer](auto received) {
      answer->emplace(std::move(received));
    });
    return reader;
  }
  bool HasCome(const Reader& reader, Duration within) {
    return cluster_.world().RunUntil([&] { return reader.answer->has_value(); }, within);
  }
};

TEST_F(FetchTest, AnswersALongPollWhenARecordArrives) {
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  const Reader reader = Wait(LeaderOf("orders", 0), request);
  EXPECT_FALSE(HasCome(reader, seconds(5)));
  Append("orders", 0, "the first");
  ASSERT_TRUE(HasCome(reader, milliseconds(100)));
  EXPECT_THAT(RecordsIn(**reader.answer), ElementsAre(Pair(0, HasSubstr("the first"))));
  const auto& partition = First(**reader.answer);
  EXPECT_EQ(partition.high_watermark, 1);
  EXPECT_EQ(partition.last_stable_offset, 1);
  EXPECT_EQ(partition.log_start_offset, 0);
  EXPECT_EQ(partition.aborted_transactions, std::nullopt);
}

TEST_F(FetchTest, WaitsForNobodyWhoIsGone) {
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  const std::string leader = LeaderOf("orders", 0);
  Reader reader = Wait(leader, request);
  EXPECT_FALSE(HasCome(reader, seconds(1)));
  partition::Partition* partition =
      cluster_.node(leader)->Find({TopicNamed("orders"), PartitionIndex(0)});
  ASSERT_NE(partition, nullptr);
  EXPECT_EQ(partition->watches().count(), 1u);
  reader.client.reset();
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(partition->watches().count(), 0u);
}

TEST_F(FetchTest, AnswersWithNothingWhenItsTimeIsOver) {
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 500;
  const Reader reader = Wait(LeaderOf("orders", 0), request);
  EXPECT_FALSE(HasCome(reader, milliseconds(400)));
  ASSERT_TRUE(HasCome(reader, milliseconds(400)));
  EXPECT_THAT(RecordsIn(**reader.answer), ElementsAre(Pair(0, IsEmpty())));
}

TEST_F(FetchTest, WaitsForAsManyBytesAsItsClientWants) {
  const std::string value(1000, 'v');
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  request.min_bytes = 3000;
  const Reader reader = Wait(LeaderOf("orders", 0), request);
  Append("orders", 0, value);
  Append("orders", 0, value);
  EXPECT_FALSE(HasCome(reader, seconds(5)));
  Append("orders", 0, value);
  ASSERT_TRUE(HasCome(reader, milliseconds(100)));
  EXPECT_GT(RecordsIn(**reader.answer)[0].size(), 3000u);
}

TEST_F(FetchTest, GivesOneBatchWholeAndNoOtherWhereBothBoundsAreSmaller) {
  const std::string node = BusiestWith("orders");
  const std::vector<int32_t> led = Leaderships("orders")[node];
  ASSERT_GE(led.size(), 2u);
  const std::string large(5000, 'v');
  for (int32_t partition : led) Append("orders", partition, large);
  Append("orders", led[0], "the second batch");

  FetchRequest request = FetchOf("orders", led);
  request.max_bytes = 1000;
  for (auto& partition : request.topics[0].partitions) partition.partition_max_bytes = 100;
  auto records = RecordsIn(Ask<FetchApi>(node, request));
  EXPECT_THAT(records[led[0]], HasSubstr(large));
  EXPECT_THAT(records[led[0]], Not(HasSubstr("second")));
  EXPECT_THAT(records[led[1]], IsEmpty());

  // There is room for another one by now, but a partition's own bound gives way only once.
  request.max_bytes = 8000;
  records = RecordsIn(Ask<FetchApi>(node, request));
  EXPECT_THAT(records[led[0]], HasSubstr(large));
  EXPECT_THAT(records[led[1]], IsEmpty());

  request.max_bytes = 1 << 20;
  for (auto& partition : request.topics[0].partitions) partition.partition_max_bytes = 1 << 20;
  records = RecordsIn(Ask<FetchApi>(node, request));
  EXPECT_THAT(records[led[0]], HasSubstr("second"));
  EXPECT_THAT(records[led[1]], HasSubstr(large));
}

TEST_F(FetchTest, SaysWhyAPartitionIsNotRead) {
  Append("orders", 0, "one");
  const std::string leader = LeaderOf("orders", 0);
  const int32_t epoch = EpochOf("orders", 0);
  const auto code_of = [&](auto change, int version = 18) {
    FetchRequest request = FetchOf("orders", {0});
    // It is said at once.
    request.max_wait_ms = 30'000;
    if (version < 13) request.topics[0].topic = "orders";
    change(request.topics[0], request.topics[0].partitions[0]);
    const Instant before = cluster_.world().now();
    const auto received = Ask<FetchApi>(leader, request, version);
    EXPECT_LT(cluster_.world().now() - before, seconds(1));
    return First(received).error_code;
  };
  EXPECT_EQ(code_of([](auto&, auto&) {}), 0);
  EXPECT_EQ(code_of([](auto& topic, auto&) { topic.topic_id = Uuid{}; }),
            Number(ErrorCode::kUnknownTopicId));
  EXPECT_EQ(code_of([](auto& topic, auto&) { topic.topic = "order"; }, 12),
            Number(ErrorCode::kUnknownTopicOrPartition));
  EXPECT_EQ(code_of([](auto&, auto& partition) { partition.partition = 99; }),
            Number(ErrorCode::kUnknownTopicOrPartition));
  EXPECT_EQ(code_of([](auto&, auto& partition) { partition.fetch_offset = 2; }),
            Number(ErrorCode::kOffsetOutOfRange));
  EXPECT_EQ(code_of([](auto&, auto& partition) { partition.fetch_offset = -1; }),
            Number(ErrorCode::kOffsetOutOfRange));
  EXPECT_EQ(code_of([&](auto&, auto& partition) { partition.current_leader_epoch = epoch; }), 0);
  EXPECT_EQ(code_of([&](auto&, auto& partition) { partition.current_leader_epoch = epoch + 1; }),
            Number(ErrorCode::kUnknownLeaderEpoch));
}

TEST_F(FetchTest, ReadsAPartitionThatIsNamedTwiceOnceFromItsLastOffset) {
  Append("orders", 0, "first");
  Append("orders", 0, "second");
  FetchRequest request = FetchOf("orders", {0, 99, 0});
  request.topics[0].partitions[2].fetch_offset = 1;
  const auto received = Ask<FetchApi>(LeaderOf("orders", 0), request);
  const auto& partitions = received.response.responses.at(0).partitions;
  ASSERT_EQ(partitions.size(), 2u);
  EXPECT_THAT(RecordsIn(received)[0], AllOf(HasSubstr("second"), Not(HasSubstr("first"))));
  EXPECT_EQ(partitions[1].partition_index, 99);
  EXPECT_TRUE(partitions[1].aborted_transactions) << "empty rather than null, as from Kafka";
}

TEST_F(FetchTest, SaysWhoLeadsToWhoeverAsksAnotherNode) {
  const std::string leader = LeaderOf("orders", 0);
  const std::string other = leader == "node-1" ? "node-2" : "node-1";
  auto received = Ask<FetchApi>(other, FetchOf("orders", {0}));
  EXPECT_EQ(First(received).error_code, Number(ErrorCode::kNotLeaderOrFollower));
  const int32_t named = First(received).current_leader.leader_id;
  EXPECT_EQ("node-" + std::to_string(named), leader);
  ASSERT_EQ(received.response.node_endpoints.size(), 1u);
  EXPECT_EQ(received.response.node_endpoints[0].node_id, named);
  EXPECT_EQ(received.response.node_endpoints[0].host, leader);
  EXPECT_EQ(received.response.node_endpoints[0].port, 9092);
}

TEST_F(FetchTest, RefusesALeaderEpochThatIsOver) {
  const int32_t epoch = EpochOf("orders", 0);
  const std::string before = LeaderOf("orders", 0);
  cluster_.Kill(before);
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return LeaderOf("orders", 0) != before; }));
  cluster_.Restart(before);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  FetchRequest request = FetchOf("orders", {0});
  request.topics[0].partitions[0].current_leader_epoch = epoch;
  const auto received = Ask<FetchApi>(LeaderOf("orders", 0), request);
  EXPECT_EQ(First(received).error_code, Number(ErrorCode::kFencedLeaderEpoch));
  EXPECT_EQ(First(received).current_leader.leader_epoch, EpochOf("orders", 0));
}

TEST_F(FetchTest, SaysWhereAClientHasReadWhatWasCut) {
  Append("orders", 0, "one");
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  auto& partition = request.topics[0].partitions[0];
  partition.fetch_offset = 7;
  partition.last_fetched_epoch = EpochOf("orders", 0);
  const auto received = Ask<FetchApi>(LeaderOf("orders", 0), request);
  EXPECT_EQ(First(received).error_code, 0);
  EXPECT_EQ(First(received).diverging_epoch.epoch, partition.last_fetched_epoch);
  EXPECT_EQ(First(received).diverging_epoch.end_offset, 1);
}

TEST_F(FetchTest, LetsNobodyReplicate) {
  const std::string leader = LeaderOf("orders", 0);
  FetchRequest request = FetchOf("orders", {0});
  request.replica_state = {.replica_id = 2, .replica_epoch = 1};
  EXPECT_EQ(Ask<FetchApi>(leader, request).response.error_code, Number(ErrorCode::kInvalidRequest));
  request.replica_state = {};
  request.replica_id = 2;
  request.topics[0].topic = "orders";
  EXPECT_EQ(First(Ask<FetchApi>(leader, request, 4)).error_code,
            Number(ErrorCode::kInvalidRequest));
}

TEST_F(FetchTest, TellsASessionOnlyWhatIsNew) {
  // One with each node, over all that it leads.
  for (const auto& [node, led] : Leaderships("orders")) {
    FetchRequest request = FetchOf("orders", led);
    request.session_epoch = 0;
    const auto full = Ask<FetchApi>(node, request);
    EXPECT_EQ(RecordsIn(full).size(), led.size());
    request.session_id = full.response.session_id;
    ASSERT_NE(request.session_id, 0);

    request.topics.clear();
    request.session_epoch = 1;
    auto next = Ask<FetchApi>(node, request);
    EXPECT_EQ(next.response.session_id, request.session_id);
    EXPECT_THAT(RecordsIn(next), IsEmpty());

    Append("orders", led.back(), "news");
    request.session_epoch = 2;
    EXPECT_THAT(RecordsIn(Ask<FetchApi>(node, request)),
                ElementsAre(Pair(led.back(), HasSubstr("news"))));

    request.session_epoch = 2;
    EXPECT_EQ(Ask<FetchApi>(node, request).response.error_code,
              Number(ErrorCode::kInvalidFetchSessionEpoch));
    request.session_epoch = 3;
    EXPECT_EQ(Ask<FetchApi>(node, request, 12).response.error_code,
              Number(ErrorCode::kFetchSessionTopicIdError));
    request.session_id ^= 1;
    EXPECT_EQ(Ask<FetchApi>(node, request).response.error_code,
              Number(ErrorCode::kFetchSessionIdNotFound));
  }
}

// The network takes nothing of somebody's answer.
TEST_F(FetchTest, DropsWhoeverHoldsMemoryThatOthersWaitFor) {
  const std::string leader = LeaderOf("orders", 0);
  Append("orders", 0, std::string(200'000, 'v'));
  FetchRequest request = FetchOf("orders", {0});
  sim::World& world = cluster_.world();
  auto holder = std::make_unique<Client>(world.AddProcess("holder").host(), leader + ":9092");
  world.RunFor(seconds(1));
  world.network().CutOneWay(leader, "holder", sim::CutKind::kStalls);
  holder->Send<FetchApi>(request, 18, [](auto) {});
  cluster_.world().RunFor(seconds(1));
  ASSERT_FALSE(holder->ended());

  size_t bytes = 0;
  for (int tries = 0; tries < 10 && bytes == 0; ++tries) {
    bytes = RecordsIn(Ask<FetchApi>(leader, request))[0].size();
  }
  EXPECT_GT(bytes, 200'000u);
  world.network().HealAll();
  EXPECT_TRUE(EndsWithin(*holder, seconds(1)));
}

class NearestTest : public FetchTest {
 protected:
  NearestTest() : FetchTest({.racks = true}) {}
};

TEST_F(NearestTest, SendsAClientToTheReplicaInItsRack) {
  Append("orders", 0, "one");
  // Followers hear a moment later what is committed.
  cluster_.world().RunFor(seconds(1));
  const std::string leader = LeaderOf("orders", 0);
  const int follower = leader == "node-1" ? 2 : 1;
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  const std::string rack = "rack-" + std::to_string(follower);
  request.rack_id = rack;
  auto received = Ask<FetchApi>(leader, request);
  EXPECT_EQ(First(received).preferred_read_replica, follower);
  EXPECT_THAT(RecordsIn(received), ElementsAre(Pair(0, IsEmpty())));

  const std::string node = "node-" + std::to_string(follower);
  EXPECT_THAT(RecordsIn(Ask<FetchApi>(node, request)), ElementsAre(Pair(0, HasSubstr("one"))));
}

TEST_F(NearestTest, ServesFromTheLeaderWithoutASelector) {
  Append("orders", 0, "one");
  const std::string leader = LeaderOf("orders", 0);
  IncrementalAlterConfigsRequest change{.resources = {{.resource_type = 4, .resource_name = ""}}};
  change.resources.front().configs.push_back({.name = "replica.selector.class", .value = ""});
  ASSERT_EQ(Ask<IncrementalAlterConfigsApi>(leader, change).response.responses.at(0).error_code, 0);
  FetchRequest request = FetchOf("orders", {0});
  request.rack_id = leader == "node-1" ? "rack-2" : "rack-1";
  auto received = Ask<FetchApi>(leader, request);
  EXPECT_EQ(First(received).preferred_read_replica, -1);
  EXPECT_THAT(RecordsIn(received), ElementsAre(Pair(0, HasSubstr("one"))));
}

// What a client sees is the same with one shard a node, and with several.
class LimitsTest : public FetchTest, public testing::WithParamInterface<int> {
 protected:
  LimitsTest()
      : FetchTest({.controllers = 1, .disks = GetParam(), .bounds = broker::RecordsBounds()}) {}

  void SetUp() override {
    FetchTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("wide", 36, 1, {}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(20)));
    led_ = Leaderships("wide")["node-1"];
    ASSERT_GE(led_.size(), 10u);
  }
  // Of the batches that came of each partition, in the order of the request: thousands of bytes.
  std::vector<size_t> KilobytesOf(const FetchRequest& request) {
    auto records = RecordsIn(Ask<FetchApi>("node-1", request));
    std::vector<size_t> sizes;
    for (const auto& each : request.topics[0].partitions) {
      sizes.push_back(records[each.partition].size() / 1000);
    }
    return sizes;
  }
  void AppendKilobytes(size_t place, size_t kilobytes) {
    Append("wide", led_[place], std::string(kilobytes * 1000, 'v'));
  }
  FetchRequest FetchOfFirst(int count) {
    return FetchOf("wide", {led_.begin(), led_.begin() + count});
  }

  std::vector<int32_t> led_;
};

TEST_P(LimitsTest, ChargesTheResponseWithWhatWasRead) {
  for (size_t place = 0; place < 10; ++place) AppendKilobytes(place, 1);
  FetchRequest request = FetchOfFirst(10);
  request.max_bytes = 2 << 20;
  EXPECT_EQ(KilobytesOf(request), std::vector<size_t>(10, 1));
}

TEST_P(LimitsTest, FillsTheResponseInTheOrderOfTheRequest) {
  for (size_t place : {0, 1, 1, 2, 3}) AppendKilobytes(place, 5);
  AppendKilobytes(4, 1);
  FetchRequest request = FetchOfFirst(5);
  request.max_bytes = 17'000;
  EXPECT_THAT(KilobytesOf(request), ElementsAre(5, 10, 0, 0, 1));
}

TEST_P(LimitsTest, GivesTheFirstPartitionWithRecordsABatchAboveItsLimit) {
  for (size_t place : {1, 2}) AppendKilobytes(place, 9);
  for (size_t place : {3, 4, 5}) AppendKilobytes(place, 1);
  FetchRequest request = FetchOfFirst(6);
  for (auto& partition : request.topics[0].partitions) partition.partition_max_bytes = 2000;
  EXPECT_THAT(KilobytesOf(request), ElementsAre(0, 9, 0, 1, 1, 1));
}

TEST_P(LimitsTest, CountsMinBytesOverTheWholeRequest) {
  FetchRequest request = FetchOfFirst(6);
  request.max_wait_ms = 30'000;
  request.min_bytes = 9000;
  AppendKilobytes(0, 2);
  const Reader reader = Wait("node-1", request);
  AppendKilobytes(1, 6);
  EXPECT_FALSE(HasCome(reader, seconds(1)));
  AppendKilobytes(2, 1);
  EXPECT_TRUE(HasCome(reader, milliseconds(100)));
}

TEST_P(LimitsTest, CountsMinBytesAlsoOfRecordsThatAreOnlyOnDisk) {
  FetchRequest request = FetchOfFirst(2);
  request.max_wait_ms = 30'000;
  request.min_bytes = 250'000;
  // Each is larger than the simulated nodes' cache of recent batches.
  AppendKilobytes(0, 100);
  const Reader reader = Wait("node-1", request);
  AppendKilobytes(1, 100);
  EXPECT_FALSE(HasCome(reader, seconds(1)));
  AppendKilobytes(0, 100);
  ASSERT_TRUE(HasCome(reader, milliseconds(100)));
  EXPECT_GT(RecordsIn(**reader.answer)[led_[0]].size(), 200'000u);
}

TEST_P(LimitsTest, CountsAPartitionTowardsMinBytesOnlyUpToItsLimit) {
  FetchRequest request = FetchOfFirst(2);
  request.max_wait_ms = 30'000;
  request.min_bytes = 5000;
  for (auto& partition : request.topics[0].partitions) partition.partition_max_bytes = 3000;
  const Reader reader = Wait("node-1", request);
  for (int i = 0; i < 6; ++i) AppendKilobytes(0, 1);
  EXPECT_FALSE(HasCome(reader, seconds(1)));
  AppendKilobytes(1, 2);
  EXPECT_TRUE(HasCome(reader, milliseconds(100)));
}

INSTANTIATE_TEST_SUITE_P(Shards, LimitsTest, testing::Values(1, 3));

// Nodes with memory for about ten waiting fetches.
class CrowdedTest : public FetchTest {
 protected:
  CrowdedTest()
      : FetchTest({.place_node = [](const std::string&, host::Host host, auto& config) {
          config.keeping.request_bytes = 48 << 10;
          return host;
        }}) {}
};

TEST_F(CrowdedTest, LetsConsumersPollForWhomThereIsNoMemoryToWait) {
  const std::string leader = LeaderOf("orders", 0);
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 30'000;
  std::vector<Reader> crowd;
  for (int i = 0; i < 20; ++i) crowd.push_back(Wait(leader, request));
  cluster_.world().RunFor(seconds(1));
  EXPECT_TRUE(std::ranges::any_of(crowd, [](const Reader& each) { return !*each.answer; }));

  const Instant before = cluster_.world().now();
  EXPECT_THAT(RecordsIn(Ask<FetchApi>(leader, request)), ElementsAre(Pair(0, IsEmpty())));
  Append("orders", 0, "late");
  EXPECT_THAT(RecordsIn(Ask<FetchApi>(leader, request)), ElementsAre(Pair(0, HasSubstr("late"))));
  EXPECT_GE(cluster_.world().now() - before, milliseconds(490)) << "it does not spin";
  EXPECT_LT(cluster_.world().now() - before, seconds(1));
}

// Nodes of two shards.
class ShardsTest : public FetchTest {
 protected:
  ShardsTest() : FetchTest({.threads = 2}) {}

  void SetUp() override {
    FetchTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("wide", 24, 3, {}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(20)));
    const TopicId wide = TopicNamed("wide");
    const std::vector<int32_t> led = Leaderships("wide")["node-1"];
    for (int32_t partition : led) {
      by_shard_[sharding::ShardOf({wide, PartitionIndex(partition)}, 2)].push_back(partition);
    }
    ASSERT_EQ(by_shard_.size(), 2u);
    one_ = by_shard_.begin()->second.front();
    other_ = by_shard_.rbegin()->second.front();
  }

  std::map<size_t, std::vector<int32_t>> by_shard_;
  // Each kept by another shard of node-1.
  int32_t one_ = 0;
  int32_t other_ = 0;
};

TEST_F(ShardsTest, ReadsWhatSeveralShardsKeep) {
  FetchRequest request = FetchOf("wide", {one_, other_});
  request.max_wait_ms = 30'000;
  for (int32_t partition : {one_, other_}) {
    const Reader reader = Wait("node-1", request);
    EXPECT_FALSE(HasCome(reader, seconds(1)));
    Append("wide", partition, "woke it");
    ASSERT_TRUE(HasCome(reader, milliseconds(100)));
    EXPECT_THAT(RecordsIn(**reader.answer)[partition], HasSubstr("woke it"));
    for (auto& each : request.topics[0].partitions) {
      if (each.partition == partition) each.fetch_offset = 1;
    }
  }
  auto records = RecordsIn(Ask<FetchApi>("node-1", FetchOf("wide", {one_, other_})));
  EXPECT_THAT(records[one_], HasSubstr("woke it"));
  EXPECT_THAT(records[other_], HasSubstr("woke it"));
}

TEST_F(ShardsTest, GivesALargeBatchOfAnyShard) {
  const std::string large(5000, 'v');
  // Who comes first in the request has nothing.
  for (auto [empty, full] : {std::pair(one_, other_), std::pair(other_, one_)}) {
    FetchRequest request = FetchOf("wide", {empty, full});
    request.max_wait_ms = 30'000;
    request.max_bytes = 100;
    request.topics[0].partitions[0].fetch_offset = empty == one_ ? 0 : 1;
    Append("wide", full, large);
    EXPECT_THAT(RecordsIn(Ask<FetchApi>("node-1", request))[full], HasSubstr(large));
  }
}

TEST_F(ShardsTest, WaitsForBytesOfAllShards) {
  FetchRequest request = FetchOf("wide", {one_, other_});
  request.max_wait_ms = 30'000;
  request.min_bytes = 4000;
  const Reader reader = Wait("node-1", request);
  Append("wide", one_, std::string(1500, 'v'));
  EXPECT_FALSE(HasCome(reader, seconds(1)));
  Append("wide", other_, std::string(2500, 'v'));
  ASSERT_TRUE(HasCome(reader, milliseconds(100)));
  auto records = RecordsIn(**reader.answer);
  EXPECT_GT(records[one_].size(), 1500u);
  EXPECT_GT(records[other_].size(), 2500u);
}

}  // namespace
}  // namespace weir::kafka
