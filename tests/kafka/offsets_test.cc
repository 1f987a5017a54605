// SPDX-License-Identifier: Apache-2.0
// Where a partition begins and ends, where a time is in it, and where a leader epoch ended.
#include "storage/kafka/schema/list_offsets.h"
#include "storage/kafka/schema/offset_for_leader_epoch.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;

// A partition with records of three times: 1000, 3000 and 2000 ms after it began.
class OffsetsTest : public ReadingTest {
 protected:
  void SetUp() override {
    ReadingTest::SetUp();
    began_ = cluster_.client_process().host().clock.WallNow().ms;
    for (int64_t time : {1000, 3000, 2000}) {
      records::BatchBuilder batch;
      batch.Add(WallTime{began_ + time}, "key", "value");
      Append("orders", 0, batch.Build());
    }
  }

  ListOffsetsRequest ListOf(int64_t timestamp) {
    ListOffsetsRequest request{.replica_id = -1};
    request.topics.push_back(
        {.name = "orders", .partitions = {{.partition_index = 0, .timestamp = timestamp}}});
    return request;
  }
  ListOffsetsResponse::Partition List(const ListOffsetsRequest& request,
                                      std::optional<int> version = std::nullopt) {
    return Ask<ListOffsetsApi>(LeaderOf("orders", 0), request, version)
        .response.topics.at(0)
        .partitions.at(0);
  }
  ListOffsetsResponse::Partition At(int64_t offset, int64_t timestamp) {
    return {.timestamp = timestamp, .offset = offset, .leader_epoch = EpochOf("orders", 0)};
  }

  OffsetForLeaderEpochResponse::Partition EndOf(int32_t epoch, int32_t current = -1) {
    OffsetForLeaderEpochRequest request{.replica_id = -1};
    request.topics.push_back(
        {.topic = "orders",
         .partitions = {{.partition = 0, .current_leader_epoch = current, .leader_epoch = epoch}}});
    return Ask<OffsetForLeaderEpochApi>(LeaderOf("orders", 0), request)
        .response.topics.at(0)
        .partitions.at(0);
  }

  // Older records would be deleted for their age.
  int64_t began_ = 0;
};

TEST_F(OffsetsTest, FindsTimesAndWhatStandsForThem) {
  EXPECT_EQ(List(ListOf(0)), At(0, began_ + 1000));
  EXPECT_EQ(List(ListOf(began_ + 1001)), At(1, began_ + 3000));
  EXPECT_EQ(List(ListOf(began_ + 3001)), ListOffsetsResponse::Partition());
  // The latest, the earliest, the largest timestamp, the earliest on a disk.
  EXPECT_EQ(List(ListOf(-1)), At(3, -1));
  EXPECT_EQ(List(ListOf(-2)), At(0, -1));
  EXPECT_EQ(List(ListOf(-3)), At(1, began_ + 3000));
  EXPECT_EQ(List(ListOf(-4)), At(0, -1));
  // Nothing is in another store, or on its way there.
  EXPECT_EQ(List(ListOf(-5)), ListOffsetsResponse::Partition());
  EXPECT_EQ(List(ListOf(-6)), ListOffsetsResponse::Partition());
}

TEST_F(OffsetsTest, GivesTheStartOfAnEmptyLogTheLeadersEpoch) {
  ListOffsetsRequest request = ListOf(-2);
  request.topics[0].partitions[0].partition_index = 1;
  const auto answer = Ask<ListOffsetsApi>(LeaderOf("orders", 1), request);
  const auto& earliest = answer.response.topics.at(0).partitions.at(0);
  EXPECT_EQ(earliest.offset, 0);
  EXPECT_EQ(earliest.leader_epoch, EpochOf("orders", 1));
}

TEST_F(OffsetsTest, RefusesWhatItsVersionDoesNotKnow) {
  EXPECT_EQ(List(ListOf(-3), 6).error_code, Number(ErrorCode::kUnsupportedVersion));
  EXPECT_EQ(List(ListOf(-3), 7).error_code, 0);
  EXPECT_EQ(List(ListOf(-7)).error_code, Number(ErrorCode::kUnsupportedVersion));
}

TEST_F(OffsetsTest, AnswersEveryVersionWithWhatItKnows) {
  for (int version = 1; version <= 11; ++version) {
    const auto latest = List(ListOf(-1), version);
    EXPECT_EQ(latest.offset, 3) << version;
    EXPECT_EQ(latest.leader_epoch, version < 4 ? -1 : EpochOf("orders", 0)) << version;
  }
}

TEST_F(OffsetsTest, RefusesAPartitionThatIsNamedTwice) {
  ListOffsetsRequest request = ListOf(began_);
  request.topics.push_back(request.topics.front());
  EXPECT_EQ(List(request).error_code, static_cast<int16_t>(ErrorCode::kInvalidRequest));
}

TEST_F(OffsetsTest, AnswersAnyReplicaId) {
  for (const int64_t timestamp : {int64_t{-1}, int64_t{-2}, began_}) {
    ListOffsetsRequest request = ListOf(timestamp);
    const int64_t for_clients = List(request).offset;
    for (const int32_t replica_id : {-2, 0, 2}) {
      request.replica_id = replica_id;
      EXPECT_EQ(List(request).error_code, 0);
      EXPECT_EQ(List(request).offset, for_clients);
    }
  }
}

TEST_F(OffsetsTest, RefusesAsFetchDoes) {
  ListOffsetsRequest request = ListOf(-1);
  auto& topic = request.topics[0];
  topic.partitions[0].current_leader_epoch = EpochOf("orders", 0) + 1;
  EXPECT_EQ(List(request).error_code, Number(ErrorCode::kUnknownLeaderEpoch));
  topic.partitions[0].current_leader_epoch = -1;
  topic.partitions[0].partition_index = 99;
  EXPECT_EQ(List(request).error_code, Number(ErrorCode::kUnknownTopicOrPartition));
  const std::string other = LeaderOf("orders", 0) == "node-1" ? "node-2" : "node-1";
  const auto elsewhere = Ask<ListOffsetsApi>(other, ListOf(-1));
  EXPECT_EQ(elsewhere.response.topics.at(0).partitions.at(0).error_code,
            Number(ErrorCode::kNotLeaderOrFollower));
}

TEST_F(OffsetsTest, SaysWhereALeaderEpochEnded) {
  const int32_t first = EpochOf("orders", 0);
  const std::string before = LeaderOf("orders", 0);
  cluster_.Kill(before);
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return LeaderOf("orders", 0) != before; }));
  cluster_.Restart(before);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  Append("orders", 0, "by the next leader");
  const int32_t last = EpochOf("orders", 0);

  EXPECT_EQ(EndOf(first).leader_epoch, first);
  EXPECT_EQ(EndOf(first).end_offset, 3);
  EXPECT_EQ(EndOf(last, last).leader_epoch, last);
  EXPECT_EQ(EndOf(last, last).end_offset, 4);
  EXPECT_EQ(EndOf(last + 1), OffsetForLeaderEpochResponse::Partition());
  EXPECT_EQ(EndOf(first, first).error_code, Number(ErrorCode::kFencedLeaderEpoch));
}

}  // namespace
}  // namespace weir::kafka
