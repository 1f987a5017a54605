// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/internal_topics.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/kafka/schema/share_acknowledge.h"
#include "storage/kafka/schema/share_fetch.h"
#include "storage/kafka/schema/share_group_heartbeat.h"
#include "tests/tiering/reading/remote_reading_fixture.h"

namespace weir::kafka {
namespace {

class RemoteShareTest : public RemoteReadingTest {
 protected:
  void SetUp() override {
    constexpr int8_t kBroker = 4;
    constexpr int8_t kGroup = 32;
    ASSERT_NO_FATAL_FAILURE(RemoteReadingTest::SetUp());
    Ask<IncrementalAlterConfigsApi>(
        "node-1", {{{kBroker, "", {{"offsets.topic.num.partitions", 0, "1"}}},
                    {kGroup, "workers", {{"share.auto.offset.reset", 0, "earliest"}}}}});
    cluster_.world().RunFor(std::chrono::seconds(1));
    Ask<FindCoordinatorApi>("node-1", {.coordinator_keys = {"workers"}});
    ASSERT_NO_FATAL_FAILURE(FillAndOffload());
    const auto joined = Ask<ShareGroupHeartbeatApi>(
        "node-1", {.group_id = "workers", .member_id = "a", .subscribed_topic_names = {{kTopic}}});
    ASSERT_EQ(joined.response.error_code, 0);
  }

  // Adds what it acquires to `acquired_`, and returns the partition's error code.
  int16_t Acquire() {
    const auto fetched = Ask<ShareFetchApi>("node-1", {.group_id = "workers",
                                                       .member_id = "a",
                                                       .share_session_epoch = session_epoch_++,
                                                       .max_wait_ms = 500,
                                                       .min_bytes = 1,
                                                       .max_records = 100,
                                                       .batch_size = 100,
                                                       .topics = {{TopicNamed(kTopic), {{0}}}}});
    EXPECT_EQ(fetched.response.error_code, 0);
    if (fetched.response.responses.empty()) return 0;
    const auto& partition = fetched.response.responses.at(0).partitions.at(0);
    for (const auto& range : partition.acquired_records) {
      for (const int64_t offset : Range(range.first_offset, range.last_offset + 1)) {
        acquired_.push_back(offset);
      }
    }
    last_message_ = partition.error_message.value_or(last_message_);
    return partition.error_code;
  }

  int32_t session_epoch_ = 0;
  Offsets acquired_;
  std::string last_message_;
};

TEST_F(RemoteShareTest, DeliversEveryRecordAfterAnOutageOfTheBucket) {
  DenyBucket();
  int error_count = 0;
  for (int attempt = 0; attempt < 10; ++attempt) {
    error_count += Acquire() == Number(ErrorCode::kKafkaStorageError) ? 1 : 0;
  }
  EXPECT_GT(error_count, 0);
  EXPECT_TRUE(last_message_.contains("bucket")) << last_message_;
  EXPECT_FALSE(last_message_.contains("/topics/")) << last_message_;
  EXPECT_TRUE(acquired_.empty());
  bucket_.Heal();
  // Slower than a read waits.
  SetBucketLatency(std::chrono::milliseconds(1100));
  for (int attempt = 0; attempt < 2000 && acquired_.size() < 40; ++attempt) Acquire();
  EXPECT_EQ(acquired_, Range(0, 40));
}

// A record that is due and only in the bucket, below a frontier that is on disk.
class RemoteDelayTest : public RemoteShareTest {
 protected:
  static constexpr int64_t kDelayed = 40;

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(RemoteShareTest::SetUp());
    records::BatchBuilder delayed;
    delayed.Add(cluster_.client_process().host().clock.WallNow(), "key", "later",
                {{{"weir-delay-ms", "60000"}}});
    Append(kTopic, 0, delayed.Build());
    for (int attempt = 0; attempt < 100 && acquired_.size() < 40; ++attempt) Acquire();
    for (int i = 0; i < 40; ++i) {
      ASSERT_NO_FATAL_FAILURE(Fill(1));
      Acquire();
    }
    const auto accepted = Ask<ShareAcknowledgeApi>(
        "node-1", {.group_id = "workers",
                   .member_id = "a",
                   .share_session_epoch = session_epoch_++,
                   .topics = {{TopicNamed(kTopic), {{0, {{0, 39, {1}}, {41, 80, {1}}}}}}}});
    ASSERT_EQ(accepted.response.responses.at(0).partitions.at(0).error_code, 0);
    ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(70));
    cluster_.world().RunFor(std::chrono::seconds(60));
    acquired_.clear();
  }

  void ExpectNewRecordsAndThenTheDelayedOne() {
    for (int i = 0; i < 3; ++i) {
      Acquire();
      ASSERT_NO_FATAL_FAILURE(Fill(1));
      Acquire();
    }
    EXPECT_EQ(acquired_, Range(81, 84));
    bucket_.Heal();
    SetBucketLatency(std::chrono::milliseconds(1));
    for (int attempt = 0; attempt < 200 && acquired_.size() < 4; ++attempt) {
      Acquire();
    }
    EXPECT_EQ(acquired_, (Offsets{81, 82, 83, kDelayed}));
  }
};

TEST_F(RemoteDelayTest, DeliversNewRecordsWhileTheBucketFails) {
  DenyBucket();
  ExpectNewRecordsAndThenTheDelayedOne();
}

TEST_F(RemoteDelayTest, DeliversNewRecordsWhileTheBucketHangs) {
  SetBucketLatency(std::chrono::seconds(15));
  ExpectNewRecordsAndThenTheDelayedOne();
}

}  // namespace
}  // namespace weir::kafka
