// SPDX-License-Identifier: Apache-2.0
// Clusters that are lost, and restored from their bucket by others.
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"
#include "tests/cluster/restore_fixture.h"

namespace weir::cluster {
namespace {

TEST_F(Restore, BringsBackATopicThatHasNoSettings) {
  ASSERT_TRUE(old_->cluster.CreateTopic("plain", 1, 3, {}));
  old_->Produce("plain", Numbers(0, 5));
  old_->PassLossWindow();
  LoseOldCluster();

  Site site(2, bucket_);
  EXPECT_THAT(site.Restore().warnings(), testing::IsEmpty());
  EXPECT_EQ(site.Read("plain"), Numbers(0, 5));
  const metadata::Image image = site.cluster.metadata();
  const auto tiering =
      metadata::EffectiveTopicConfig(image, image.TopicNamed("plain")->id, "remote.storage.enable");
  EXPECT_EQ(tiering.value, "true");
  EXPECT_TRUE(tiering.is_default);
}

TEST_F(Restore, BringsBackRecordsSettingsAndAccounts) {
  ASSERT_TRUE(old_->cluster.CreateTopic(
      "scratch", 1, 1, {{"retention.ms", "123456"}, {"remote.storage.enable", "false"}}));
  old_->Produce("scratch", Numbers(0, 3));
  old_->Seek("cleaner", "scratch", 3);
  ASSERT_TRUE(old_->changes.CreateUser("alice"));
  ASSERT_TRUE(old_->changes.AddAcls(
      {Allow("User:alice", security::Operation::kRead, security::Resource::Topic("orders"))}));
  ASSERT_TRUE(old_->changes.SetQuota({.user = {security::QuotaName::Kind::kExact, "alice"}},
                                     {{"producer_byte_rate", 1000}}));
  old_->PassLossWindow();
  const metadata::Image before = old_->cluster.metadata();
  LoseOldCluster();

  Site site(2, bucket_, 2);
  const auto objects = bucket_->KeysContaining("");
  const RestoreClusterResponse preview = site.Restore(/*validate_only=*/true);
  EXPECT_EQ(bucket_->KeysContaining(""), objects);
  EXPECT_TRUE(site.cluster.metadata().topics.empty());
  ASSERT_EQ(preview.topics_size(), 2);
  EXPECT_EQ(preview.topics(0).original_replication_factor(), 3);
  EXPECT_EQ(preview.topics(0).replication_factor(), 2);
  EXPECT_EQ(preview.topics(0).partitions(0).end_offset(), 10);
  EXPECT_EQ(preview.topics(0).partitions(0).complete_until_ms(), preview.backed_up_at_ms());
  EXPECT_FALSE(preview.topics(1).tiered());
  EXPECT_THAT(preview.warnings(), testing::ElementsAre(testing::HasSubstr("not tiered")));

  EXPECT_EQ(site.Restore().DebugString(), preview.DebugString());
  const metadata::Image after = site.cluster.metadata();
  EXPECT_EQ(after.security, before.security);
  for (const std::string topic : {"orders", "scratch"}) {
    EXPECT_EQ(*after.TopicNamed(topic), *before.TopicNamed(topic));
  }
  const std::string scratch = after.TopicNamed("scratch")->id.ToString();
  EXPECT_TRUE(after.configs.Contains({metadata::ConfigScope::kTopic, scratch, "retention.ms"}));
  EXPECT_EQ(site.PositionOf("billing"), "classic 4");
  EXPECT_EQ(site.PositionOf("cleaner"), "classic 0");
  EXPECT_EQ(site.Read("scratch"), Values());
  site.Produce("orders", Numbers(10, 12));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 12));
  EXPECT_TRUE(site.Restore().already_restored());
  EXPECT_EQ(site.Restore().damaged_partition_count(), 0);
  EXPECT_TRUE(site.cluster.RunUntilHealthy(seconds(30))) << site.cluster.Ailments();
}

