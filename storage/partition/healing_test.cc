// SPDX-License-Identifier: Apache-2.0
// A bit flips on some replicas: it is never shown, never spread, and mended by those that are
// whole.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "common/edge/refusal_status.h"
#include "common/records/batch_builder.h"
#include "proto/node/replication.pb.h"
#include "storage/log/format/names.h"
#include "storage/partition/cluster_fixture.h"
#include "storage/partition/healer.h"
#include "tests/sim/file_tree.h"

namespace weir::partition {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kRecords = 30;
constexpr char kFirstFile[] = "partition/00000000000000000000.log";

PartitionCluster::Options SmallSegments() {
  PartitionCluster::Options options;
  options.log.roll.bytes = 1000;
  return options;
}

class Healing : public testing::Test {
 protected:
  Healing() : cluster(SmallSegments()) {
    EXPECT_TRUE(cluster.Settle());
    for (int i = 0; i < kRecords; ++i) {
      EXPECT_TRUE(cluster.Appended(1, "record " + std::to_string(i) + std::string(50, '.'), -1));
    }
    EXPECT_TRUE(cluster.Settle());
    whole = cluster.LogOf(1);
  }

  std::string FileOf(int id) { return cluster.process(id).disk().Contents(kFirstFile); }
  void Flip(int id, uint64_t at = 100) { cluster.process(id).disk().CorruptByte(kFirstFile, at); }
  // Looks through the first file, as scrubbing does.
  void Scrub(int id) {
    std::optional<Result<log::Scrubbed>> scrubbed;
    const_cast<log::Log*>(cluster.node(id).partition.log())
        ->Scrub(Offset(0), 1 << 20,
                [&](Result<log::Scrubbed> done) { scrubbed = std::move(done); });
    ASSERT_TRUE(cluster.world().RunUntil([&] { return scrubbed.has_value(); }));
    ASSERT_TRUE(*scrubbed);
    ASSERT_FALSE(DamagesOf(id).empty());
  }
  const std::vector<log::Damage>& DamagesOf(int id) {
    return cluster.node(id).partition.log()->damages();
  }
  bool IsMended(int id, Duration within = seconds(20)) {
    return cluster.world().RunUntil(
        [&] { return cluster.node(id).healer.ailing() == 0 && DamagesOf(id).empty(); }, within);
  }

  PartitionCluster cluster;
  std::string whole;
};

TEST_F(Healing, AFollowerIsMendedByItsLeader) {
  const std::string file = FileOf(2);
  Flip(2);
  EXPECT_NE(FileOf(2), file);
  Scrub(2);
  ASSERT_TRUE(IsMended(2));
  EXPECT_EQ(FileOf(2), file);
  // It was in sync all the time, for it never had less than it said.
  EXPECT_EQ(cluster.record().isr.size(), 3u);
  EXPECT_EQ(cluster.record().leader_epoch, LeaderEpoch(0));
  cluster.Lead(2);
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(cluster.LogOf(2), whole);
}

TEST_F(Healing, ALeaderIsMendedByAFollower) {
  Flip(1);
  auto refused = cluster.Fetched(1, 0);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kKafkaStorageError);
  EXPECT_NE(refused.error().message.find(kFirstFile), std::string::npos) << refused.error();
  ASSERT_TRUE(IsMended(1));
  EXPECT_EQ(cluster.leader(), 1);
  EXPECT_EQ(cluster.LogOf(1), whole);
  EXPECT_TRUE(cluster.Fetched(1, 0));
}

TEST_F(Healing, ALeaderIsMendedWhereTheDamageBeginsBelowTheLogStart) {
  cluster.node(1).partition.DeleteRecords(Offset(2), seconds(5),
                                          [](const auto& done) { EXPECT_TRUE(done); });
  cluster.world().RunFor(seconds(5));
  Flip(1, 16);
  EXPECT_TRUE(cluster.Fetched(1, 2)) << "the identifiers lead past the deleted batch";
  for (const uint64_t at : {200, 300}) Flip(1, at);
  ASSERT_FALSE(cluster.Fetched(1, 2));
  ASSERT_TRUE(IsMended(1));
  EXPECT_TRUE(cluster.Fetched(1, 2));
}

