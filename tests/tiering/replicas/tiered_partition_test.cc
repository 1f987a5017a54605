// SPDX-License-Identifier: Apache-2.0
// The replicas of one tiered partition. The test itself uploads and commits, so it decides what
// each replica has when the remote log changes.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch_builder.h"
#include "storage/partition/cluster_fixture.h"
#include "tests/planted/bug_from_environment.h"

namespace weir::partition {
namespace {

using std::chrono::seconds;

constexpr ProducerId kQuiet{7};
constexpr ProducerId kBusy{8};

class TieredPartitionTest : public testing::Test, private RemoteTier {
 protected:
  TieredPartitionTest() : cluster_(OptionsWith(this)) {
    PlantBugFromEnvironment();
    EXPECT_TRUE(cluster_.Settle());
  }

  Partition& At(int id) { return cluster_.node(id).partition; }
  int64_t StartAt(int id) { return At(id).log()->start().value(); }
  void Wait() { cluster_.world().RunFor(seconds(1)); }

  // Two batches fill a segment.
  AppendAnswer Produce(ProducerId producer, int32_t sequence) {
    records::BatchBuilder batch;
    batch.Add(WallTime{1}, "key", std::string(400, 'x'));
    batch.SetProducer(producer, ProducerEpoch(0), sequence);
    std::optional<AppendAnswer> answer;
    At(cluster_.leader()).Append(batch.Build(), -1, seconds(30), [&](AppendAnswer appended) {
      answer = std::move(appended);
    });
    CHECK(cluster_.world().RunUntil([&] { return answer.has_value(); }));
    return *answer;
  }
  void ProduceRange(ProducerId producer, int32_t from, int32_t to) {
    for (int32_t sequence = from; sequence < to; ++sequence) {
      ASSERT_TRUE(Produce(producer, sequence));
    }
    Wait();
  }
  void ExpectDuplicate(ProducerId producer, int32_t sequence, int64_t offset) {
    const AppendAnswer retried = Produce(producer, sequence);
    ASSERT_TRUE(retried) << retried.error().message;
    EXPECT_TRUE(retried->duplicate);
    EXPECT_EQ(retried->first, Offset(offset));
  }

  void Commit() {
    ++remote_.generation;
    cluster_.Change([this](PartitionState& state) {
      state.is_tiered = remote_.is_active;
      state.remote_log = std::make_shared<const metadata::RemoteLog>(remote_);
    });
  }
  // Everything that the leader has.
  void Upload() {
    const log::Log& log = *At(cluster_.leader()).log();
    remote_.end = log.end();
    remote_.last_epoch = log.epochs().latest().value_or(kNoLeaderEpoch);
    uploaded_producers_ = log.producers();
    Commit();
    Wait();
  }
  void ElectUncleanly(int id) {
    cluster_.Change([id](PartitionState& state) {
      state.assignment.isr = {NodeId(id)};
      state.assignment.leader = NodeId(id);
      ++state.assignment.leader_epoch;
    });
    Wait();
  }
  void Lead(int id) {
    cluster_.Lead(id);
    ASSERT_TRUE(cluster_.Settle());
  }
  // Followers learn their leader's start in between.
  void RunRetention() {
    for (int round = 0; round < 2; ++round) {
      for (const int id : {1, 2, 3}) At(id).Upkeep(WallTime{1'000'000});
      Wait();
    }
  }
  void Delete(int64_t before, Duration timeout = seconds(30)) {
    deleted_.reset();
    At(1).DeleteRecords(Offset(before), timeout,
                        [this](Answer<Offset> answer) { deleted_ = std::move(answer); });
    Wait();
  }
  void ReleaseCommits() {
    holds_commits_ = false;
    for (auto& commit : std::exchange(held_commits_, {})) commit();
    Wait();
  }
  // Node 1 dies with six records that no other replica has. Node 2 uploads four others, and dies.
  void Diverge() {
    cluster_.Kill(2);
    cluster_.Kill(3);
    ProduceRange(kQuiet, 0, 6);
    cluster_.Kill(1);
    cluster_.Start(2);
    ElectUncleanly(2);
    ProduceRange(kBusy, 0, 4);
    Upload();
    cluster_.Kill(2);
  }

