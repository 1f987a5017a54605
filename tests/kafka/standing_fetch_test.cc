// SPDX-License-Identifier: Apache-2.0
// A consumer with a fetch session, most of whose partitions are idle.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>

#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/kafka/schema/delete_records.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/partition/partition.h"
#include "tests/kafka/client.h"
#include "tests/kafka/fetch_session.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

class StandingFetchTest : public ReadingTest {
 protected:
  static constexpr char kTopic[] = "wide";
  static constexpr char kNode[] = "node-1";

  StandingFetchTest() : ReadingTest({.threads = 3}) {}

  void SetUp() override {
    ReadingTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic(kTopic, 90, 3, {{"min.insync.replicas", "2"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
    const auto leaderships = Leaderships(kTopic);
    for (const int32_t each : leaderships.at(kNode)) wanted_[each] = {};
    first_ = wanted_.begin()->first;
    client_ = Connect(kNode);
    PollUntilAllAreIdle();
  }

  void Send(Duration max_wait) {
    FetchRequest request = session_.Ask(wanted_, kTopic, TopicNamed(kTopic));
    request.min_bytes = 1;
    request.max_wait_ms = static_cast<int32_t>(max_wait / milliseconds(1));
    response_ = std::make_shared<std::optional<Received<FetchApi>>>();
    client_->Send<FetchApi>(request, 18, [response = response_](auto received) {
      response->emplace(std::move(received));
    });
  }
  bool HasCome(Duration within) {
    return cluster_.world().RunUntil([&] { return response_->has_value(); }, within);
  }
  // Returns the records of the response, and moves behind them.
  std::map<int32_t, std::string> Take() {
    if (!HasCome(seconds(1))) {
      ADD_FAILURE() << "no response";
      return {};
    }
    const Received<FetchApi>& received = response_->value();
    EXPECT_TRUE(session_.Heard(&received.response));
    for (const auto& topic : received.response.responses) {
      for (const auto& each : topic.partitions) {
        if (each.error_code == 0) wanted_.at(each.partition_index).offset = each.high_watermark;
      }
    }
    return RecordsIn(received);
  }
  void PollUntilAllAreIdle() {
    for (int polls = 0; polls < 20; ++polls) {
      Send(milliseconds(10));
      Take();
    }
    cluster_.world().RunFor(milliseconds(10));
    // No request waits now, so each watch is a standing one.
    for (const auto& [partition, place] : wanted_) {
      const PartitionId id{TopicNamed(kTopic), PartitionIndex(partition)};
      ASSERT_EQ(cluster_.node(kNode)->Find(id)->watches().count(), 1U) << partition;
    }
  }

  FetchSession session_{true};
  FetchSession::Wanted wanted_;
  int32_t first_ = 0;
  std::unique_ptr<Client> client_;
  std::shared_ptr<std::optional<Received<FetchApi>>> response_;
};

TEST_F(StandingFetchTest, WaitsItsTimeWithoutRecords) {
  Send(seconds(5));
  EXPECT_FALSE(HasCome(milliseconds(4900)));
  EXPECT_THAT(Take(), IsEmpty());
}

TEST_F(StandingFetchTest, GetsEachRecordAtOnceWhetherItWaitsOrComesLater) {
  std::mt19937 random(7);
  for (int i = 0; i < 300; ++i) {
    const int32_t partition = std::next(wanted_.begin(), random() % wanted_.size())->first;
    const std::string value = "record " + std::to_string(i);
    const bool waits = random() % 2 == 0;
    if (waits) Send(seconds(30));
    Append(kTopic, partition, value);
    if (!waits) Send(seconds(30));
    ASSERT_TRUE(HasCome(milliseconds(50))) << value;
    ASSERT_THAT(Take(), ElementsAre(Pair(partition, HasSubstr(value))));
  }
}

TEST_F(StandingFetchTest, TellsOfANewLogStartOffsetWithoutEndingTheWait) {
  Append(kTopic, first_, "deleted");
  PollUntilAllAreIdle();
  Send(seconds(5));
  cluster_.world().RunFor(seconds(2));
  DeleteRecordsRequest request{.timeout_ms = 1000};
  request.topics.push_back({.name = kTopic, .partitions = {{first_, 1}}});
  Ask<DeleteRecordsApi>(kNode, request);
  EXPECT_FALSE(HasCome(milliseconds(2500)));
  ASSERT_THAT(Take(), ElementsAre(Pair(first_, IsEmpty())));
  EXPECT_EQ(First(response_->value()).log_start_offset, 1);
}

TEST_F(StandingFetchTest, EndsWhenAnIdlePartitionIsNoLongerServed) {
  Send(seconds(30));
  EXPECT_FALSE(HasCome(seconds(1)));
  const PartitionId id{TopicNamed(kTopic), PartitionIndex(first_)};
  cluster_.node(kNode)->Find(id)->Fail({Error::Kind::kUnavailable, "the test says so"});
  ASSERT_TRUE(HasCome(milliseconds(100)));
  EXPECT_EQ(First(response_->value()).partition_index, first_);
  EXPECT_NE(First(response_->value()).error_code, Number(ErrorCode::kNone));
}

}  // namespace
}  // namespace weir::kafka
