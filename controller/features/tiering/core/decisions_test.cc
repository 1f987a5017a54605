// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "common/metadata/leader_racks.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/route_records.h"
#include "common/metadata/snapshot.h"
#include "common/metadata/topic_config.h"
#include "controller/features/backup/core/decisions.h"
#include "controller/features/features.h"
#include "controller/features/tiering/core/metadata_fixture.h"
#include "tests/planted/bug_from_environment.h"

namespace weir::decide {
namespace {

using enum ErrorCode;
using metadata::BucketClaim;
using metadata::RemoteLog;

class Tiering : public testing::Test, protected TieredMetadata {
 protected:
  void TearDown() override {
    EXPECT_EQ(metadata::Violations(image()), std::vector<std::string>());
    EXPECT_EQ(metadata::ReadSnapshot(metadata::WriteSnapshot(image())).value(), image());
  }

  ErrorCode Upload(const PartitionId& id, int64_t start, int64_t end) {
    return Commit(id, Successor(id, start, end));
  }
  ErrorCode Deactivate(const PartitionId& id) {
    return Commit(id, {.generation = Successor(id, 0, 0).generation});
  }
  ErrorCode CodeOf(const Command& command) {
    const auto answer = Submit(command);
    return answer ? kNone : answer.error().code;
  }
};

TEST_F(Tiering, JudgesEachCommitOfAnEntryAlone) {
  const PartitionId id = Create("t");
  const NodeId leader = image().partitions.Find(id)->leader;
  const RemoteLog first = Successor(id, 0, 10);
  const LogIndex before = image().index;
  EXPECT_EQ(Commit({leader,
                    {{{id.topic, PartitionIndex(1)}, LeaderEpoch(0), first},
                     {id, LeaderEpoch(1), first},
                     {id, LeaderEpoch(0), first},
                     {id, LeaderEpoch(0), Successor(id, 0, 20)}}}),
            (std::vector{kUnknownTopicId, kFencedLeaderEpoch, kNone, kInvalidUpdateVersion}));
  EXPECT_EQ(image().index, before + 1);
  EXPECT_EQ(*image().remote_logs.Find(id), first);
}

TEST_F(Tiering, RecognizesARepeatedCommitAndRefusesADeposedLeader) {
  PlantBugFromEnvironment();
  const PartitionId id = Create("t");
  const NodeId leader = image().partitions.Find(id)->leader;
  const CommitRemoteLogs first{leader, {{id, LeaderEpoch(0), Successor(id, 0, 10)}}};
  ASSERT_EQ(Commit(first), std::vector{kNone});
  ASSERT_TRUE(Submit(FenceNode{leader, image().nodes.Find(leader)->epoch}));
  const LogIndex before = image().index;
  EXPECT_EQ(Commit(first), std::vector{kNone});
  EXPECT_EQ(Commit({leader, {{id, LeaderEpoch(0), Successor(id, 0, 20)}}}),
            std::vector{kFencedLeaderEpoch});
  EXPECT_EQ(image().index, before);
}

TEST_F(Tiering, RefusesARemoteLogThatBreaksAnInvariant) {
  const PartitionId id = Create("t");
  ASSERT_EQ(Upload(id, 5, 10), kNone);
  EXPECT_EQ(Upload(id, 4, 10), kInvalidRequest);
  EXPECT_EQ(Upload(id, 5, 9), kInvalidRequest);
  EXPECT_EQ(Upload(id, 11, 10), kInvalidRequest);
  RemoteLog log = Successor(id, 5, 10);
  log.last_epoch = LeaderEpoch(1);
  EXPECT_EQ(Commit(id, log), kInvalidRequest);
  log = Successor(id, 5, 10);
  log.root.resize(kRootBytesMax + 1);
  EXPECT_EQ(Commit(id, log), kInvalidRequest);
  EXPECT_EQ(Deactivate(id), kPolicyViolation);
}

TEST_F(Tiering, FitsTheLargestRequestIntoOneEntry) {
  const PartitionId id = Create("t");
  CommitRemoteLogs command{.node = image().partitions.Find(id)->leader};
  RemoteLog log = Successor(id, 0, 1);
  log.root.resize(kRootBytesMax);
  for (; command.commits.size() < kRemoteLogCommitsMax; ++log.generation) {
    command.commits.push_back({id, LeaderEpoch(0), log});
  }
  EXPECT_EQ(Commit(command), std::vector(kRemoteLogCommitsMax, kNone));
  command.commits.push_back({id, LeaderEpoch(0), log});
  EXPECT_EQ(CodeOf(command), kInvalidRequest);
}

TEST_F(Tiering, TakesNoUploadAfterItIsTurnedOff) {
  const PartitionId id = Create("t");
  ASSERT_EQ(Upload(id, 0, 0), kNone);
  ASSERT_TRUE(Configure("t", {{"remote.storage.enable", "false"}}));
  EXPECT_EQ(Upload(id, 0, 10), kPolicyViolation) << "an upload that was under way";
  EXPECT_EQ(Deactivate(id), kNone);
  EXPECT_EQ(Upload(id, 0, 0), kPolicyViolation);

  ASSERT_TRUE(Configure("t", {{"remote.storage.enable", "true"}}));
  ASSERT_EQ(Upload(id, 0, 10), kNone);
  ASSERT_TRUE(Configure("t", {{"remote.storage.enable", "false"}}));
  EXPECT_EQ(Upload(id, 5, 10), kNone) << "retention goes on until the leader has noticed";
  EXPECT_EQ(Deactivate(id), kNone);
}

TEST_F(Tiering, AsTheClustersDefaultLeavesOutInternalTopics) {
  ASSERT_TRUE(Configure("", {{"remote.storage.enable", "true"}}));
  const PartitionId id = Create("t", 1, {});
  const PartitionId internal = Create("__consumer_offsets", 1, {{"cleanup.policy", "compact"}});
  EXPECT_EQ(Upload(internal, 0, 0), kPolicyViolation);
  EXPECT_EQ(Upload(id, 0, 10), kNone);
}

class TieringByDefault : public Tiering {
 protected:
  void Upgrade() {
    Write(metadata::ToFeatureRecord(metadata::kMetadataFeature, metadata::kSafeDefaultsLevel));
  }
  bool IsTiered(const PartitionId& id) const { return metadata::IsTiered(image(), id.topic); }
};

TEST_F(TieringByDefault, HoldsForNewTopicsWhichKeepTheirLocalRetention) {
  const PartitionId earlier = Create("earlier", 1, {});
  Upgrade();
  const PartitionId id = Create("new", 1, {{"retention.ms", "9"}});
  EXPECT_FALSE(IsTiered(earlier));
  EXPECT_FALSE(IsTiered(Create("__consumer_offsets", 1, {{"cleanup.policy", "compact"}})));
  EXPECT_TRUE(IsTiered(id));
  EXPECT_EQ(metadata::TopicConfigOf(image(), id.topic).tiering.local_retention_ms, 9);
  EXPECT_EQ(Upload(id, 0, 10), kNone);
}

TEST_F(TieringByDefault, NeedsABucketOnEveryNode) {
  Upgrade();
  metadata::Node node = *image().nodes.Find(NodeId(2));
  node.features.pop_back();
  Write(metadata::ToRecord(node));
  EXPECT_FALSE(IsTiered(Create("t", 1, {})));
}

TEST_F(TieringByDefault, YieldsToASettingAndSurvivesAReset) {
  Upgrade();
  const PartitionId id = Create("t", 1, {{"remote.storage.enable", "false"}});
  EXPECT_FALSE(IsTiered(id));
  ASSERT_TRUE(Submit(UpdateConfigs{.resource = "t", .resets_others = true}));
  EXPECT_TRUE(IsTiered(id));
  ASSERT_TRUE(Configure("", {{"remote.storage.enable", "false"}}));
  EXPECT_FALSE(IsTiered(id));
  EXPECT_FALSE(IsTiered(Create("later", 1, {})));
}

TEST_F(TieringByDefault, RefusesOnlyLocalLimitsThatTheTopicSetsItself) {
  Upgrade();
  ASSERT_TRUE(Configure("", {{"local.retention.ms", "100"}}));
  EXPECT_TRUE(IsTiered(Create("t", 1, {{"retention.ms", "9"}})));
  EXPECT_FALSE(Configure("t", {{"local.retention.ms", "10"}}));
}

TEST_F(Tiering, GivesLocalRetentionAnEffectOnlyWhileItIsOn) {
  const TopicId topic = Create("t", 1, {{"retention.ms", "9"}, {"local.retention.ms", "5"}}).topic;
  EXPECT_EQ(metadata::TopicConfigOf(image(), topic).tiering.local_retention_ms, 9);
  ASSERT_TRUE(Configure("t", {{"remote.storage.enable", "true"}, {"retention.bytes", "70"}}));
  EXPECT_EQ(metadata::TopicConfigOf(image(), topic).tiering,
            (metadata::TieringConfig{.is_enabled = true,
                                     .local_retention_ms = 5,
                                     .local_retention_bytes = 70,
                                     .loss_window_ms = 3'600'000}));
}

TEST_F(Tiering, KeepsTheFirstClaim) {
  const BucketClaim first{ClusterId(NextUuid())};
  EXPECT_EQ(CodeOf(ClaimBucket{}), kInvalidRequest);
  EXPECT_EQ(CodeOf(ClaimBucket{{first.origin, 1, false}}), kPolicyViolation);
  EXPECT_EQ(CodeOf(ClaimBucket{first}), kNone);
  EXPECT_EQ(CodeOf(ClaimBucket{first}), kNone);
  EXPECT_EQ(CodeOf(ClaimBucket{{ClusterId(NextUuid())}}), kPolicyViolation);
  EXPECT_EQ(CodeOf(ClaimBucket{{first.origin, 1, true}}), kPolicyViolation);
  EXPECT_EQ(image().bucket, first);
}

TEST_F(Tiering, TakesRestoredRecordsOnlyDuringTheRestore) {
  const BucketClaim claim{ClusterId(NextUuid()), 1, true};
  const RestoreMetadata ids{claim, {metadata::ToRecord(metadata::ProducerIds{})}};
  EXPECT_EQ(CodeOf(ids), kPolicyViolation);
  ASSERT_EQ(CodeOf(ClaimBucket{claim}), kNone);
  EXPECT_EQ(CodeOf(ids), kNone);
  EXPECT_EQ(CodeOf(CreateTopic{.name = "t", .partition_count = 1}), kPolicyViolation);
  ASSERT_EQ(CodeOf(ClaimBucket{{claim.origin, 1, false}}), kNone);
  EXPECT_EQ(CodeOf(ids), kPolicyViolation);
  EXPECT_EQ(CodeOf(ClaimBucket{claim}), kPolicyViolation) << "a delayed duplicate";
}

TEST_F(Tiering, RestoresARoutesPatternVersionButNotItsSkips) {
  const BucketClaim claim{ClusterId(NextUuid()), 1, true};
  ASSERT_EQ(CodeOf(ClaimBucket{claim}), kNone);
  const metadata::Route route{.name = "copies",
                              .source = "events",
                              .rules = {{"{}", "copies"}},
                              .pattern_version = 2,
                              .skips = {{.end = Offset(7)}}};
  const RestoreMetadata restore{
      claim, {metadata::ToRecord(route)}, RestorersOf(service::AllFeatures())};
  ASSERT_EQ(CodeOf(restore), kNone);
  EXPECT_EQ(image().routes.Find("copies")->pattern_version, 2);
  EXPECT_TRUE(image().routes.Find("copies")->skips.empty());
}

TEST_F(Tiering, RestoresPartitionsIntoTheirLeaderRacks) {
  const NodeId node(2);
  metadata::Image with_rack = image();
  metadata::Node racked = *image().nodes.Find(node);
  racked.rack = "b";
  with_rack.nodes.Set(node, racked);
  Replace(with_rack);
  const BucketClaim claim{ClusterId(NextUuid()), 1, true};
  ASSERT_EQ(CodeOf(ClaimBucket{claim}), kNone);
  const metadata::Topic topic{TopicId(NextUuid()), "t", {}};
  const metadata::ConfigKey key{metadata::ConfigScope::kTopic, topic.id.ToString(),
                                metadata::kLeaderRacksKey};
  const metadata::Partition partition{.replicas = {{NodeId(9), DirectoryId(NextUuid())}}};
  // The later partitions come without the setting.
  RestoreMetadata first{claim, {metadata::ToRecord(topic), metadata::ToRecord(key, &racked.rack)}};
  RestoreMetadata second{claim, {}};
  for (int32_t i = 0; i < 6; ++i) {
    (i < 3 ? first : second)
        .records.push_back(metadata::ToRecord({topic.id, PartitionIndex(i)}, partition));
  }
  ASSERT_EQ(CodeOf(first), kNone);
  ASSERT_EQ(CodeOf(second), kNone);
  for (int32_t i = 0; i < 6; ++i) {
    EXPECT_EQ(image().partitions.Find({topic.id, PartitionIndex(i)})->leader, node) << i;
  }
}

TEST_F(Tiering, RefusesRestoredRecordsThatDoNotFit) {
  const BucketClaim claim{ClusterId(NextUuid()), 1, true};
  ASSERT_EQ(CodeOf(ClaimBucket{claim}), kNone);
  const metadata::Topic topic{TopicId(NextUuid()), "t", {}};
  const metadata::Partition partition{.replicas = {{NodeId(9), DirectoryId(NextUuid())}}};
  const std::string value = "soon";
  for (const metadata::v1::Record& record :
       {metadata::v1::Record(), metadata::ToRecord(topic),
        metadata::ToRecord({topic.id, PartitionIndex(0)}, partition),
        metadata::ToRecord(metadata::ConfigKey{.key = "retention.ms"}, &value),
        metadata::ToFeatureRecord("metadata", 99)}) {
    EXPECT_EQ(CodeOf(RestoreMetadata{claim, {record}}), kInvalidRequest) << record.DebugString();
  }
}

// Delayed and duplicated commits, between failovers and changes of the settings.
TEST_F(Tiering, NeverDropsTheRecordsOfATieredTopicWithoutRetention) {
  std::mt19937_64 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  const auto draw = [&](size_t below) { return static_cast<int64_t>(random() % below); };
  const PartitionId id = Create("t");
  std::vector<CommitRemoteLogs> sent;
  int accepted = 0;
  for (int step = 0; step < 3000 && !HasFailure(); ++step) {
    const metadata::Partition partition = *image().partitions.Find(id);
    const RemoteLog* known = image().remote_logs.Find(id);
    const RemoteLog before = known != nullptr ? *known : RemoteLog();
    if (draw(20) == 0) {
      ASSERT_TRUE(Submit(FailReplica{partition.leader, image().nodes.Find(partition.leader)->epoch,
                                     id, partition.leader_epoch}));
      continue;
    }
    if (draw(10) == 0) {
      ASSERT_TRUE(Configure("t", {{"remote.storage.enable", draw(2) == 0 ? "true" : "false"}}));
      continue;
    }
    RemoteLog next = Successor(id, before.start.value() + draw(2), before.end.value() + draw(4));
    if (draw(4) == 0) next = {.generation = next.generation};
    sent.push_back({partition.leader, {{id, partition.leader_epoch, next}}});
    const CommitRemoteLogs& arrived =
        sent[sent.size() - 1 - draw(std::min<size_t>(sent.size(), 3))];
    Commit(arrived);
    known = image().remote_logs.Find(id);
    if (known == nullptr || *known == before) continue;
    ++accepted;
    EXPECT_EQ(known->generation, before.generation + 1);
    EXPECT_EQ(arrived.commits[0].leader_epoch, partition.leader_epoch);
    EXPECT_TRUE(known->is_active ? !before.is_active || known->end >= before.end
                                 : !metadata::IsTiered(image(), id.topic));
  }
  EXPECT_GT(accepted, 200);
}

TEST_F(Tiering, RemovesRemoteLogsWithTheirTopic) {
  ASSERT_EQ(Upload(Create("t"), 0, 10), kNone);
  ASSERT_TRUE(Submit(DeleteTopic{.name = "t"}));
  EXPECT_TRUE(image().remote_logs.empty());
}

}  // namespace
}  // namespace weir::decide