  metadata::RemoteLog remote_{.is_active = true};
  bool is_bucket_down_ = false;
  bool holds_commits_ = false;
  std::optional<Answer<Offset>> deleted_;
  PartitionCluster cluster_;

 private:
  static PartitionCluster::Options OptionsWith(RemoteTier* tier) {
    PartitionCluster::Options options;
    options.min_isr = 1;
    options.log.roll.bytes = 1000;
    options.tier = tier;
    return options;
  }

  std::unique_ptr<RemoteReader> OpenReader(const PartitionId& /*partition*/,
                                           std::function<void()> /*downloaded*/) override {
    LOG(FATAL) << "no test reads the bucket";
    return nullptr;
  }
  void LoadProducers(const PartitionId& /*partition*/, const metadata::RemoteLog& /*remote*/,
                     Callback<void(Result<log::Producers>)> done) override {
    cluster_.world().After({}, [this, done = std::move(done)]() mutable {
      if (is_bucket_down_) return done(weir::Fail(Error::Kind::kUnavailable, "it is down"));
      done(uploaded_producers_);
    });
  }
  void LoadMarkers(const PartitionId& /*partition*/, const metadata::RemoteLog& /*remote*/,
                   Callback<void(Result<std::vector<records::Marker>>)> /*done*/) override {
    LOG(FATAL) << "no test has transactions";
  }
  void FindLaterUploads(const PartitionId& /*partition*/, const metadata::RemoteLog& /*remote*/,
                        Callback<void(Result<partition::LaterUploads>)> /*done*/) override {
    LOG(FATAL) << "no test has a quorum recovery";
  }
  void CommitStart(const PartitionId& /*partition*/, LeaderEpoch /*epoch*/, Offset start,
                   Callback<void(Answer<void>)> done) override {
    auto commit = [this, start, done = std::move(done)]() mutable {
      if (!remote_.is_active) return done(Refuse(ErrorCode::kNotLeaderOrFollower, "it is off"));
      remote_.start = std::max(remote_.start, start);
      if (start >= remote_.end) remote_ = {.is_active = true, .start = start, .end = start};
      Commit();
      cluster_.world().After(std::chrono::milliseconds(5),
                             [done = std::move(done)]() mutable { done(Answer<void>()); });
    };
    if (holds_commits_) return held_commits_.push_back(std::move(commit));
    cluster_.world().After({}, std::move(commit));
  }

