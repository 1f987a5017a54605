// SPDX-License-Identifier: Apache-2.0
// The claim, the sweep and compaction on whole clusters. upkeep/ tests each of them in detail.
#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <optional>
#include <string>

#include "storage/features/tiering/claim/markers.h"
#include "storage/features/tiering/tiering_feature.h"
#include "storage/shard/feature_list.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

class BackgroundWorkTest : public TieringTest {
 protected:
  static constexpr Duration kLossWindow = std::chrono::seconds(4);

  BackgroundWorkTest() : TieringTest(WithEagerCleaners()) {}

  static cluster::ClusterShape WithEagerCleaners() {
    cluster::ClusterShape shape = DefaultShape();
    shape.place_node = [place = shape.place_node](const std::string& name, host::Host host,
                                                  storage::StorageNodeConfig& config) {
      config.keeping.cleaning.pause = std::chrono::milliseconds(500);
      return place(name, host, config);
    };
    return shape;
  }

  void SetUp() override {
    TieringTest::SetUp();
    Configure("cluster",
              {{"weir.remote.loss.window.ms", "4000"}, {"weir.remote.backup.retention.ms", "0"}});
  }

  // Checks once a second, because these conditions are expensive.
  bool Eventually(const std::function<bool()>& holds, Duration within = kPatience * 2) {
    for (; within > Duration() && !holds(); within -= std::chrono::seconds(1)) {
      RunFor(std::chrono::seconds(1));
    }
    return holds();
  }

  bool HasOnlyReferencedData(const std::string& topic) {
    Values referenced;
    for (const ManifestEntry& object : ObjectsOf(topic)) {
      referenced.push_back(KeyOf(KeysOf(topic), object));
    }
    return bucket_->KeysContaining(KeysOf(topic).DataFolder()) == referenced;
  }

  int64_t RecordsInBucket(const std::string& topic) {
    int64_t count = 0;
    for (const ManifestEntry& object : ObjectsOf(topic)) {
      records::BatchRun run(ContentOf(topic, object).batches);
      while (const auto batch = run.Next().value()) count += batch->header.count;
    }
    return count;
  }

  void SendTombstone(const std::string& topic, const std::string& key) {
    const host::Host host = cluster_.client_process().host();
    client::Producer producer(host, cluster_.routing(), {},
                              [](const auto& settled) { EXPECT_TRUE(settled.answer); });
    producer.Send(topic, {.key = Bytes::FromString(key), .timestamp = host.clock.WallNow()});
    ASSERT_TRUE(Await([&] { return producer.idle(); }));
  }
};

TEST_F(BackgroundWorkTest, RetentionAndDeletionReachTheBucketAfterTheMaintenanceNodeFails) {
  CreateTopic("trimmed");
  CreateTopic("deleted");
  const Values values = ProduceAndUpload("trimmed", 40);
  ProduceAndUpload("deleted", 10);
  const std::string deleted = KeysOf("deleted").Folder();
  const std::string first = KeyOf(KeysOf("trimmed"), ObjectsOf("trimmed").front());
  DeleteRecords("trimmed", 30);
  DeleteTopic("deleted");
  cluster_.Kill("node-1");
  RunFor(std::chrono::seconds(1));
  cluster_.Restart("node-1");
  EXPECT_TRUE(Eventually([&] { return bucket_->KeysContaining(deleted).empty(); }));
  EXPECT_TRUE(Eventually([&] { return !bucket_->objects().contains(first); }));
  EXPECT_TRUE(Eventually([&] { return HasOnlyReferencedData("trimmed"); }));
  EXPECT_EQ(Consume("trimmed"), Values(values.begin() + 30, values.end()));
}

TEST_F(BackgroundWorkTest, TheNextNodeBacksUpWhileTheFirstIsDown) {
  ASSERT_TRUE(Eventually([&] { return !bucket_->KeysContaining("/backups/").empty(); }));
  cluster_.Kill("node-1");
  RunFor(std::chrono::seconds(1));
  const std::string last = bucket_->KeysContaining("/backups/").back();
  EXPECT_TRUE(Eventually([&] { return !bucket_->objects().contains(last); }));
  EXPECT_THAT(bucket_->KeysContaining("/backups/"), testing::Not(testing::IsEmpty()));
}