TEST_F(Restore, CutsOffsetsToWhatWasUploaded) {
  DenyPuts("/topics/");
  const WallTime denied_at = old_->cluster.client_process().host().clock.WallNow();
  old_->cluster.world().RunFor(seconds(1));
  old_->Produce("orders", Numbers(10, 20));
  old_->Seek("billing", "orders", 18);
  // A backup waits for the uploads for most of a window.
  old_->PassLossWindow();
  old_->PassLossWindow();
  LoseOldCluster();

  Site site(2, bucket_);
  const auto partition = site.Restore().topics(0).partitions(0);
  EXPECT_EQ(partition.end_offset(), 10);
  EXPECT_GT(partition.complete_until_ms(), 0);
  EXPECT_LE(partition.complete_until_ms(), denied_at.ms);
  EXPECT_EQ(site.PositionOf("billing"), "classic 10");
}

TEST_F(Restore, ResumesQueuesAndRoutes) {
  ASSERT_TRUE(old_->cluster.CreateTopic("copies", 1, 3, {{"remote.storage.enable", "true"}}));
  auto route = Named<admin::v1::CreateRouteRequest>("routes/copies");
  route.set_source("orders");
  route.set_from_beginning(true);
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("copies");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  auto receive = Named<admin::v1::ReceiveRecordsRequest>("queues/workers");
  receive.set_topic("orders");
  receive.set_wait_ms(500);
  old_->Call<admin::v1::ReceiveRecordsResponse>("Queues/ReceiveRecords", receive);
  old_->Seek("workers", "orders", 6);
  old_->PassLossWindow();
  old_->PassLossWindow();
  LoseOldCluster();

  Site site(2, bucket_);
  site.Restore();
  EXPECT_EQ(site.PositionOf("workers"), "share 6");
  site.Produce("orders", Numbers(10, 15));
  site.cluster.world().RunFor(seconds(3));
  EXPECT_EQ(site.Read("copies"), Numbers(0, 15));
}

TEST_F(Restore, OfARestoredClusterHasTheRecordsOfBoth) {
  LoseOldCluster();
  for (int generation = 1; generation <= 2; ++generation) {
    Site site(1 + generation, bucket_);
    site.Restore();
    EXPECT_EQ(site.cluster.metadata().bucket.restore_count, generation);
    site.Produce("orders", Numbers(10 * generation, 10 * (generation + 1)));
    site.Seek("billing", "orders", 10 * generation);
    // Long enough for sweeps.
    for (int i = 0; i < 3; ++i) site.PassLossWindow();
  }
  Site site(4, bucket_, 1);
  site.Restore();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 30));
  EXPECT_EQ(site.PositionOf("billing"), "classic 20");
}

TEST_F(Restore, DoesWithoutTheLatestOwnerMarker) {
  LoseOldCluster();
  const std::string first_marker = bucket_->KeysContaining("owners/").back();
  for (int generation = 1; generation <= 3; ++generation) {
    // Twice no marker is left, and then only an earlier one.
    bucket_->objects().erase(bucket_->KeysContaining("owners/").back());
    if (generation == 3) bucket_->objects()[first_marker] = Bytes::FromString("owner");
    Site site(1 + generation, bucket_);
    site.PassLossWindow();
    site.Restore();
    EXPECT_EQ(site.cluster.metadata().bucket.restore_count, generation);
    EXPECT_EQ(site.Read("orders"), Numbers(0, 10 * generation));
    site.Produce("orders", Numbers(10 * generation, 10 * (generation + 1)));
    site.PassLossWindow();
  }
}

TEST_F(Restore, GivesOutNoProducerIdThatThePartitionsKnow) {
  const ProducerId first = metadata::FirstProducerId(old_->cluster.metadata());
  const ProducerId unused = old_->cluster.metadata().producer_ids.next;
  LoseOldCluster();
  Site site(2, bucket_, 1);
  const ProducerId early = site.NextProducerId();
  EXPECT_TRUE(early >= unused || (early < first && early > ProducerId(0))) << early;
  site.Restore();
  EXPECT_GT(site.NextProducerId(), unused);
}