  log::Producers uploaded_producers_;
  std::vector<Callback<void()>> held_commits_;
};

TEST_F(TieredPartitionTest, LocalRetentionDeletesOnlyWhatIsUploaded) {
  cluster_.Change([](PartitionState& state) {
    state.is_tiered = true;
    state.local_retention.ms = 1;
  });
  ProduceRange(kBusy, 0, 5);
  RunRetention();
  for (const int id : {1, 2, 3}) EXPECT_EQ(StartAt(id), 0) << "there is no remote log yet";
  Upload();
  ProduceRange(kBusy, 5, 9);
  RunRetention();
  for (const int id : {1, 2, 3}) EXPECT_EQ(StartAt(id), 4);
  EXPECT_EQ(At(1).log_start(), Offset(0));
  Upload();
  RunRetention();
  for (const int id : {1, 2, 3}) EXPECT_EQ(At(id).log()->bytes(), 0U) << "also the active segment";
}

TEST_F(TieredPartitionTest, ProducersOutlastLocalRetentionAndAPowerLoss) {
  cluster_.Change([](PartitionState& state) { state.local_retention.ms = 1; });
  Upload();
  ProduceRange(kQuiet, 0, 5);
  Upload();
  RunRetention();
  for (const int id : {1, 2, 3}) cluster_.Kill(id, /*power_lost=*/true);
  for (const int id : {1, 2, 3}) cluster_.Start(id);
  ASSERT_TRUE(cluster_.Settle());
  for (const int id : {1, 2, 3}) {
    Lead(id);
    EXPECT_EQ(StartAt(id), 5);
    ExpectDuplicate(kQuiet, 4, 4);
  }
}

TEST_F(TieredPartitionTest, AShortDiskLosesOnlyUploadedSegments) {
  ProduceRange(kBusy, 0, 5);
  At(2).DeleteUploaded();
  Upload();
  ProduceRange(kBusy, 5, 9);
  EXPECT_EQ(StartAt(2), 0);
  At(2).DeleteUploaded();
  Wait();
  EXPECT_EQ(StartAt(2), 4);
}

TEST_F(TieredPartitionTest, ADeletionWaitsForItsCommit) {
  ProduceRange(kBusy, 0, 9);
  Upload();
  holds_commits_ = true;
  Delete(5);
  EXPECT_FALSE(deleted_);
  EXPECT_EQ(StartAt(1), 0);
  ReleaseCommits();
  ASSERT_TRUE(deleted_ && *deleted_);
  EXPECT_EQ(**deleted_, Offset(5));
  EXPECT_EQ(remote_.start, Offset(5));
  for (const int id : {1, 2, 3}) EXPECT_EQ(StartAt(id), 5);
}

TEST_F(TieredPartitionTest, ADeletionOutlastsTurningTieringOff) {
  ProduceRange(kBusy, 0, 9);
  Upload();
  holds_commits_ = true;
  Delete(5);
  remote_ = {};
  Commit();
  ReleaseCommits();
  ASSERT_TRUE(deleted_ && *deleted_);
  for (const int id : {1, 2, 3}) EXPECT_EQ(At(id).log_start(), Offset(5));
}

TEST_F(TieredPartitionTest, ADeletionOutlastsAFirstCommitThatBeganBeforeIt) {
  ProduceRange(kBusy, 0, 9);
  Delete(5);
  ASSERT_TRUE(deleted_ && *deleted_);
  holds_commits_ = true;
  Commit();
  Wait();
  EXPECT_EQ(At(1).log_start(), Offset(5));
  ReleaseCommits();
  EXPECT_EQ(remote_.start, Offset(5));
}

TEST_F(TieredPartitionTest, AFollowerRestartsAtTheRemoteEndAndKnowsItsProducers) {
  cluster_.Kill(3);
  ProduceRange(kQuiet, 0, 2);
  ProduceRange(kBusy, 0, 6);
  Upload();
  ProduceRange(kBusy, 6, 8);
  is_bucket_down_ = true;
  cluster_.Start(3);
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_EQ(StartAt(3), 8);
  cluster_.Kill(3, /*power_lost=*/true);
  cluster_.Start(3);
  ASSERT_TRUE(cluster_.Settle());
  Lead(3);
  ExpectDuplicate(kQuiet, 0, 0);
  ExpectDuplicate(kBusy, 3, 5);
}

TEST_F(TieredPartitionTest, AFollowerThatWasAwayBrieflyKeepsItsLog) {
  ProduceRange(kBusy, 0, 20);
  cluster_.Kill(3);
  ProduceRange(kBusy, 20, 21);
  Upload();
  cluster_.Start(3);
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_EQ(cluster_.LogOf(3), cluster_.LogOf(1));
}

TEST_F(TieredPartitionTest, AShorterLogRestartsBeforeItLeads) {
  ProduceRange(kBusy, 0, 2);
  cluster_.Kill(3);
  ProduceRange(kBusy, 2, 6);
  Upload();
  cluster_.Kill(2);
  cluster_.Kill(1);
  is_bucket_down_ = true;
  cluster_.Start(3);
  ElectUncleanly(3);
  cluster_.world().RunFor(seconds(60));
  ASSERT_FALSE(At(3).leads());
  is_bucket_down_ = false;
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return At(3).leads(); }));
  EXPECT_EQ(At(3).high_watermark(), Offset(6));
  ExpectDuplicate(kBusy, 4, 4);
}

