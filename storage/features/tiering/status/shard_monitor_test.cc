// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/status/shard_monitor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "storage/features/tiering/core/keys.h"
#include "tests/sim/sim_bucket.h"

namespace weir::tier {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

class ShardMonitorTest : public testing::Test {
 protected:
  ShardMonitorTest() {
    image_.topics.Set(partition_.topic, {.id = partition_.topic, .name = "orders"});
    image_.remote_logs.Set(partition_, {.is_active = true, .start = Offset(0), .end = Offset(20)});
  }

  void PutAndGet(const std::string& key) {
    monitor_.store()->Put(key, {Bytes::FromString("12345")}, [](auto) {});
    world_.RunFor(seconds(3));
    monitor_.store()->Get(key, host::ByteRange{1, 2}, [](auto) {});
    world_.RunFor(seconds(3));
  }

  sim::World world_{1};
  sim::SimBucket bucket_{1};
  const host::Host host_ = bucket_.Connect(world_, "node", world_.AddProcess("node").host());
  const PartitionId partition_{TopicId(Uuid::FromRandom(1, 1)), PartitionIndex(0)};
  const std::string key_ =
      PartitionKeys{ClusterId(Uuid::FromRandom(2, 2)), partition_}.DataKey(Offset(0), {});
  metadata::Image image_;
  Status status_;
  ShardMonitor monitor_{host_, status_, [this]() -> const metadata::Image& { return image_; }};
};

TEST_F(ShardMonitorTest, CountsRequestsUnderTheirTopicWhileItExists) {
  PutAndGet(key_);
  const TopicUsage usage = monitor_.Read().usage.topics.at(partition_.topic);
  EXPECT_EQ(usage.requests, (ByStoreOperation<int64_t>{1, 1, 0, 0}));
  EXPECT_EQ(usage.uploaded_bytes, 5);
  EXPECT_EQ(usage.downloaded_bytes, 2);

  image_.topics.Erase(partition_.topic);
  monitor_.TopicDeleted(partition_.topic);
  PutAndGet(key_);
  const StoreUsage later = monitor_.Read().usage;
  EXPECT_FALSE(later.topics.contains(partition_.topic));
  EXPECT_EQ(later.topics.at(TopicId()).uploaded_bytes, 5);
}

TEST_F(ShardMonitorTest, ReportsAFailedReadUntilOneSucceedsOrItIsOld) {
  bucket_.faults().state = sim::BucketFaults::State::kForbidden;
  PutAndGet(key_);
  EXPECT_TRUE(monitor_.FindProblems().value().read_failure().is_access_denied());
  world_.RunFor(MeteredStore::kMemory);
  EXPECT_FALSE(monitor_.FindProblems());

  PutAndGet(key_);
  // The Put is still denied, so the Get finds nothing, which is no failure.
  bucket_.faults().state = sim::BucketFaults::State::kReadOnly;
  PutAndGet(key_);
  EXPECT_FALSE(monitor_.FindProblems());
}

TEST_F(ShardMonitorTest, ReportsAnOutageUntilAnyRequestSucceeds) {
  bucket_.faults().state = sim::BucketFaults::State::kDown;
  PutAndGet(key_);
  EXPECT_FALSE(monitor_.FindProblems().value().read_failure().is_access_denied());
  bucket_.Heal();
  monitor_.store()->List({}, [](auto) {});
  world_.RunFor(seconds(1));
  EXPECT_FALSE(monitor_.FindProblems());
}

TEST_F(ShardMonitorTest, ReportsASlowRequestBeforeItEnds) {
  bucket_.faults() = {.latency_min = minutes(1), .latency_max = minutes(1), .timeout = minutes(2)};
  PutAndGet(key_);
  EXPECT_TRUE(monitor_.FindProblems().value().is_slow());
  world_.RunFor(minutes(2));
  EXPECT_FALSE(monitor_.FindProblems());
}

TEST_F(ShardMonitorTest, ReportsUploadsAndBackupsThatAreOlderThanTheLossWindow) {
  status_.uploads[partition_].pending_since = host_.clock.Now();
  status_.maintenance = MaintenanceStatus{.since = host_.clock.Now()};
  world_.RunFor(minutes(59));
  EXPECT_FALSE(monitor_.FindProblems());
  world_.RunFor(minutes(2));
  EXPECT_EQ(monitor_.FindProblems().value().overdue_uploads().count(), 1);
  EXPECT_TRUE(monitor_.FindProblems().value().is_backup_overdue());
  status_.maintenance->backed_up_at = host_.clock.WallNow();
  EXPECT_FALSE(monitor_.FindProblems().value().is_backup_overdue());
}

TEST_F(ShardMonitorTest, ForgetsADamagedObjectBelowTheLogStartOffset) {
  status_.AddDamaged(key_, {partition_, Offset(0), Offset(10), {Error::Kind::kNotFound, "gone"}});
  EXPECT_TRUE(monitor_.FindProblems().value().damaged_objects(0).is_missing());
  image_.remote_logs.Set(partition_, {.is_active = true, .start = Offset(10), .end = Offset(20)});
  EXPECT_FALSE(monitor_.FindProblems());
}

TEST(PrintableMessage, ReplacesWhatCouldControlATerminalOrIsNoUtf8) {
  EXPECT_EQ(PrintableMessage(Error{Error::Kind::kIo, "a\x1b[2J\xff\n"}), "a?[2J??");
}

}  // namespace
}  // namespace weir::tier