TEST_F(Healing, ALeaderWithACheckpointFromBeforeADeletionTakesItsFollowersStart) {
  constexpr char kCheckpoint[] = "partition/weir-checkpoint";
  const std::string older = cluster.process(1).disk().Contents(kCheckpoint);
  cluster.node(1).partition.DeleteRecords(Offset(20), seconds(5),
                                          [](const auto& done) { EXPECT_TRUE(done); });
  cluster.world().RunFor(seconds(5));
  cluster.Kill(1);
  sim::FileTree files = cluster.process(1).disk().Copy();
  files.Find(kCheckpoint)->content.Truncate(0);
  files.Find(kCheckpoint)->content.Write(0, older);
  cluster.process(1).disk().PutBack(files);
  cluster.Start(1);
  cluster.Lead(1);
  cluster.world().RunFor(seconds(5));
  EXPECT_TRUE(DamagesOf(1).empty());
  EXPECT_EQ(cluster.node(1).partition.log()->start(), Offset(20));
}

TEST_F(Healing, ALogIsReopenedAtOnceWhenABatchThatItSkippedIsDeleted) {
  for (const int id : {1, 2, 3}) Flip(id);
  Scrub(2);
  cluster.world().RunFor(seconds(1));
  cluster.Kill(2);
  cluster.Start(2);
  cluster.world().RunFor(seconds(60));
  ASSERT_FALSE(cluster.node(2).partition.failure());
  cluster.node(1).partition.DeleteRecords(Offset(2), seconds(5), [](const auto&) {});
  EXPECT_TRUE(cluster.world().RunUntil(
      [&] { return cluster.node(2).partition.failure().has_value(); }, seconds(1)));
}

TEST_F(Healing, WhoIsDamagedWhereOthersAreWholeMendsOthersWhereItIsWhole) {
  Flip(1, 100);
  Flip(2, 300);
  Flip(3, 500);
  for (int id : {1, 2, 3}) Scrub(id);
  for (int id : {1, 2, 3}) EXPECT_TRUE(IsMended(id, seconds(60)));
  for (int id : {1, 2, 3}) EXPECT_EQ(cluster.LogOf(id), whole);
}

TEST_F(Healing, TheLastReplicaRefusesWhatIsDamagedAndServesTheRest) {
  cluster.Kill(2);
  cluster.Kill(3);
  cluster.world().RunFor(seconds(1));
  Flip(1);
  ASSERT_FALSE(cluster.Fetched(1, 0));
  cluster.world().RunFor(seconds(5));
  auto refused = cluster.Fetched(1, 0);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kKafkaStorageError);
  EXPECT_NE(refused.error().message.find("offsets 0 to 0"), std::string::npos) << refused.error();
  auto rest = cluster.Fetched(1, 1);
  ASSERT_TRUE(rest);
  EXPECT_FALSE(rest->records.empty());
  EXPECT_TRUE(cluster.Appended(1, "more", 1));
  // When another comes back, it is whole again.
  cluster.Start(2);
  cluster.Start(3);
  ASSERT_TRUE(IsMended(1, seconds(60)));
  // It may have handed over before the repair.
  EXPECT_TRUE(cluster.Fetched(1, 0, {}, ReadFrom::kAnyInSync));
}

// A log with a transaction reopens with a corrupt batch, which may have been a marker.
class CorruptTransactions : public Healing {
 protected:
  CorruptTransactions() {
    records::BatchBuilder builder;
    builder.SetAttributes(records::kTransactionalBit);
    builder.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
    builder.Add({0}, "key", "value");
    cluster.SetHealing(false);
    cluster.node(1).host.strand.Post([&] {
      EXPECT_TRUE(cluster.node(1).partition.AppendNow(builder.Build(), log::Origin::kCoordinator));
    });
    cluster.world().RunFor(seconds(1));
    Flip(1, 300);
    auto& disk = cluster.process(1).disk();
    for (const std::string& path : disk.Files()) {
      if (path.ends_with(".snapshot")) disk.CorruptByte(path, 10);
    }
  }
  void RestartAsLeader() {
    cluster.Kill(1);
    cluster.Start(1);
    ASSERT_TRUE(cluster.Settle());
    cluster.Lead(1);
    cluster.world().RunFor(seconds(1));
  }
  Answer<FetchOutcome> FetchedCommitted() {
    std::optional<Answer<FetchOutcome>> answer;
    cluster.node(1).partition.Fetch(
        Offset(0), 1, {}, [&](Answer<FetchOutcome> told) { answer = std::move(told); }, nullptr,
        ReadFrom::kLeader, Isolation::kCommitted);
    cluster.world().RunUntil([&] { return answer.has_value(); });
    return answer.value();
  }
};

