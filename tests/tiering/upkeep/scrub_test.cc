// SPDX-License-Identifier: Apache-2.0
#include "tests/tiering/upkeep/maintenance_fixture.h"

namespace weir::tier {
namespace {

using testing::Key;

class ScrubTest : public MaintenanceTest {
 protected:
  void Scrub(std::optional<TopicId> topic = std::nullopt) {
    ASSERT_TRUE(maintenance_->StartScrub(topic));
    ASSERT_TRUE(world_.RunUntil([this] { return !status().scrub.is_running; }, kWindow * 5));
  }
  void Shorten(const std::string& key, size_t size) {
    bucket_.objects()[key] = bucket_.objects()[key].Slice(0, size);
  }
};

TEST_F(ScrubTest, FindsMissingShortAndCorruptObjects) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(20);
  StartNode();
  RunRound();
  bucket_.objects().erase(log.KeyOfObject(2));
  Shorten(log.KeyOfObject(3), 70);
  Shorten(log.KeyOfObject(9), 0);
  bucket_.Corrupt(log.KeyOfObject(19), 30);
  Scrub();
  ASSERT_THAT(status_.damaged,
              testing::ElementsAre(Key(log.KeyOfObject(2)), Key(log.KeyOfObject(3)),
                                   Key(log.KeyOfObject(9)), Key(log.KeyOfObject(19))));
  const DamagedObject& missing = status_.damaged.begin()->second;
  EXPECT_EQ(missing.partition, log.keys().partition);
  EXPECT_EQ(missing.start, Offset(2));
  EXPECT_EQ(missing.end, Offset(3));
  EXPECT_EQ(missing.error.kind, Error::Kind::kNotFound);
  EXPECT_THAT(missing.error.message, testing::HasSubstr("weir bucket discard"));
  EXPECT_EQ(status().scrub.checked_objects, 16);
  EXPECT_TRUE(status().scrub.completed_at);
}

TEST_F(ScrubTest, ReportsUnreadableObjectsAndGoesOn) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(9);
  StartNode();
  RunRound();
  const std::map<std::string, sim::BucketOutcome> failing = {
      {log.KeyOfObject(0), sim::BucketOutcome::kArchived},
      {log.KeyOfObject(2), sim::BucketOutcome::kDenied},
      {log.KeyOfObject(3), sim::BucketOutcome::kCutShort}};
  bucket_.Intercept([failing](const sim::BucketRequest& request) {
    return failing.contains(request.key) ? std::optional(failing.at(request.key)) : std::nullopt;
  });
  bucket_.Corrupt(log.KeyOfObject(8), 30);
  Scrub();
  ASSERT_THAT(status_.damaged,
              testing::ElementsAre(Key(log.KeyOfObject(0)), Key(log.KeyOfObject(2)),
                                   Key(log.KeyOfObject(3)), Key(log.KeyOfObject(8))));
  for (const auto& [key, outcome] : failing) {
    EXPECT_EQ(status_.damaged.at(key).error.kind, Error::Kind::kUnreadable) << key;
  }
  EXPECT_TRUE(status().scrub.completed_at);
  bucket_.Intercept(nullptr);
  Scrub();
  EXPECT_THAT(status_.damaged, testing::ElementsAre(Key(log.KeyOfObject(8))));
}

TEST_F(ScrubTest, GoesOnAfterAnObjectThatItCannotJudge) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  StartNode();
  RunRound();
  bucket_.Intercept([prefix = log.KeyOfObject(1)](const sim::BucketRequest& request) {
    return request.key.starts_with(prefix) ? std::optional(sim::BucketOutcome::kThrottled)
                                           : std::nullopt;
  });
  bucket_.Corrupt(log.KeyOfObject(4), 30);
  Scrub();
  EXPECT_THAT(status_.damaged, testing::ElementsAre(Key(log.KeyOfObject(4))));
  EXPECT_TRUE(status().scrub.error);
  EXPECT_FALSE(status().scrub.completed_at);
}

TEST_F(ScrubTest, ReplacesANewestBackupThatTheBucketHasLost) {
  AddTopic("a").AppendObjects(1);
  StartNode();
  const auto is_backup = [](const auto& object) { return object.first.contains("/backups/"); };
  const auto has_backup = [&] { return std::ranges::any_of(bucket_.objects(), is_backup); };
  ASSERT_TRUE(world_.RunUntil(has_backup, kWindow));
  world_.RunFor(kWindow / 20);
  std::erase_if(bucket_.objects(), is_backup);
  Scrub();
  EXPECT_TRUE(world_.RunUntil(has_backup, kWindow / 20));
}

TEST_F(ScrubTest, IsFollowedByOneBackup) {
  AddTopic("a").AppendObjects(20);
  StartNode();
  world_.RunFor(kWindow / 20);
  Scrub();
  world_.RunFor(kWindow / 20);
  const auto backed_up_at = status().backed_up_at;
  EXPECT_TRUE(backed_up_at >= status().scrub.completed_at.value());
  world_.RunFor(kWindow / 10);
  EXPECT_EQ(status().backed_up_at, backed_up_at);
}

