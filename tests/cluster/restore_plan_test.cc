// SPDX-License-Identifier: Apache-2.0
// What a restore does with a backup, against a controller's decisions and without a simulation.
#include "storage/features/backup/restore/restore_plan.h"
#include "common/metadata/share_config.h"
#include "common/mirroring/settings.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "common/metadata/mirror_records.h"
#include "common/metadata/route_records.h"
#include "common/metadata/security_records.h"
#include "controller/features/backup/core/decisions.h"
#include "controller/features/features.h"
#include "controller/features/tiering/core/metadata_fixture.h"
#include "storage/features/backup/collect/offset_pages.h"
#include "storage/features/backup/restore/restore_preview.h"
#include "storage/features/backup/restore/restored_mirrors.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {
namespace {

security::User UserWithSalt(const std::string& salt, LogIndex created_at) {
  const security::ScramKeys keys{std::string(32, 'a'), std::string(32, 'b')};
  return {{{security::ScramMechanism::kSha256, {4096, salt, keys}}}, created_at};
}

class RestorePlan : public testing::Test {
 protected:
  Backup TakeBackup() const { return {.taken_at = {5000}, .image = old_.image()}; }

  template <class Check>
  void Restore(const Backup& backup, Check after_each_batch) {
    const metadata::BucketClaim claim{old_.image().cluster_id, 1, true};
    ASSERT_TRUE(new_.Submit(decide::ClaimBucket{claim}));
    for (const MetadataBatch& batch : MetadataBatches(backup, new_.image())) {
      const auto restored =
          new_.Submit(decide::RestoreMetadata{claim, batch, RestorersOf(service::AllFeatures())});
      ASSERT_TRUE(restored) << restored.error();
      after_each_batch(new_.image());
    }
    EXPECT_EQ(metadata::Violations(new_.image()), std::vector<std::string>());
  }
  void Restore(const Backup& backup) {
    Restore(backup, [](const metadata::Image&) {});
  }