TEST_F(CorruptTransactions, NoLowerLastStableOffsetIsToldWhileAnotherReplicaHasTheBatch) {
  RestartAsLeader();
  EXPECT_TRUE(cluster.Fetched(1, 0));
  EXPECT_FALSE(FetchedCommitted());
  EXPECT_FALSE(cluster.node(1).partition.offsets().All());
  cluster.node(1).healer.Heal(cluster.node(1).partition.id());
  ASSERT_TRUE(IsMended(1));
  RestartAsLeader();
  EXPECT_EQ(FetchedCommitted().value().stable_end, Offset(kRecords));
}

TEST_F(CorruptTransactions, EarlierRecordsAreServedOnceNoReplicaHasTheBatch) {
  for (const int id : {2, 3}) Flip(id, 300);
  RestartAsLeader();
  cluster.node(1).healer.Heal(cluster.node(1).partition.id());
  cluster.world().RunFor(seconds(1));
  EXPECT_EQ(FetchedCommitted().value().stable_end, DamagesOf(1).front().from);
  EXPECT_TRUE(cluster.node(1).partition.offsets().All());
}

// Node 1 restarts as the only member of the ISR, and its last batch is corrupt.
class CorruptEnd : public Healing {
 protected:
  void AppendLastAndKillAll(bool is_replicated) {
    if (is_replicated) ASSERT_TRUE(cluster.Appended(1, "last", -1));
    cluster.process(2).Kill();
    cluster.process(3).Kill();
    if (!is_replicated) cluster.Append(1, "last", -1);
    cluster.world().RunFor(milliseconds(500));
    const auto closed = cluster.node(1).partition.log()->ClosedSegments();
    path_ = "partition/" + log::RecordsName(closed.back().end);
    for (const int id : {2, 3}) cluster.Fence(id);
    cluster.Kill(1);
  }
  void CorruptAndStart() {
    auto& disk = cluster.process(1).disk();
    disk.CorruptByte(path_, disk.Contents(path_).size() - 2);
    cluster.Start(1);
    cluster.world().RunFor(seconds(1));
  }
  void Restart(bool is_replicated) {
    AppendLastAndKillAll(is_replicated);
    // These logs have no journal, so it takes a recovery to record that the batch is durable.
    cluster.Start(1);
    cluster.world().RunFor(seconds(1));
    cluster.Kill(1);
    CorruptAndStart();
    ASSERT_EQ(DamagesOf(1).size(), 1U);
  }

 private:
  std::string path_;
};

TEST_F(CorruptEnd, StaysUntilAReplicaThatLacksItIsElected) {
  Restart(/*is_replicated=*/false);
  for (const int id : {2, 3}) cluster.Start(id);
  for (const bool flush : {true, false}) {
    cluster.SetFlush(flush);
    ASSERT_FALSE(IsMended(1, seconds(60))) << "the batch may have been acknowledged";
    const auto early = cluster.Appended(1, "early", 1);
    ASSERT_FALSE(early);
    EXPECT_EQ(early.error().code, ErrorCode::kNotLeaderOrFollower);
  }
  cluster.Lead(2);
  ASSERT_TRUE(IsMended(1, seconds(60)));
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(cluster.LogOf(1), whole);
  ASSERT_TRUE(cluster.Appended(2, "more", -1));
  for (const int id : {1, 3}) EXPECT_EQ(cluster.LogOf(id), cluster.LogOf(2));
}

TEST_F(CorruptEnd, IsRepairedIfAFollowerHasIt) {
  Restart(/*is_replicated=*/true);
  cluster.Start(2);
  ASSERT_TRUE(IsMended(1, seconds(60)));
  EXPECT_EQ(PartitionCluster::ValuesOf(Bytes::FromString(cluster.LogOf(1))).back(), "last");
}