TEST_F(ScrubTest, OfOneTopicDoesNotStarveTheBackgroundScrub) {
  TestRemoteLog& watched = AddTopic("a");
  TestRemoteLog& other = AddTopic("b");
  watched.AppendObjects(1);
  other.AppendObjects(1);
  SetScrubRate(0);
  StartNode();
  RunRound();
  bucket_.Corrupt(other.KeyOfObject(0), 30);
  SetScrubRate(1 << 30);
  for (int i = 0; i < 10; ++i) {
    Scrub(watched.keys().partition.topic);
    world_.RunFor(kWindow / 7);
  }
  EXPECT_THAT(status_.damaged, testing::ElementsAre(Key(other.KeyOfObject(0))));
}

TEST_F(ScrubTest, ABackupFollowsEachRepair) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(2);
  StartNode();
  const auto backup_after_marking = [&](const OffsetRanges& damaged) {
    metadata::RemoteLog remote = log.remote();
    Root root = DecodeRoot(remote.root).value();
    root.damaged = damaged;
    remote.root = EncodeRoot(root);
    image_.remote_logs.Set(log.keys().partition, remote);
    maintenance_->Reconsider();
    world_.RunFor(kWindow / 20);
    return status().backed_up_at.value().ms;
  };
  const int64_t first = backup_after_marking({});
  EXPECT_EQ(backup_after_marking({{Offset(0), Offset(1)}}), first);
  EXPECT_GT(backup_after_marking({}), first);
}

TEST_F(ScrubTest, DoesNotSucceedThroughALaterRepair) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(2);
  StartNode();
  RunRound();
  auto lost = bucket_.objects().extract(log.KeyOfObject(1));
  Scrub();
  EXPECT_FALSE(status().scrub.Failure(/*is_damage_listed=*/true));
  EXPECT_TRUE(status().scrub.Failure(/*is_damage_listed=*/false));
  bucket_.objects().insert(std::move(lost));
  Scrub();
  EXPECT_FALSE(status().scrub.Failure(/*is_damage_listed=*/false));
}

TEST_F(ScrubTest, GoesOnAfterADamagedPage) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(20);
  StartNode();
  RunRound();
  const std::string page = KeyOf(log.keys(), log.Entries(true).front());
  bucket_.objects().erase(page);
  bucket_.Corrupt(log.KeyOfObject(19), 30);
  Scrub();
  EXPECT_THAT(status_.damaged, testing::UnorderedElementsAre(Key(page), Key(log.KeyOfObject(19))));
}

TEST_F(ScrubTest, ReadsOnlyTheRequestedTopic) {
  TestRemoteLog& wanted = AddTopic("wanted");
  wanted.AppendObjects(3);
  AddTopic("other").AppendObjects(5);
  StartNode();
  Scrub(wanted.keys().partition.topic);
  EXPECT_EQ(status().scrub.checked_objects, 3);
}

TEST_F(ScrubTest, DoesNotReportObjectsThatWereDroppedMeanwhile) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(5);
  StartNode();
  RunRound();
  // As if another node had swept, before this one has seen the commit.
  stale_ = image_;
  bucket_.objects().erase(log.KeyOfObject(0));
  log.Expire(Offset(1));
  Scrub();
  EXPECT_THAT(status_.damaged, testing::IsEmpty());
  EXPECT_EQ(status().scrub.checked_objects, 4);
}

TEST_F(ScrubTest, AnOutageIsAnErrorAndNoDamage) {
  AddTopic("a").AppendObjects(5);
  StartNode();
  bucket_.faults().state = sim::BucketFaults::State::kForbidden;
  Scrub();
  EXPECT_THAT(status_.damaged, testing::IsEmpty());
  EXPECT_TRUE(status().scrub.error);
  EXPECT_FALSE(status().scrub.completed_at);
}

TEST_F(ScrubTest, AListingFindsAMissingObjectAndItsRepairClearsTheReport) {
  TestRemoteLog& log = AddTopic("a");
  log.AppendObjects(9);
  auto lost = bucket_.objects().extract(log.KeyOfObject(8));
  Shorten(log.KeyOfObject(0), 70);
  StartNode();
  RunRound();
  EXPECT_THAT(status_.damaged, testing::ElementsAre(Key(log.KeyOfObject(0)), Key(lost.key())));
  EXPECT_FALSE(status().scrub.started_at);
  bucket_.objects().insert(std::move(lost));
  log.Expire(Offset(1));
  RunRound();
  EXPECT_THAT(status_.damaged, testing::IsEmpty());
}

TEST_F(ScrubTest, KeepsToItsRateInTheBackground) {
  constexpr int64_t kRate = 20'000;
  TestRemoteLog& log = AddTopic("a");
  for (int i = 0; i < 8; ++i) log.Append({{"k", std::string(300'000, 'v')}});
  bucket_.Corrupt(log.KeyOfObject(7), 1000);
  SetScrubRate(kRate);
  StartNode();
  world_.RunFor(kWindow);
  EXPECT_GT(status().scrub.checked_bytes, 0);
  EXPECT_LE(status().scrub.checked_bytes, kRate * 60);
  world_.RunFor(kWindow * 5);
  EXPECT_THAT(status_.damaged, testing::ElementsAre(Key(log.KeyOfObject(7))));
}

}  // namespace
}  // namespace weir::tier
