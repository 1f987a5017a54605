// SPDX-License-Identifier: Apache-2.0
// The bucket keeps several backups, and a restore can use any of them.
#include <algorithm>

#include "proto/admin/tiering.pb.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/maintenance/backup_retention.h"
#include "tests/cluster/restore_fixture.h"

namespace weir::cluster {
namespace {

using admin::v1::GetBackupsResponse;
using admin::v1::RestoreClusterRequest;
using testing::IsEmpty;
using testing::Not;

class KeptBackups : public Restore {
 protected:
  static std::vector<GetBackupsResponse::Backup> BackupsOf(Site& site) {
    const auto listed =
        site.Call<GetBackupsResponse>("Restores/GetBackups", admin::v1::GetBackupsRequest());
    return {listed.backups().begin(), listed.backups().end()};
  }
  static RestoreClusterRequest Before(WallTime time) {
    RestoreClusterRequest request;
    request.mutable_backup()->set_before_ms(time.ms);
    return request;
  }
  static RestoreClusterRequest WithId(const std::string& id) {
    RestoreClusterRequest request;
    request.mutable_backup()->set_id(id);
    return request;
  }
};

TEST_F(KeptBackups, UndoADeletionUntilTheyExpire) {
  old_->Configure({{"weir.remote.backup.retention.ms", "30000"}});
  const std::string folder = old_->cluster.metadata().TopicNamed("orders")->id.ToString();
  const WallTime deleted_at = old_->Now();
  old_->DeleteTopic("orders");
  old_->cluster.world().RunFor(seconds(25));
  Site site(2, CopyOfBucket());
  site.Restore(/*validate_only=*/false, Before(deleted_at));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
  EXPECT_EQ(site.PositionOf("billing"), "classic 4");

  old_->cluster.world().RunFor(seconds(15));
  EXPECT_THAT(bucket_->KeysContaining(folder), IsEmpty());
  EXPECT_LE(BackupsOf(*old_).size(), 18U);
  EXPECT_THAT(Site(3, CopyOfBucket(), 1).WhyNotRestored(Before(deleted_at)),
              HasSubstr("no backup from before that time"));
}

TEST_F(KeptBackups, ThatLandLateFindATopicThatNoOtherHas) {
  old_->Configure({{"weir.remote.backup.retention.ms", "30000"}});
  const auto earlier = bucket_->KeysContaining("/backups/");
  ASSERT_TRUE(old_->cluster.CreateTopic("brief", 1, 3, {{"remote.storage.enable", "true"}}));
  const std::string folder = old_->cluster.metadata().TopicNamed("brief")->id.ToString();
  old_->Produce("brief", Numbers(0, 5));
  old_->PassLossWindow();
  const std::string id = BackupsOf(*old_).back().id();
  old_->DeleteTopic("brief");
  auto delayed = bucket_->objects();
  std::erase_if(delayed, [&](const auto& object) {
    return !object.first.contains("/backups/") || std::ranges::count(earlier, object.first) > 0;
  });
  for (const auto& [key, content] : delayed) bucket_->objects().erase(key);
  old_->cluster.world().RunFor(seconds(10));
  bucket_->objects().merge(delayed);

  Site site(2, CopyOfBucket());
  EXPECT_EQ(site.Restore(/*validate_only=*/false, WithId(id)).damaged_partition_count(), 0);
  EXPECT_EQ(site.Read("brief"), Numbers(0, 5));
  old_->cluster.world().RunFor(seconds(30));
  EXPECT_THAT(bucket_->KeysContaining(folder), IsEmpty());
}

TEST_F(KeptBackups, AreAllCompleteWhileRecordsAreDeleted) {
  old_->Configure({{"weir.remote.backup.retention.ms", "10000"}});
  for (int end = 20; end <= 200; end += 10) {
    old_->Produce("orders", Numbers(end - 10, end));
    old_->Trim("orders", end - 10);
    old_->cluster.world().RunFor(kLossWindow / 2);
  }
  EXPECT_LE(bucket_->KeysContaining("/data/").size(), 12U);
  const auto backups = BackupsOf(*old_);
  EXPECT_GE(backups.size(), 5U);
  const auto objects = CopyOfBucket()->objects();
  for (const auto& backup : backups) {
    const auto copy = CopyOfBucket();
    copy->objects() = objects;
    Site site(2, copy, 1);
    const auto restored = site.Restore(/*validate_only=*/false, WithId(backup.id()));
    EXPECT_EQ(restored.backed_up_at_ms(), backup.backed_up_at_ms());
    const auto& partition = restored.topics(0).partitions(0);
    EXPECT_EQ(site.Read("orders"), Numbers(static_cast<int>(partition.start_offset()),
                                           static_cast<int>(partition.end_offset())));
  }
}

// The parameter is the percentage of the objects that a listing omits.
class UnlistedBackups : public KeptBackups, public testing::WithParamInterface<int> {};

TEST_P(UnlistedBackups, KeepTheirObjectsUntilTheyExpire) {
  old_->Configure({{"weir.remote.backup.retention.ms", "30000"}});
  const ClusterId origin = old_->cluster.metadata().bucket.origin;
  const std::string folder = old_->cluster.metadata().TopicNamed("orders")->id.ToString();
  bucket_->faults().unlisted = GetParam() / 100.0;
  old_->cluster.world().RunFor(seconds(10));
  const auto backups = bucket_->KeysContaining("/backups/");
  const auto objects = bucket_->KeysContaining(folder + "/");
  ASSERT_THAT(objects, Not(IsEmpty()));
  old_->DeleteTopic("orders");
  for (int second = 0; second < 120; ++second) {
    for (const std::string& key : backups) {
      if (bucket_->objects().contains(key)) {
        ASSERT_EQ(bucket_->KeysContaining(folder + "/"), objects) << key;
      } else {
        const WallTime taken_at = tier::ParseBackupKey(origin, key).value().taken_at;
        ASSERT_GE(old_->Now().ms - taken_at.ms, 30'000) << key;
      }
    }
    old_->cluster.world().RunFor(seconds(1));
  }
  for (const std::string& key : backups) EXPECT_FALSE(bucket_->objects().contains(key)) << key;
}

INSTANTIATE_TEST_SUITE_P(Percent, UnlistedBackups, testing::Values(20, 40, 60));

TEST_F(KeptBackups, ReplaceANewestOneThatIsCorrupt) {
  old_->PassLossWindow();
  LoseOldCluster();
  Site site(2, bucket_);
  const auto backups = BackupsOf(site);
  bucket_->Corrupt(bucket_->KeysContaining("/backups/" + backups.back().id()).at(0), 20);
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("choose another of weir bucket backups"));
  EXPECT_THAT(site.WhyNotRestored(WithId("yesterday")), HasSubstr("no backup with the id"));
  site.Restore(/*validate_only=*/false, WithId(backups.at(backups.size() - 2).id()));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
}

TEST_F(KeptBackups, NameTheOffsetsOfAnObjectThatTheBucketHasLost) {
  old_->PassLossWindow();
  LoseOldCluster();
  Site site(2, bucket_);
  EXPECT_EQ(site.Restore(/*validate_only=*/true).damaged_partition_count(), 0);
  bucket_->objects().erase(bucket_->KeysContaining("/data/").at(0));
  for (const bool validate_only : {true, false}) {
    const RestoreClusterResponse report = site.Restore(validate_only);
    EXPECT_EQ(report.damaged_partition_count(), 1);
    EXPECT_THAT(report.warnings(), testing::Contains(HasSubstr("its offsets 0 to 9")));
  }
  const metadata::RemoteLog& log = site.cluster.metadata().remote_logs.begin()->second;
  EXPECT_THAT(tier::DecodeRoot(log.root)->damaged, Not(IsEmpty()));
}

TEST_F(KeptBackups, StayWhileNoNewOneCanBeReadBack) {
  old_->Configure({{"weir.remote.backup.retention.ms", "0"}});
  old_->PassLossWindow();
  const auto before = bucket_->KeysContaining("/backups/");
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    if (request.operation == sim::BucketOperation::kGet && request.key.contains("/backups/") &&
        std::ranges::count(before, request.key) == 0 && bucket_->objects().contains(request.key)) {
      bucket_->Corrupt(request.key, 20);
    }
    return std::nullopt;
  });
  old_->cluster.world().RunFor(seconds(30));
  ASSERT_TRUE(old_->cluster.world().RunUntil(
      [&] { return bucket_->KeysContaining("/backups/").size() <= before.size(); }, seconds(10)));
  LoseOldCluster();
  Site site(2, bucket_);
  site.Restore();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
}

