// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/records/fetch_sessions.h"

#include <gmock/gmock.h>

#include <map>
#include <string>

namespace weir::kafka {
namespace {

using std::chrono::minutes;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr int kVersion = 12;
const Instant kStart{.ns = 1'000'000'000};

FetchRequest RequestOf(const std::vector<int32_t>& partitions, int32_t id = 0, int32_t epoch = 0) {
  FetchRequest request{.session_id = id, .session_epoch = epoch};
  if (partitions.empty()) return request;
  request.topics.push_back({.topic = "orders"});
  for (int32_t each : partitions) request.topics.back().partitions.push_back({.partition = each});
  return request;
}

// What the log says: where it ends, and perhaps a record.
FetchResponse::Partition ReadOf(int32_t partition, int64_t end, bool has_record = false) {
  FetchResponse::Partition read{
      .partition_index = partition, .high_watermark = end, .log_start_offset = 0};
  if (has_record) read.records = Pieces{Bytes::FromString("record")};
  return read;
}

std::vector<int32_t> PartitionsIn(const FetchResponse& response) {
  std::vector<int32_t> all;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) all.push_back(partition.partition_index);
  }
  return all;
}

std::vector<int32_t> PartitionsIn(const FetchSessions::Round& round) {
  std::vector<int32_t> all;
  for (const auto& wanted : round.wanted) all.push_back(wanted.partition.partition);
  return all;
}

class FetchSessionsTest : public testing::Test {
 protected:
  FetchSessions::Round Begin(const FetchRequest& request, Instant now = kStart) {
    auto round = sessions_.Begin(request, kVersion, now);
    EXPECT_TRUE(round) << round.error();
    return round.value_or(FetchSessions::Round());
  }
  ErrorCode WhyNot(const FetchRequest& request, int version = kVersion) {
    auto round = sessions_.Begin(request, version, kStart);
    return round ? ErrorCode::kNone : round.error().code;
  }
  // Its id; 0: there is none.
  int32_t Open(const std::vector<int32_t>& partitions, Instant now = kStart) {
    const auto round = Begin(RequestOf(partitions), now);
    std::vector<FetchResponse::Partition> read;
    for (int32_t each : partitions) read.push_back(ReadOf(each, 5));
    const FetchResponse response = sessions_.Respond(round, read, now);
    EXPECT_EQ(PartitionsIn(response), partitions);
    return response.session_id;
  }