TEST_F(TieredPartitionTest, ALongerLogThatDiffersRestartsBeforeItLeads) {
  Diverge();
  cluster_.Start(1);
  ElectUncleanly(1);
  ASSERT_TRUE(At(1).leads());
  EXPECT_EQ(StartAt(1), 4);
  EXPECT_EQ(At(1).log()->end(), Offset(4));
}

TEST_F(TieredPartitionTest, AFollowerThatDiffersBelowTheLeadersStartKeepsNothing) {
  Diverge();
  cluster_.Start(3);
  ElectUncleanly(3);
  // It had shown its records, so it would otherwise keep those below the leader's start.
  cluster_.known_high_watermark = Offset(6);
  cluster_.Start(1);
  cluster_.known_high_watermark = Offset(0);
  cluster_.Start(2);
  ASSERT_TRUE(cluster_.Settle());
  EXPECT_FALSE(At(1).log()->producers().by_id().contains(kQuiet));
  Lead(1);
  ExpectDuplicate(kBusy, 3, 3);
}

TEST_F(TieredPartitionTest, TombstonesStayUntilTheBucketIsCompacted) {
  ProduceRange(kBusy, 0, 8);
  remote_.clean_end = Offset(2);
  Upload();
  At(3).DeleteUploaded();
  Wait();
  At(3).CleanedTo(Offset(0));
  At(2).CleanedTo(Offset(8));
  Wait();
  At(1).CleanedTo(Offset(8));
  Wait();
  EXPECT_EQ(At(1).CleanOnReplicas(), Offset(6)) << "node 3 has deleted its log up to there";
  for (const int id : {1, 2, 3}) EXPECT_EQ(At(id).clean_everywhere(), Offset(2));
}

TEST_F(TieredPartitionTest, UploadedRecordsAreRepairedIfAnotherReplicaHasThem) {
  ProduceRange(kBusy, 0, 8);
  Upload();
  cluster_.process(1).disk().CorruptByte("partition/00000000000000000002.log", 200);
  At(1).settled_log()->Scrub(Offset(2), 1 << 20, [](const Result<log::Scrubbed>&) {});
  Wait();
  EXPECT_TRUE(At(1).log()->damages().empty());
  for (const int id : {1, 2, 3}) EXPECT_EQ(StartAt(id), 0);
}

TEST_F(TieredPartitionTest, DamagedRecordsThatAreUploadedAreDeletedLocally) {
  ProduceRange(kBusy, 0, 8);
  Upload();
  for (const int id : {1, 2, 3}) {
    cluster_.process(id).disk().CorruptByte("partition/00000000000000000002.log", 200);
  }
  At(2).settled_log()->Scrub(Offset(2), 1 << 20, [](const Result<log::Scrubbed>&) {});
  Wait();
  EXPECT_TRUE(At(2).log()->damages().empty());
  EXPECT_EQ(StartAt(2), 3);
}

// An only replica can then serve them from the bucket, before anybody gives up the others.
TEST_F(TieredPartitionTest, TheUploadedFrontOfACorruptRangeIsDeletedLocally) {
  ProduceRange(kBusy, 0, 3);
  Upload();
  ProduceRange(kBusy, 3, 8);
  for (const int position : {200, 700}) {
    for (const int id : {1, 2, 3}) {
      cluster_.process(id).disk().CorruptByte("partition/00000000000000000002.log", position);
    }
  }
  At(2).settled_log()->Scrub(Offset(2), 1 << 20, [](const Result<log::Scrubbed>&) {});
  Wait();
  EXPECT_EQ(StartAt(2), 3);
}

}  // namespace
}  // namespace weir::partition