TEST_F(BackgroundWorkTest, ADeposedLeadersLateUploadsAreSwept) {
  CreateTopic("a", {}, 3);
  Values values = ProduceAndUpload("a", 8);
  bucket_->Intercept([](const sim::BucketRequest& request) {
    const bool is_upload =
        request.operation == sim::BucketOperation::kPut && request.key.contains("/data/");
    return is_upload ? std::optional(sim::BucketOutcome::kHeld) : std::nullopt;
  });
  std::ranges::move(Produce("a", 16), std::back_inserter(values));
  RunFor(kLossWindow);
  bucket_->Intercept(nullptr);
  FailOver("a");
  ASSERT_TRUE(AwaitUploaded("a", std::ssize(values)));
  RunFor(kLossWindow * 2);
  bucket_->LandHeldRequests();
  RunFor(std::chrono::milliseconds(1));
  ASSERT_FALSE(HasOnlyReferencedData("a"));
  EXPECT_TRUE(Eventually([&] { return HasOnlyReferencedData("a"); }, kLossWindow * 26));
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(BackgroundWorkTest, ASecondClusterWritesNothing) {
  CreateTopic("a");
  ProduceAndUpload("a", 8);
  cluster::ClusterShape shape = DefaultShape();
  shape.bucket = bucket_;
  cluster::Cluster second(8, shape);
  const uint64_t puts = bucket_->requests(sim::BucketOperation::kPut);
  ASSERT_TRUE(second.Boot());
  ASSERT_TRUE(second.CreateTopic("a", 1, 1, {{"remote.storage.enable", "true"}}));
  second.world().RunFor(kLossWindow);
  const auto claim = second.node("node-2")
                         ->shards()
                         .front()
                         ->features()
                         .Get<tier::TieringFeature>()
                         .status()
                         .claim;
  ASSERT_EQ(claim.value().state, ClaimState::kForeign);
  EXPECT_THAT(claim->error->message, testing::HasSubstr(cluster_.metadata().cluster_id.ToString()));
  EXPECT_EQ(bucket_->requests(sim::BucketOperation::kPut), puts);
}

TEST_F(BackgroundWorkTest, ASupersededClusterLeavesTheBucketAloneAndKeepsItsNewRecords) {
  CreateTopic("a", {{"local.retention.bytes", "1"}});
  Values values = ProduceAndUpload("a", 8);
  const ClusterId restored(Uuid::FromRandom(1, 2));
  bucket_->objects()[OwnerKey(OwnerMarker{1, KeysOf("a").origin, restored})] = {};
  RunFor(kLossWindow);
  const auto objects = bucket_->objects();
  const Offset end = RemoteLogOf("a").end;
  std::ranges::move(Produce("a", 30), std::back_inserter(values));
  RunFor(kPatience);
  EXPECT_EQ(bucket_->objects(), objects);
  EXPECT_LE(LeaderOf("a").log()->start(), end);
  EXPECT_EQ(UploadStatusOf("a").error.value().kind, Error::Kind::kInUse);
  EXPECT_EQ(Consume("a"), values);
}

TEST_F(BackgroundWorkTest, ACompactedTopicStaysCompactedInTheBucket) {
  CreateTopic("a", {{"cleanup.policy", "compact"},
                    {"min.cleanable.dirty.ratio", "0.01"},
                    {"local.retention.bytes", "1"}});
  Send("a", {"only"}, "other");
  Produce("a", 30);
  FailOver("a");
  const std::string last = Produce("a", 30).back();
  ASSERT_TRUE(Eventually([&] { return RemoteLogOf("a").clean_end == Offset(61); }));
  EXPECT_EQ(RecordsInBucket("a"), 2);
  EXPECT_TRUE(Eventually([&] { return HasOnlyReferencedData("a"); }));
  ASSERT_TRUE(Eventually([&] { return LeaderOf("a").log()->start() > Offset(40); }));
  const Values values = Consume("a");
  ASSERT_THAT(values, testing::SizeIs(testing::AllOf(testing::Ge(2u), testing::Le(10u))));
  EXPECT_EQ(values.front(), "only");
  EXPECT_EQ(values.back(), last);
}

TEST_F(BackgroundWorkTest, CompactsTheBucketWhileUploadsAreDisabled) {
  CreateTopic("a", {{"cleanup.policy", "compact"},
                    {"min.cleanable.dirty.ratio", "0.01"},
                    {"min.compaction.lag.ms", "3600000"}});
  Produce("a", 30);
  ASSERT_TRUE(AwaitUploaded("a", 30));
  Configure("topics/a", {{"remote.log.copy.disable", "true"}, {"min.compaction.lag.ms", "0"}});
  EXPECT_TRUE(Eventually([&] { return RecordsInBucket("a") == 1; }));
}

TEST_F(BackgroundWorkTest, ATombstoneStaysInTheBucketWhileAReplicaIsOffline) {
  CreateTopic("a",
              {{"cleanup.policy", "compact"},
               {"min.cleanable.dirty.ratio", "0.01"},
               {"delete.retention.ms", "1000"},
               {"local.retention.bytes", "1"}},
              3);
  Send("a", {"old"}, "deleted");
  const metadata::Partition record = RecordOf("a");
  const std::string offline = NameOf(record.isr[record.isr[0] == record.leader ? 1 : 0]);
  cluster_.Kill(offline);
  SendTombstone("a", "deleted");
  Produce("a", 20);
  ASSERT_TRUE(Eventually([&] { return RemoteLogOf("a").clean_end == Offset(22); }));
  RunFor(kLossWindow * 3);
  EXPECT_EQ(RecordsInBucket("a"), 2);
  cluster_.Restart(offline);
  // The object's end must be compacted or deleted on every disk, and so leave the active segments.
  Produce("a", 20);
  ASSERT_TRUE(Eventually([&] { return RemoteLogOf("a").clean_end == Offset(42); }));
  EXPECT_TRUE(Eventually([&] { return RecordsInBucket("a") == 1; }));
  EXPECT_THAT(Consume("a"), testing::Each(testing::SizeIs(500)));
}

TEST_F(BackgroundWorkTest, ATombstonesTimeDoesNotStartOnDiskWhileTheBucketHasItsValue) {
  CreateTopic("a", {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0.01"}});
  // The first batch on the leader's disk that has a record.
  const auto first_batch = [&] {
    std::optional<Result<Bytes>> read;
    ShardOf("a", RecordOf("a").leader).strand().Post([&] {
      LeaderOf("a").ReadCommitted(Offset(0), 1 << 20, [&](Result<Bytes> bytes) { read = bytes; });
    });
    EXPECT_TRUE(Await([&] { return read.has_value(); }));
    records::BatchRun run(read->value());
    auto batch = run.Next().value();
    while (batch.value().header.count == 0) batch = run.Next().value();
    return batch->header;
  };
  bucket_->Intercept([](const sim::BucketRequest& request) {
    const bool is_read =
        request.operation == sim::BucketOperation::kGet && request.key.contains("/data/");
    return is_read ? std::optional(sim::BucketOutcome::kThrottled) : std::nullopt;
  });
  Send("a", {"old"}, "deleted");
  SendTombstone("a", "deleted");
  for (int round = 0; round < 3; ++round) {
    Produce("a", 20);
    RunFor(kLossWindow);
  }
  ASSERT_EQ(first_batch().base_offset, Offset(1));
  EXPECT_FALSE(first_batch().has_delete_horizon());

  bucket_->Intercept(nullptr);
  EXPECT_TRUE(Eventually([&] {
    Produce("a", 10);
    return first_batch().has_delete_horizon();
  }));
}

TEST_F(BackgroundWorkTest, CompactionAndRetentionApplyTogether) {
  CreateTopic("a", {{"cleanup.policy", "compact,delete"},
                    {"min.cleanable.dirty.ratio", "0.01"},
                    {"retention.ms", "30000"}});
  Produce("a", 30);
  ASSERT_TRUE(Eventually([&] { return RemoteLogOf("a").clean_end == Offset(30); }));
  EXPECT_EQ(RecordsInBucket("a"), 1);
  EXPECT_TRUE(Eventually([&] { return bucket_->KeysContaining(KeysOf("a").Folder()).empty(); }));
  EXPECT_EQ(RemoteLogOf("a").start, Offset(30));
}

}  // namespace
}  // namespace weir::tier