TEST_F(Restore, KeepsRecordsFromAShorterDefaultRetentionOfTheNewCluster) {
  LoseOldCluster();
  Site site(2, bucket_);
  site.Configure({{"retention.bytes", "1"}, {"retention.ms", "1"}});
  EXPECT_THAT(site.Restore().warnings(),
              testing::ElementsAre(HasSubstr("retention.bytes=-1"), HasSubstr("retention.ms=")));
  site.cluster.world().RunFor(seconds(20));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
}

TEST_F(Restore, HasATopicWhoseTieringWasBeingTurnedOff) {
  // The download waits for this replica.
  old_->cluster.Kill("node-3");
  old_->cluster.world().RunFor(seconds(10));
  old_->Configure({{"remote.storage.enable", "false"}}, "configs/topics/orders");
  old_->PassLossWindow();
  LoseOldCluster();

  Site site(2, bucket_);
  EXPECT_EQ(site.Restore().topics(0).partitions_size(), 1);
  site.Configure({{"weir.remote.backup.retention.ms", "0"}});
  site.cluster.world().RunFor(seconds(30));
  EXPECT_THAT(bucket_->KeysContaining("/data/"), testing::IsEmpty());
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
}

TEST_F(Restore, FindsTheProducerStateWithoutAManifest) {
  for (int i = 0; i < 3; ++i) old_->PassLossWindow();
  LoseOldCluster();
  for (const std::string& key : bucket_->KeysContaining("/manifests/"))
    bucket_->objects().erase(key);
  Site site(2, bucket_);
  site.Restore();
  // A leader that lacks the state waits for 30 seconds.
  const Instant restored_at = site.cluster.world().now();
  site.Produce("orders", Numbers(10, 20));
  EXPECT_LT(site.cluster.world().now() - restored_at, seconds(10));
}

TEST_F(Restore, FencesAnOldClusterThatStillRuns) {
  Site site(2, bucket_);
  site.Restore();
  // The old cluster deletes the topic, and would sweep its objects.
  ASSERT_TRUE(old_->changes.Change("Topics/DeleteTopic",
                                   Named<admin::v1::DeleteTopicRequest>("topics/orders")));
  for (int i = 0; i < 3; ++i) old_->PassLossWindow();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
}

TEST_F(Restore, UsesTheBackupThatIsNewestAfterTheFence) {
  Site site(2, bucket_);
  bool has_gone_on = false;
  // Just before the fence, the old cluster goes on for long enough to delete its earlier objects.
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    const bool fences =
        request.operation == sim::BucketOperation::kPut && request.key.starts_with("owners/");
    if (fences && !std::exchange(has_gone_on, true)) {
      old_->Produce("orders", Numbers(10, 20));
      for (int i = 0; i < 2; ++i) old_->PassLossWindow();
    }
    return std::optional<sim::BucketOutcome>();
  });
  site.Restore();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 20));
  bucket_->Intercept({});
}

TEST_F(Restore, IsCompletedAfterAnInterruption) {
  LoseOldCluster();
  Site site(2, bucket_);
  DenyPuts("/backups/");
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("run it again"));
  bucket_->Intercept({});

  client::Admin once(site.cluster.client_process().host(), site.cluster.routing(),
                     {seconds(2), seconds(2)});
  once.Call<RestoreClusterResponse>("Restores/RestoreCluster", admin::v1::RestoreClusterRequest(),
                                    [](const auto&) {});
  const auto has_topic = [&] { return site.cluster.metadata().TopicNamed("orders") != nullptr; };
  ASSERT_TRUE(site.cluster.world().RunUntil(has_topic, seconds(2)));
  for (const std::string& node : site.cluster.node_names()) site.cluster.PowerLoss(node);
  site.cluster.world().RunFor(seconds(5));
  for (const std::string& node : site.cluster.node_names()) site.cluster.Restart(node);
  ASSERT_TRUE(site.cluster.RunUntilHealthy(seconds(60))) << site.cluster.Ailments();
  ASSERT_TRUE(site.cluster.metadata().bucket.is_restoring);
  auto seek = Named<admin::v1::SeekGroupRequest>("groups/billing");
  seek.add_topics("orders");
  seek.set_offset(0);
  const auto early = site.Try<admin::v1::SeekGroupResponse>("Groups/SeekGroup", seek);
  ASSERT_FALSE(early);
  EXPECT_THAT(early.error().message, HasSubstr("being restored"));

  site.Restore();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
  EXPECT_EQ(site.PositionOf("billing"), "classic 4");
}