TEST_F(CorruptEnd, ThatIsNotKnownToBeDurableComesBackFromAnEligibleReplica) {
  AppendLastAndKillAll(/*is_replicated=*/true);
  cluster.Change([](PartitionState& state) { state.assignment.eligible_leaders = {NodeId(2)}; });
  CorruptAndStart();
  ASSERT_EQ(cluster.LogOf(1), whole);
  EXPECT_FALSE(cluster.Appended(1, "early", 1));
  for (const int id : {2, 3}) cluster.Start(id);
  ASSERT_TRUE(cluster.Settle());
  for (const int id : {1, 2, 3}) {
    EXPECT_EQ(PartitionCluster::ValuesOf(Bytes::FromString(cluster.LogOf(id))).back(), "last");
  }
}

TEST_F(Healing, ABatchInsideACorruptRecordOfAFollowerIsNotBelieved) {
  std::string inner = PartitionCluster::BatchOf("inner").ToString();
  records::Stamp(inner.data(), Offset(kRecords + 3), cluster.record().leader_epoch);
  ASSERT_TRUE(cluster.Appended(1, inner, -1));
  ASSERT_TRUE(cluster.Settle());
  const auto closed = cluster.node(3).partition.log()->ClosedSegments();
  const std::string path = "partition/" + log::RecordsName(closed.back().end);
  cluster.Kill(3);
  cluster.Fence(3);
  auto& disk = cluster.process(3).disk();
  const size_t last = disk.Contents(path).size() - PartitionCluster::BatchOf(inner).size();
  for (const size_t at : {records::kStampedBytes, records::kChecksumAt}) {
    disk.CorruptByte(path, last + at);
  }
  records::BatchBuilder builder;
  for (int i = 0; i < 10; ++i) builder.Add({0}, std::nullopt, "later");
  cluster.node(1).host.strand.Post([&] {
    cluster.node(1).partition.Append(builder.Build(), 1, seconds(30), [](const auto&) {});
  });
  cluster.world().RunFor(seconds(1));
  cluster.Start(3);
  ASSERT_TRUE(cluster.Settle());
  EXPECT_TRUE(IsMended(3));
  EXPECT_EQ(cluster.LogOf(3), cluster.LogOf(1));
}

TEST_F(Healing, OnlyALeaderThatAllFollowKnowsThatNobodyElseHasAnOffset) {
  const Offset beyond(kRecords + 5);
  EXPECT_TRUE(cluster.node(1).partition.shared_log().IsOnlyHolderOf(beyond));
  EXPECT_FALSE(cluster.node(1).partition.shared_log().IsOnlyHolderOf(Offset(3)));
  EXPECT_FALSE(cluster.node(2).partition.shared_log().IsOnlyHolderOf(beyond));
}

// Records that nobody else has yet, or that are of another leader's log, are not what is lost.
TEST_F(Healing, OnlyALogThatIsKnownToBeTheSameIsAsked) {
  auto refusal_of = [&](int id, LeaderEpoch epoch, int64_t from, int64_t to) {
    std::optional<Answer<Bytes>> answer;
    cluster.node(id).partition.shared_log().CopyFor(
        epoch, Offset(from), Offset(to), 1 << 20,
        [&](Answer<Bytes> told) { answer = std::move(told); });
    EXPECT_TRUE(cluster.world().RunUntil([&] { return answer.has_value(); }));
    return *answer ? ErrorCode::kNone : answer->error().code;
  };
  const LeaderEpoch epoch = cluster.record().leader_epoch;
  EXPECT_EQ(refusal_of(1, epoch, 3, 5), ErrorCode::kNone);
  EXPECT_EQ(refusal_of(2, epoch, 3, 5), ErrorCode::kNone);
  EXPECT_EQ(refusal_of(2, LeaderEpoch(epoch.value() + 1), 3, 5), ErrorCode::kUnknownLeaderEpoch);
  EXPECT_EQ(refusal_of(2, LeaderEpoch(epoch.value() - 1), 3, 5), ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(refusal_of(2, epoch, 3, kRecords + 1), ErrorCode::kNone);
  EXPECT_EQ(refusal_of(2, epoch, kRecords, kRecords + 1), ErrorCode::kOffsetOutOfRange);
  EXPECT_EQ(refusal_of(2, epoch, 5, 5), ErrorCode::kOffsetOutOfRange);
  cluster.Kill(1);
  cluster.Kill(3);
  cluster.Kill(2);
  cluster.Start(2);
  cluster.world().RunFor(milliseconds(5));
  EXPECT_NE(refusal_of(2, epoch, 3, 5), ErrorCode::kNone);
}

}  // namespace
}  // namespace weir::partition