TEST_F(KeptBackups, OfTheOldClusterOutliveTheRestoreOfAnEarlierOne) {
  old_->Configure({{"weir.remote.backup.retention.ms", "20000"}});
  old_->PassLossWindow();
  const WallTime early = old_->Now();
  old_->Produce("orders", Numbers(10, 20));
  old_->PassLossWindow();
  const std::string newest = BackupsOf(*old_).back().id();
  LoseOldCluster();
  Site wrong(2, bucket_);
  wrong.cluster.world().RunFor(seconds(120));
  wrong.Restore(/*validate_only=*/false, Before(early));
  EXPECT_EQ(wrong.Read("orders"), Numbers(0, 10));
  wrong.cluster.world().RunFor(seconds(15));

  Site right(3, CopyOfBucket());
  right.Restore(/*validate_only=*/false, WithId(newest));
  EXPECT_EQ(right.Read("orders"), Numbers(0, 20));
  wrong.cluster.world().RunFor(seconds(20));
  EXPECT_THAT(bucket_->KeysContaining(newest), IsEmpty());
}

TEST_F(KeptBackups, OfTheOldClusterLendNoRecordsToADiscard) {
  old_->Configure({{"weir.remote.backup.retention.ms", "3600000"}});
  old_->PassLossWindow();
  const WallTime early = old_->Now();
  old_->Produce("orders", Numbers(100, 110));
  old_->PassLossWindow();
  LoseOldCluster();
  Site site(2, bucket_);
  site.Restore(/*validate_only=*/false, Before(early));
  const auto earlier = bucket_->KeysContaining("/data/");
  site.Configure({{"local.retention.ms", "1"}, {"segment.ms", "1000"}}, "configs/topics/orders");
  for (int first = 10; first <= 30; first += 10) {
    site.Produce("orders", Numbers(first, first + 10));
    site.PassLossWindow();
  }
  for (const std::string& key : bucket_->KeysContaining("/data/00000000000000000010-")) {
    if (std::ranges::count(earlier, key) == 0) bucket_->objects().erase(key);
  }
  site.Call<admin::v1::StartScrubResponse>("Tiering/StartScrub", admin::v1::StartScrubRequest());
  site.cluster.world().RunFor(seconds(20));
  using Discarded = admin::v1::DiscardLostRecordsResponse;
  auto discard = Named<admin::v1::DiscardLostRecordsRequest>("topics/orders");
  discard.set_validate_only(true);
  *discard.mutable_ranges() = site.Call<Discarded>("Tiering/DiscardLostRecords", discard).ranges();
  discard.set_validate_only(false);
  EXPECT_EQ(site.Call<Discarded>("Tiering/DiscardLostRecords", discard).record_count(), 10);
  site.cluster.world().RunFor(seconds(20));
  Values left = Numbers(0, 40);
  left.erase(left.begin() + 10, left.begin() + 20);
  EXPECT_EQ(site.Read("orders"), left);
}

