// SPDX-License-Identifier: Apache-2.0
#include "common/era/era.h"
#include "storage/features/tiering/maintenance/core/schedule.h"
#include "tests/tiering/upkeep/maintenance_fixture.h"

namespace weir::tier {
namespace {

using SweepTest = MaintenanceTest;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

TEST_F(SweepTest, LeavesExactlyWhatTheBackupReferences) {
  TestRemoteLog& log = AddTopic("a");
  StartNode();
  for (int round = 0; round < 6; ++round) {
    SCOPED_TRACE(round);
    log.AppendObjects(25);
    if (round % 2 == 1) log.Expire(log.remote().start + 17);
    RunTwoRounds();
    EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
    EXPECT_THAT(bucket_.KeysContaining("/backups/"), SizeIs(2));
  }
  log.Expire(log.remote().end);
  RunTwoRounds();
  EXPECT_THAT(log.StoredKeys(), IsEmpty());
  EXPECT_FALSE(status().sweep_error);
  EXPECT_TRUE(status().swept_at);
  EXPECT_THAT(status_.damaged, IsEmpty());
}

TEST_F(SweepTest, WaitsForReadersAndKeepsTheNewestBackupComplete) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(10);
  const std::set<std::string> backed_up = log.ReferencedKeys();
  StartNode();
  RunRound();
  RunUntilBackup();
  log.Expire(log.remote().end);
  world_.RunFor(kWindow / 7);
  EXPECT_EQ(bucket_.requests(sim::BucketOperation::kDelete), 0u);
  world_.RunFor(kWindow / 7);
  EXPECT_EQ(log.StoredKeys(), backed_up);
}

TEST_F(SweepTest, KeepsAnUploadThatIsNotCommittedYet) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(2);
  const ManifestEntry pending = log.UploadOne();
  StartNode();
  RunRound();
  log.Commit({.appended = {pending}});
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
}

TEST_F(SweepTest, DeletesAFailedUploadWhenTheRootSaysSo) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  StartNode();
  RunRound();
  log.UploadOne();
  log.NoteDiscarded();
  log.AppendObjects(5);
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
}

TEST_F(SweepTest, DeletesTheUploadsOfADeposedLeaderHoweverLateTheyLand) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(3);
  StartNode();
  RunRound();
  log.UploadOne();
  auto late = bucket_.objects().extract(KeyOf(log.keys(), log.UploadOne()));
  log.ChangeLeader();
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
  bucket_.objects().insert(std::move(late));
  world_.RunFor(kWindow * 25);
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
}

TEST_F(SweepTest, DeletesADeletedTopicAfterARestartButNoForeignKey) {
  TestRemoteLog& deleted = AddTopic("deleted");
  TestRemoteLog& kept = AddTopic("kept");
  deleted.AppendObjects(8);
  kept.AppendObjects(8);
  const std::vector<std::string> foreign = {deleted.KeyOfObject(0) + ".bak",
                                            deleted.keys().Folder() + "notes",
                                            kept.KeyOfObject(0) + ".bak",
                                            kept.keys().ManifestFolder() + "0-0",
                                            "owners/README",
                                            BackupsFolder(image_.bucket.origin) + "mine"};
  for (const std::string& key : foreign) bucket_.objects()[key] = {};
  StartNode();
  RunRound();
  image_.topics.Erase(deleted.keys().partition.topic);
  image_.partitions.Erase(deleted.keys().partition);
  image_.remote_logs.Erase(deleted.keys().partition);
  StartNode();
  RunTwoRounds();
  EXPECT_THAT(deleted.StoredKeys(), SizeIs(2));
  EXPECT_THAT(kept.StoredKeys(), SizeIs(kept.ReferencedKeys().size() + 2));
  for (const std::string& key : foreign) EXPECT_TRUE(bucket_.objects().contains(key)) << key;
}

TEST_F(SweepTest, KeepsATopicThatTheNodeDoesNotKnowYet) {
  stale_ = image_;
  TestRemoteLog& log = AddTopic("new");
  log.AppendObjects(3);
  const std::set<std::string> stored = log.StoredKeys();
  has_controller_ = false;
  StartNode();
  RunRound();
  EXPECT_EQ(log.StoredKeys(), stored);
  EXPECT_TRUE(status().sweep_error);
  has_controller_ = true;
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
  EXPECT_FALSE(status().sweep_error);
}