TEST_F(Restore, SurvivesAFaultyBucketAndACrashAtAnyMoment) {
  LoseOldCluster();
  const auto objects = bucket_->objects();
  for (uint64_t seed = 2; seed < 22 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    const auto bucket = std::make_shared<sim::SimBucket>(seed);
    bucket->objects() = objects;
    Site site(seed, bucket);
    bucket->faults().cut_short = bucket->faults().lands_late = 0.05;
    site.cluster.admin().Call<RestoreClusterResponse>(
        "Restores/RestoreCluster", admin::v1::RestoreClusterRequest(), [](const auto&) {});
    site.cluster.world().RunFor(std::chrono::milliseconds(12 * seed));
    const std::string victim =
        seed % 2 == 0 ? "controller-1" : "node-" + std::to_string(1 + (seed % 3));
    site.cluster.Kill(victim);
    site.cluster.world().RunFor(seconds(1));
    site.cluster.Restart(victim);
    std::string outcome;
    for (int i = 0; i < 20 && outcome != "it was restored"; ++i) outcome = site.WhyNotRestored();
    ASSERT_EQ(outcome, "it was restored");
    bucket->Heal();
    ASSERT_TRUE(site.cluster.RunUntilHealthy(seconds(60))) << site.cluster.Ailments();
    EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
    EXPECT_EQ(site.PositionOf("billing"), "classic 4");
  }
}

TEST_F(Restore, HasTheOffsetsOfACoordinatorThatWasUnavailable) {
  auto move = admin::v1::ReassignPartitionsRequest();
  for (const std::string partition : {"0", "1"}) {
    auto* each = move.add_moves();
    each->set_name("topics/__consumer_offsets/partitions/" + partition);
    each->add_replicas(3);
  }
  old_->Configure({{"offsets.topic.replication.factor", "1"}});
  ASSERT_TRUE(old_->changes.Change("Partitions/ReassignPartitions", move));
  old_->PassLossWindow();
  old_->cluster.Kill("node-3");
  old_->cluster.world().RunFor(seconds(30));
  LoseOldCluster();

  Site site(2, bucket_);
  site.Restore();
  EXPECT_EQ(site.PositionOf("billing"), "classic 4");
}

TEST_F(Restore, IsRefusedWithoutFencingTheOldCluster) {
  EXPECT_THAT(old_->WhyNotRestored(), HasSubstr("restore into a new cluster"));
  EXPECT_THAT(Site(3, nullptr, 1).WhyNotRestored(), HasSubstr("--bucket"));
  Site site(2, bucket_, 1);
  const auto owners = bucket_->KeysContaining("owners/");
  ASSERT_TRUE(site.cluster.CreateTopic("mine", 1, 1, {}));
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("already has topics, such as 'mine'"));
  for (const std::string& key : bucket_->KeysContaining("/backups/")) bucket_->Corrupt(key, 20);
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("checksum"));
  for (const std::string& key : bucket_->KeysContaining("/backups/")) bucket_->objects().erase(key);
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("has no backup"));
  EXPECT_EQ(bucket_->KeysContaining("owners/"), owners);
}

}  // namespace
}  // namespace weir::cluster