  FetchSessions sessions_{/*seed=*/1, {.sessions = 2, .bytes = 10'000}};
};

TEST_F(FetchSessionsTest, LeavesOutWhatTheClientKnows) {
  const int32_t id = Open({0, 1, 2});
  const auto round = Begin(RequestOf({}, id, 1));
  EXPECT_THAT(PartitionsIn(round), ElementsAre(0, 1, 2));
  const FetchResponse response =
      sessions_.Respond(round, {ReadOf(0, 5), ReadOf(1, 6), ReadOf(2, 5)}, kStart);
  EXPECT_EQ(response.session_id, id);
  EXPECT_THAT(PartitionsIn(response), ElementsAre(1));
  EXPECT_EQ(response.responses[0].topic, "orders");
}

TEST_F(FetchSessionsTest, SaysAFailureEachTimeAndThatItIsOver) {
  const int32_t id = Open({0});
  FetchResponse::Partition failed{.error_code = 6, .high_watermark = -1};
  for (int32_t epoch : {1, 2}) {
    const auto round = Begin(RequestOf({}, id, epoch));
    EXPECT_THAT(PartitionsIn(sessions_.Respond(round, {failed}, kStart)), ElementsAre(0));
  }
  const auto round = Begin(RequestOf({}, id, 3));
  EXPECT_THAT(PartitionsIn(sessions_.Respond(round, {ReadOf(0, 5)}, kStart)), ElementsAre(0));
}

TEST_F(FetchSessionsTest, ReadsLastWhatHadRecordsBefore) {
  const int32_t id = Open({0, 1, 2});
  auto round = Begin(RequestOf({}, id, 1));
  sessions_.Respond(round, {ReadOf(0, 6, true), ReadOf(1, 5), ReadOf(2, 6, true)}, kStart);
  round = Begin(RequestOf({}, id, 2));
  EXPECT_THAT(PartitionsIn(round), ElementsAre(1, 0, 2));
}

TEST_F(FetchSessionsTest, TakesChangesAndForgets) {
  const int32_t id = Open({0, 1});
  FetchRequest request = RequestOf({1, 3}, id, 1);
  request.topics[0].partitions[0].fetch_offset = 7;
  request.forgotten_topics_data.push_back({.topic = "orders", .partitions = {0, 9}});
  const auto round = Begin(request);
  EXPECT_THAT(PartitionsIn(round), ElementsAre(1, 3));
  EXPECT_EQ(round.wanted[0].partition.fetch_offset, 7);

  // What has nothing left is over.
  request = RequestOf({}, id, 2);
  request.forgotten_topics_data.push_back({.topic = "orders", .partitions = {1, 3}});
  EXPECT_THAT(PartitionsIn(Begin(request)), IsEmpty());
  EXPECT_EQ(sessions_.size(), 0u);
}

TEST_F(FetchSessionsTest, RefusesWhatDoesNotGoOn) {
  const int32_t id = Open({0});
  EXPECT_EQ(WhyNot(RequestOf({}, id + 1, 1)), ErrorCode::kFetchSessionIdNotFound);
  EXPECT_EQ(WhyNot(RequestOf({}, id, 2)), ErrorCode::kInvalidFetchSessionEpoch);
  EXPECT_EQ(WhyNot(RequestOf({}, id, 1), 13), ErrorCode::kFetchSessionTopicIdError);
  // To say everything again is to give it up.
  EXPECT_EQ(WhyNot(RequestOf({0}, id, -1)), ErrorCode::kNone);
  EXPECT_EQ(WhyNot(RequestOf({}, id, 1)), ErrorCode::kFetchSessionIdNotFound);
}

TEST_F(FetchSessionsTest, AnswersOnlyTheLastOfSeveralRounds) {
  const int32_t id = Open({0});
  const auto first = Begin(RequestOf({}, id, 1));
  const auto second = Begin(RequestOf({1}, id, 2));
  EXPECT_EQ(sessions_.Respond(first, {ReadOf(0, 6)}, kStart).error_code,
            static_cast<int16_t>(ErrorCode::kInvalidFetchSessionEpoch));
  EXPECT_THAT(PartitionsIn(sessions_.Respond(second, {ReadOf(0, 6), ReadOf(1, 1)}, kStart)),
              ElementsAre(0, 1));

  // Nor is one answered whose session was left for dead meanwhile.
  const auto third = Begin(RequestOf({}, id, 3));
  std::vector<int32_t> too_many(100);
  for (int32_t i = 0; i < 100; ++i) too_many[static_cast<size_t>(i)] = i;
  EXPECT_EQ(WhyNot(RequestOf(too_many, id, 4)), ErrorCode::kFetchSessionIdNotFound);
  EXPECT_NE(sessions_.Respond(third, {ReadOf(0, 7), ReadOf(1, 1)}, kStart).error_code, 0);
}

TEST_F(FetchSessionsTest, MakesRoomForWhoeverSavesMore) {
  const int32_t small = Open({0});
  const int32_t large = Open({0, 1, 2});
  EXPECT_EQ(Open({0, 1}), 0) << "both are young";
  const Instant later = kStart + minutes(1);
  Begin(RequestOf({}, small, 1), later);
  Begin(RequestOf({}, large, 1), later);

  const Instant aged = later + minutes(2);
  EXPECT_EQ(Open({0}, aged), 0);
  EXPECT_NE(Open({0, 1}, aged), 0);
  EXPECT_EQ(WhyNot(RequestOf({}, small, 2)), ErrorCode::kFetchSessionIdNotFound);

  // Nobody uses it any more.
  EXPECT_NE(Open({0}, aged + minutes(1)), 0);
  EXPECT_EQ(WhyNot(RequestOf({}, large, 2)), ErrorCode::kFetchSessionIdNotFound);
}

// Three empty partitions, which the client polls until all are idle.
class IdlePartitionsTest : public FetchSessionsTest {
 protected:
  IdlePartitionsTest() {
    for (int polls = 0; polls < 20; ++polls) RespondWithNothing(Poll());
  }

  FetchRequest NextRequest(const std::vector<int32_t>& changed = {}) {
    FetchRequest request = RequestOf(changed, id_, ++epoch_);
    request.min_bytes = 1;
    request.max_wait_ms = 500;
    return request;
  }
  FetchSessions::Round Poll() { return Begin(NextRequest()); }
  void RespondWithNothing(const FetchSessions::Round& round) {
    std::vector<FetchResponse::Partition> read;
    for (int32_t each : PartitionsIn(round)) {
      read.push_back(ReadOf(each, 0));
      read.back().last_stable_offset = 0;
    }
    std::vector<FetchSessions::Idle> idle;
    sessions_.Respond(round, read, kStart, &idle);
    for (const auto& each : idle) {
      auto& watch = watches_[read.at(each.place).partition_index];
      EXPECT_TRUE(watch.expired()) << "a partition has one watch at a time";
      watch = each.changed;
    }
  }
  void Change(int32_t partition) {
    const auto changed = watches_.at(partition).lock();
    ASSERT_TRUE(changed);
    (*changed)();
  }

  const int32_t id_ = Open({0, 1, 2});
  int32_t epoch_ = 0;
  std::map<int32_t, std::weak_ptr<Task0>> watches_;
};

TEST_F(IdlePartitionsTest, AreLeftOutUntilTheyOrTheirOffsetsChange) {
  EXPECT_THAT(PartitionsIn(Poll()), IsEmpty());
  Change(2);
  EXPECT_THAT(PartitionsIn(Poll()), ElementsAre(2));
  EXPECT_THAT(PartitionsIn(Begin(NextRequest({0}))), ElementsAre(2, 0));
}

TEST_F(IdlePartitionsTest, JoinARoundThatWaits) {
  auto round = Poll();
  int calls = 0;
  round.WhenReady([&] { ++calls; });
  EXPECT_FALSE(round.HasReady());
  Change(1);
  Change(0);
  EXPECT_EQ(calls, 1);
  ASSERT_TRUE(round.HasReady());
  round.AddReady();
  EXPECT_THAT(PartitionsIn(round), ElementsAre(1, 0));

  Poll();
  Change(2);
  EXPECT_FALSE(round.HasReady()) << "a later round has replaced it";
}

TEST_F(IdlePartitionsTest, AreWatchedAgainIfTheyChangeWhileARoundReadsThem) {
  FetchRequest request = NextRequest();
  const auto round = sessions_.Begin(request, kVersion, kStart, {}, LogIndex(9));
  EXPECT_THAT(PartitionsIn(*round), ElementsAre(0, 1, 2)) << "the metadata has changed";
  Change(1);
  RespondWithNothing(*round);
  EXPECT_FALSE(watches_.at(1).expired());
}

TEST_F(IdlePartitionsTest, AreAllReadByARequestThatDoesNotWaitForOneByte) {
  FetchRequest request = NextRequest();
  request.max_wait_ms = 0;
  EXPECT_THAT(PartitionsIn(Begin(request)), ElementsAre(0, 1, 2));
  RespondWithNothing(Poll());
  request = NextRequest();
  request.min_bytes = 2;
  EXPECT_THAT(PartitionsIn(Begin(request)), ElementsAre(0, 1, 2));
}

TEST_F(IdlePartitionsTest, LoseTheirWatchesWhenTheyAreForgotten) {
  Change(0);
  FetchRequest request = NextRequest();
  request.forgotten_topics_data.push_back({.topic = "orders", .partitions = {0, 1}});
  EXPECT_THAT(PartitionsIn(Begin(request)), IsEmpty());
  EXPECT_TRUE(watches_.at(1).expired());
  EXPECT_FALSE(watches_.at(2).expired());
}

}  // namespace
}  // namespace weir::kafka