  decide::TieredMetadata old_{3, 1};
  decide::TieredMetadata new_{2, 2};
};

TEST_F(RestorePlan, SplitsALargeClusterAndRestoresItsAclsFirst) {
  constexpr int32_t kPartitions = 3000;
  constexpr size_t kAcls = 1500;
  const TopicId topic = old_.Create("large", kPartitions).topic;
  for (PartitionId id{topic, PartitionIndex(0)}; id.index.value() < kPartitions; ++id.index) {
    metadata::RemoteLog log = old_.Successor(id, 1, 7);
    log.root.resize(decide::kRootBytesMax);
    ASSERT_EQ(old_.Commit(id, log), ErrorCode::kNone);
  }
  for (size_t i = 0; i < kAcls; ++i) {
    old_.Write(metadata::ToRecord(
        security::Acl{.resource_name = "large", .principal = "User:" + std::to_string(i)}));
  }
  EXPECT_TRUE(PreviewRestore(TakeBackup(), new_.image(), /*enforces_acls=*/false)
                  .warnings(0)
                  .contains("does not enforce"));
  Restore(TakeBackup(), [&](const metadata::Image& image) {
    EXPECT_TRUE(image.topics.empty() || image.security.acls.size() == kAcls);
    EXPECT_EQ(image.remote_logs.size(), image.partitions.size());
  });
  EXPECT_EQ(new_.image().remote_logs, old_.image().remote_logs);
  std::map<NodeId, int> leaders;
  for (const auto& [id, partition] : new_.image().partitions) {
    ASSERT_EQ(partition.replicas.size(), 2);
    ASSERT_GE(partition.leader_epoch.value(), metadata::kRestoreEpochGap);
    ++leaders[partition.leader];
  }
  EXPECT_NEAR(leaders[NodeId(1)], leaders[NodeId(2)], 2);
}

TEST_F(RestorePlan, RestoresTheSettingsThatOnlyTheClusterSets) {
  using metadata::ConfigScope;
  const std::string topic = old_.Create("orders").topic.ToString();
  const std::string value = "main";
  for (const metadata::ConfigKey& key :
       {metadata::ConfigKey{ConfigScope::kTopic, topic, std::string(mirror::kFormerMirrorKey)},
        metadata::ConfigKey{ConfigScope::kGroup, "workers", metadata::kDeadLetterOwnerKey}}) {
    old_.Write(metadata::ToRecord(key, &value));
    const Result<Backup> backup = DecodeBackup(EncodeBackup(TakeBackup()));
    ASSERT_TRUE(backup) << backup.error();
    Restore(*backup);
    EXPECT_TRUE(new_.image().configs.Contains(key)) << key.key;
  }
}

TEST_F(RestorePlan, ChangesNothingWhenItIsRepeated) {
  const PartitionId id = old_.Create("orders");
  ASSERT_EQ(old_.Commit(id, old_.Successor(id, 0, 7)), ErrorCode::kNone);
  Restore(TakeBackup());
  ASSERT_EQ(new_.Commit(id, new_.Successor(id, 3, 7)), ErrorCode::kNone);
  metadata::Image before = new_.image();
  Restore(TakeBackup());
  before.index = new_.image().index;
  EXPECT_EQ(new_.image(), before);
}

TEST_F(RestorePlan, KeepsTheNewClustersUsersAndLetsThemOwnTheirRoutes) {
  const PartitionId source = old_.Create("events", 2);
  ASSERT_EQ(old_.Commit(source, old_.Successor(source, 0, 7)), ErrorCode::kNone);
  for (decide::TieredMetadata* each : {&old_, &new_}) {
    const bool is_old = each == &old_;
    each->Write(metadata::ToDecoySeedRecord(is_old ? "old" : "new"));
    each->Write(metadata::ToRecord("ops", UserWithSalt("salt", LogIndex(is_old ? 40 : 4))));
    each->Write(metadata::ToRecord("admins", security::Role{{is_old ? "User:a" : "User:ops"}}));
  }
  old_.Write(metadata::ToRecord(
      metadata::Route{.name = "copies",
                      .created_in = LogIndex(5000),
                      .source = "events",
                      .source_id = source.topic,
                      .start_offsets = {Offset(2), Offset(2)},
                      .rules = {{"{}", "copies"}},
                      .owner = {.principal = "User:ops", .user_created_at = LogIndex(40)}}));
  Backup backup = TakeBackup();
  backup.route_positions[{"copies", PartitionIndex(0)}] = {Offset(5)};
  EXPECT_THAT(
      PreviewRestore(backup, new_.image(), true).warnings(),
      testing::ElementsAre(testing::StartsWith("User ops"), testing::StartsWith("Route copies")));
  Restore(backup);
  EXPECT_EQ(new_.image().security.users.Find("ops")->created_at, LogIndex(4));
  EXPECT_EQ(new_.image().security.roles.Find("admins")->members,
            (std::vector<std::string>{"User:a", "User:ops"}));
  const metadata::Route& route = *new_.image().routes.Find("copies");
  EXPECT_EQ(route.owner.user_created_at, LogIndex(4));
  EXPECT_EQ(route.created_in, new_.image().index);
  EXPECT_EQ(route.start_offsets, (std::vector{Offset(5), Offset(0)}));
}

class RestoredMirror : public RestorePlan {
 protected:
  RestoredMirror() {
    old_.Write(metadata::ToRecord(
        metadata::Mirror{.name = "old", .secrets = "hunter2", .source_cluster_id = "source"}));
  }