TEST_F(SweepTest, DeletesNothingOfAPartitionWhoseManifestIsDamaged) {
  TestRemoteLog& damaged = AddTopic("damaged");
  TestRemoteLog& intact = AddTopic("intact");
  damaged.AppendObjects(10);
  intact.AppendObjects(30);
  StartNode();
  RunRound();
  damaged.AppendObjects(20);
  damaged.Expire(Offset(4));
  const std::string page = KeyOf(damaged.keys(), damaged.Entries(true).back());
  bucket_.Corrupt(page, 10);
  const std::set<std::string> stored = damaged.StoredKeys();
  // After a restart, the sweep reads every page.
  StartNode();
  RunTwoRounds();
  EXPECT_EQ(damaged.StoredKeys(), stored);
  EXPECT_EQ(intact.StoredKeys(), intact.ReferencedKeys());
  ASSERT_TRUE(status().sweep_error);
  EXPECT_THAT(status().sweep_error->message, HasSubstr("topic damaged"));
  EXPECT_THAT(status_.damaged, testing::ElementsAre(testing::Key(page)));
}

TEST_F(SweepTest, AnOrdinaryRoundDoesNotDependOnWhatIsStored) {
  // The pages of the fixture's manifests are tiny, so only data objects are compared.
  TestRemoteLog& busy = AddTopic("busy");
  TestRemoteLog& idle = AddTopic("idle");
  busy.AppendObjects(200);
  idle.AppendObjects(200);
  StartNode();
  RunTwoRounds();
  std::vector<std::string> requested;
  bucket_.Intercept([&](const sim::BucketRequest& request) {
    if (request.operation != sim::BucketOperation::kDelete) requested.push_back(request.key);
    return std::nullopt;
  });
  busy.AppendObjects(2);
  busy.Expire(Offset(2));
  RunTwoRounds();
  bucket_.Intercept(nullptr);
  EXPECT_THAT(requested, testing::Each(testing::Not(HasSubstr(idle.keys().Folder()))));
  EXPECT_THAT(requested, testing::Contains(HasSubstr("/data/")).Times(2));
  EXPECT_EQ(busy.StoredKeys(), busy.ReferencedKeys());
}

TEST_F(SweepTest, ConvergesUnderFaultsAndNeverDeletesAReferencedObject) {
  TestRemoteLog& log = AddTopic("a");
  StartNode();
  bucket_.faults().throttled = bucket_.faults().cut_short = bucket_.faults().lands_late = 0.02;
  bucket_.faults().unlisted = 0.05;
  for (int step = 0; step < 60; ++step) {
    log.AppendObjects(3);
    if (step % 3 == 0) log.Expire(std::min(log.remote().start + 5, log.remote().end));
    world_.RunFor(kWindow / 5);
    ASSERT_THAT(log.StoredKeys(), testing::IsSupersetOf(log.ReferencedKeys()));
  }
  bucket_.Heal();
  world_.RunFor(kWindow * 25);
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
  EXPECT_THAT(status_.damaged, IsEmpty());
}

TEST_F(SweepTest, DeletesNothingWhileTheBucketHasANewerBackup) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  const std::set<std::string> stored = log.StoredKeys();
  const std::string newer = BackupKey(image_.bucket.origin, {0, image_.index + 50, WallTime{1}, 1});
  bucket_.objects()[newer] = {};
  StartNode();
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), stored);
  ASSERT_TRUE(status().sweep_error);
  EXPECT_THAT(status().sweep_error->message, HasSubstr(newer));
  bucket_.objects().erase(newer);
  RunTwoRounds();
  EXPECT_EQ(log.StoredKeys(), log.ReferencedKeys());
}

TEST_F(SweepTest, SparesAnUnregisteredBackupUntilItExpires) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  AddUnregisteredBackup();
  const std::set<std::string> backed_up = log.ReferencedKeys();
  log.Expire(log.remote().end);
  StartNode();
  RunRound();
  EXPECT_EQ(log.StoredKeys(), backed_up);
  RunRound();
  EXPECT_THAT(log.StoredKeys(), IsEmpty());
  EXPECT_THAT(bucket_.KeysContaining("/backups/"), SizeIs(2));
}