TEST_F(KeptBackups, LeaveNoObjectsOfALaterQuorumRecovery) {
  // A recovered quorum has leader epochs far beyond those that a restore skips.
  const std::string key = bucket_->KeysContaining("/data/").front();
  const std::string later =
      key.substr(0, key.rfind('/')) + "/00000000000000000010-10000001-0-" + std::string(16, '1');
  LoseOldCluster();
  bucket_->objects()[later] = bucket_->objects().at(key);
  Site site(2, bucket_);
  site.Restore();
  site.Configure({{"weir.remote.backup.retention.ms", "0"}});
  site.Produce("orders", Numbers(10, 20));
  site.cluster.world().RunFor(seconds(30));
  EXPECT_FALSE(bucket_->objects().contains(later));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 20));
}

TEST_F(KeptBackups, AbandonTheObjectsOfAPartitionThatIsAddedAgain) {
  const PartitionId added{old_->cluster.metadata().TopicNamed("orders")->id, PartitionIndex(1)};
  const tier::PartitionKeys keys{old_->cluster.metadata().bucket.origin, added};
  const tier::ObjectId later{.serial = {LeaderEpoch(500'000), 0}};
  LoseOldCluster();
  bucket_->objects()[keys.DataKey(Offset(0), later)] = Bytes::FromString("old");
  Site site(2, bucket_);
  site.Restore();
  auto add = Named<admin::v1::AddPartitionsRequest>("topics/orders");
  add.set_partition_count(2);
  ASSERT_TRUE(site.changes.Change("Topics/AddPartitions", add));
  site.PassLossWindow();

  const metadata::Image image = site.cluster.metadata();
  ASSERT_TRUE(image.remote_logs.Contains(added));
  const auto histories = tier::DecodeRoot(image.remote_logs.Find(added)->root).value().abandoned;
  ASSERT_EQ(histories.size(), 1U);
  EXPECT_TRUE(histories[0].Covers(later, Offset(0)));
  EXPECT_GT(image.partitions.Find(added)->leader_epoch, histories[0].until);
}

TEST_F(KeptBackups, CannotBeMixedInAnInterruptedRestore) {
  old_->PassLossWindow();
  const auto backups = BackupsOf(*old_);
  LoseOldCluster();
  Site site(2, bucket_);
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    const bool is_copy = request.key.contains("/backups/1-0-");
    return is_copy && request.operation == sim::BucketOperation::kGet
               ? std::optional(sim::BucketOutcome::kDenied)
               : std::nullopt;
  });
  const RestoreClusterRequest earlier = WithId(backups.at(backups.size() - 2).id());
  EXPECT_THAT(site.WhyNotRestored(earlier), HasSubstr("the restore is incomplete"));
  bucket_->Intercept({});
  EXPECT_THAT(site.WhyNotRestored(WithId(backups.back().id())), HasSubstr("has begun to restore"));
  EXPECT_THAT(site.Restore(/*validate_only=*/false, earlier).topics(), Not(IsEmpty()));
}

TEST(OldestKept, IsNotMisledByOneWrongClock) {
  const auto at = [](int index, int64_t ms) {
    return tier::BackupName{.index = LogIndex(index), .taken_at = {ms}};
  };
  const std::vector backups = {at(1, 999'000), at(2, 1000), at(3, 8000), at(4, 0), at(5, 10'000)};
  EXPECT_EQ(tier::OldestKept(backups, backups.back(), seconds(5)), backups[2]);
  EXPECT_EQ(tier::OldestKept(backups, backups.back(), Duration()), backups.back());
}

}  // namespace
}  // namespace weir::cluster