  // Its records up to offset 7 are in the bucket.
  PartitionId Copy(const std::string& name, metadata::MirrorPhase phase, bool is_tiered = true) {
    const PartitionId id = is_tiered ? old_.Create(name) : old_.Create(name, 1, {});
    if (is_tiered) EXPECT_EQ(old_.Commit(id, old_.Successor(id, 0, 7)), ErrorCode::kNone);
    const metadata::MirroredTopic topic{
        .mirror = "old", .phase = phase, .mirrored_since = {1000}, .caught_up_at = {4000}};
    old_.Write(metadata::ToRecord(id.topic, topic));
    return id;
  }
};

TEST_F(RestoredMirror, HasNoSecretInTheBucket) {
  const std::string stored = EncodeBackup(TakeBackup());
  EXPECT_FALSE(stored.contains("hunter2"));
  EXPECT_EQ(DecodeBackup(stored).value().image.mirrors.Find("old")->secrets, "");
}

TEST_F(RestoredMirror, IsPausedAndItsTopicsAreNeverWritable) {
  const PartitionId tiered = Copy("tiered", metadata::MirrorPhase::kCopying);
  const PartitionId local = Copy("local", metadata::MirrorPhase::kCopying, /*is_tiered=*/false);
  const PartitionId promoted = Copy("promoted", metadata::MirrorPhase::kPromoted);
  for (const PartitionId& id : {tiered, local}) {
    old_.Write(metadata::ToRecord(id, metadata::MirroredPartition{Offset(9), true}));
  }
  EXPECT_TRUE(PreviewRestore(TakeBackup(), new_.image(), true)
                  .warnings(0)
                  .starts_with("Mirror old comes back paused and without its secrets"));
  Restore(TakeBackup(), [&](const metadata::Image& image) {
    EXPECT_EQ(image.topics.Contains(tiered.topic), image.IsMirrored(tiered.topic));
  });
  const metadata::Image image = new_.image();
  EXPECT_TRUE(image.mirrors.Find("old")->is_paused);
  EXPECT_EQ(image.mirrors.Find("old")->secrets, "");
  EXPECT_TRUE(image.IsMirrored(local.topic));
  EXPECT_FALSE(image.IsMirrored(promoted.topic));
  EXPECT_TRUE(*image.mirrored_partitions.Find(tiered) ==
              metadata::MirroredPartition{.is_diverged = true});
  EXPECT_EQ(image.mirrored_partitions.Find(local), nullptr);
  EXPECT_EQ(image.mirrored_topics.Find(tiered.topic)->caught_up_at, WallTime{1000});
  Restore(TakeBackup());
  EXPECT_EQ(new_.image().mirrors, image.mirrors);
}

TEST_F(RestoredMirror, CopiesOpenTransactionsAgainInsteadOfAbortingThem) {
  const PartitionId copied = Copy("copied", metadata::MirrorPhase::kCopying);
  const PartitionId promoted = Copy("promoted", metadata::MirrorPhase::kPromoted);
  Backup backup = TakeBackup();
  for (const PartitionId& id : {copied, promoted}) {
    backup.cuts[id] = {.tail = {{.base = Offset(7), .end = Offset(12)}},
                       .open_transaction_count = 1};
  }
  DropMirroredTails(backup);
  EXPECT_EQ(RestoredEnd(backup, copied), Offset(7));
  EXPECT_TRUE(backup.cuts[copied] == (LogCut{.missing_count = 5, .misses_transactions = true}));
  EXPECT_EQ(RestoredEnd(backup, promoted), Offset(13));
}

TEST_F(RestoredMirror, NeedsItsName) {
  Backup backup = TakeBackup();
  EXPECT_TRUE(FitIntoCluster(backup, new_.image(), ""));
  new_.Write(metadata::ToRecord(metadata::Mirror{.name = "old", .source_cluster_id = "other"}));
  EXPECT_FALSE(FitIntoCluster(backup, new_.image(), ""));
}

TEST_F(RestorePlan, KeepsTheNewAuditTopicUnlessTheOldOneIsInTheBucket) {
  old_.Create("audit", 1, {});
  const TopicId kept = new_.Create("audit", 1, {}).topic;
  Backup backup = TakeBackup();
  EXPECT_FALSE(FitIntoCluster(backup, new_.image(), "another"));
  ASSERT_TRUE(FitIntoCluster(backup, new_.image(), "audit"));
  Restore(backup);
  EXPECT_EQ(new_.image().TopicNamed("audit")->id, kept);

  ASSERT_TRUE(old_.Configure("audit", {{"remote.storage.enable", "true"}}));
  backup = TakeBackup();
  EXPECT_FALSE(FitIntoCluster(backup, new_.image(), "audit"));
}

TEST_F(RestorePlan, SaysUpToWhichTimeEachPartitionIsComplete) {
  const PartitionId idle = old_.Create("orders", 3);
  const PartitionId busy{idle.topic, PartitionIndex(1)};
  for (const PartitionId& id : {idle, busy}) {
    metadata::RemoteLog log = old_.Successor(id, 0, 7);
    log.root = EncodeRoot({.complete_until = {1000}});
    ASSERT_EQ(old_.Commit(id, log), ErrorCode::kNone);
  }
  Backup backup = TakeBackup();
  backup.fully_uploaded = {idle};
  const auto preview =
      PreviewRestore(DecodeBackup(EncodeBackup(backup)).value(), new_.image(), true);
  std::vector<int64_t> times;
  for (const auto& each : preview.topics(0).partitions()) times.push_back(each.complete_until_ms());
  EXPECT_EQ(times, (std::vector<int64_t>{5000, 1000, 0}));
}

TEST_F(RestorePlan, PagesOfOffsetsHaveEachOffsetOnce) {
  const TopicId topic = old_.Create("orders").topic;
  coordinator::group::State state;
  using Entry = std::tuple<bool, std::string, int32_t, int64_t>;
  std::vector<Entry> stored;
  for (const bool is_share_group : {false, true}) {
    for (const std::string name : {"", "a", "b"}) {
      coordinator::group::Offsets offsets;
      coordinator::share::GroupState shared{.epoch = 1};
      for (int32_t i = 0; i < 30; ++i) {
        const Offset offset(std::ssize(stored));
        stored.emplace_back(is_share_group, name, i, offset.value());
        offsets.Set({"orders", i}, {.offset = offset});
        shared.partitions.Set({topic, PartitionIndex(i)},
                              {coordinator::share::Checkpoint{.progress = {{offset, offset}}}});
      }
      if (is_share_group) {
        state.shares.Set(name, shared);
      } else {
        state.offsets.Set(name, offsets);
      }
    }
  }
  for (const size_t bytes : {1, 100, 960, 100'000}) {
    std::vector<Entry> found;
    node::v1::ExportOffsetsResponse page;
    do {
      page = PageOfOffsets(state, old_.image(), page.next(), bytes);
      for (const auto& group : page.groups()) {
        for (const auto& each : group.offsets()) {
          found.emplace_back(group.is_share_group(), group.group_id(), each.partition(),
                             each.offset());
        }
      }
    } while (page.has_next());
    EXPECT_EQ(found, stored) << bytes;
  }
}

TEST_F(RestorePlan, PagesOfOffsetsHaveEachPageOfAQueueOnce) {
  const TopicId topic = old_.Create("orders").topic;
  coordinator::share::PartitionState stored{
      coordinator::share::Checkpoint{.progress = {{Offset(0), Offset(100'000)}}}};
  std::vector<int64_t> wanted;
  for (int64_t index = 0; index < 90; ++index) stored.pages.Set(index, "page");
  coordinator::share::GroupState shared{.epoch = 1};
  for (int32_t i = 0; i < 2; ++i) {
    shared.partitions.Set({topic, PartitionIndex(i)}, stored);
    for (const auto& [index, page] : stored.pages) wanted.push_back((100 * i) + index);
  }
  coordinator::group::State state;
  state.shares.Set("workers", shared);
  for (const size_t bytes : {1, 2000, 100'000}) {
    std::vector<int64_t> found;
    int offsets = 0;
    node::v1::ExportOffsetsResponse page;
    do {
      page = PageOfOffsets(state, old_.image(), page.next(), bytes, /*with_states=*/true);
      for (const auto& group : page.groups()) {
        offsets += group.offsets_size();
        for (const auto& part : group.states()) {
          for (const auto& each : part.pages()) {
            found.push_back((int64_t{100} * part.partition()) + each.index());
          }
        }
      }
    } while (page.has_next());
    EXPECT_EQ(found, wanted) << bytes;
    EXPECT_EQ(offsets, 2) << bytes;
  }
}

TEST_F(RestorePlan, PagesOfOffsetsSayWhichNeverExpire) {
  old_.Create("orders");
  coordinator::group::Offsets offsets;
  offsets.Set({"orders", 0}, {.offset = Offset(1), .expires_at = WallTime{INT64_MAX}});
  offsets.Set({"orders", 1}, {.offset = Offset(1)});
  coordinator::group::State state;
  state.offsets.Set("__redrive.workers", offsets);
  const auto page = PageOfOffsets(state, old_.image(), {}, 1000);
  ASSERT_EQ(page.groups_size(), 2);
  EXPECT_TRUE(page.groups(0).never_expires());
  EXPECT_FALSE(page.groups(1).never_expires());
}

}  // namespace
}  // namespace weir::tier