TEST_F(SweepTest, WaitsForTheOperatorIfAQuorumRecoveryFollowsAnUnregisteredBackup) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  AddUnregisteredBackup();
  const std::set<std::string> stored = log.StoredKeys();
  image_.index = era::FirstIndex(era::Era(1));
  log.Expire(log.remote().end);
  StartNode();
  world_.RunFor(kWindow * 23);
  EXPECT_EQ(log.StoredKeys(), stored);
  EXPECT_THAT(status().sweep_error.value().message, HasSubstr("quorum recovery"));
  world_.RunFor(kWindow * 3);
  EXPECT_THAT(log.StoredKeys(), IsEmpty());
  EXPECT_THAT(bucket_.KeysContaining("/backups/"), SizeIs(testing::Le(3u)));
}

TEST_F(SweepTest, DeletesNothingAfterARestoreHasBegun) {
  AddTopic("a").AppendObjects(5);
  StartNode();
  RunRound();
  RunUntilBackup();
  // Just before the sweep, and so before the next periodic check of the claim.
  world_.RunFor(kWindow / 6 - std::chrono::milliseconds(1));
  bucket_.objects()[OwnerKey(OwnerMarker{1, image_.bucket.origin, ClusterNumber(2)})] = {};
  const auto objects = bucket_.objects();
  world_.RunFor(kWindow * 2);
  EXPECT_EQ(bucket_.objects(), objects);
  EXPECT_FALSE(status_.maintenance);
  EXPECT_FALSE(maintenance_->StartScrub(std::nullopt));
}

TEST_F(SweepTest, RestartsNeitherDelayNorRepeatBackups) {
  for (int restart = 0; restart < 20; ++restart) {
    StartNode();
    world_.RunFor(kWindow / 5);
  }
  EXPECT_THAT(backup_count_, testing::AnyOf(8, 9));
}

TEST_F(SweepTest, RunsOnlyOnTheLowestActiveNode) {
  StartNode();
  RunUntilBackup();
  SetNode(NodeId(0), metadata::NodeState::kActive);
  for (int round = 0; round < 4; ++round) {
    world_.RunFor(kWindow / 2);
    const BackupName of_node_0{0, image_.index, host_.clock.WallNow(), 0};
    bucket_.objects()[BackupKey(image_.bucket.origin, of_node_0)] = {};
  }
  EXPECT_EQ(backup_count_, 1);
  EXPECT_FALSE(status_.maintenance);
  SetNode(NodeId(0), metadata::NodeState::kFenced);
  RunUntilBackup();
  EXPECT_TRUE(status_.maintenance);
}

TEST_F(SweepTest, AnotherNodeWritesOverdueBackupsAndDeletesNothing) {
  StartNode();
  RunUntilBackup();
  SetNode(NodeId(0), metadata::NodeState::kActive);
  for (int count = 2; count < 6; ++count) {
    const Instant last = world_.now();
    world_.RunUntil([&] { return backup_count_ == count || world_.now() > last + kWindow; });
    EXPECT_EQ(backup_count_, count);
    EXPECT_GT(world_.now() - last, kWindow / 2);
    EXPECT_LT(world_.now() - last, kWindow * 3 / 4);
  }
  EXPECT_EQ(bucket_.requests(sim::BucketOperation::kDelete), 0u);
}

TEST(MaintenanceSchedule, DoesNotWaitForABackupFromTheFuture) {
  const MaintenanceSchedule schedule(std::chrono::hours(1));
  const WallTime now{10'000'000};
  EXPECT_EQ(schedule.UntilBackup(WallTime{now.ms - 600'000}, now), std::chrono::minutes(20));
  EXPECT_EQ(schedule.UntilBackup(WallTime{now.ms - 1'800'000}, now), Duration());
  EXPECT_EQ(schedule.UntilBackup(WallTime{now.ms + 1}, now), Duration());
}

}  // namespace
}  // namespace weir::tier
