// SPDX-License-Identifier: Apache-2.0
#include <random>

#include "common/records/marker.h"
#include "storage/features/tiering/compaction/remote_compactor.h"
#include "storage/features/tiering/objects/manifest_rebuild.h"
#include "tests/tiering/upkeep/bucket_fixture.h"

namespace weir::tier {
namespace {

using compaction::KeyValue;
using compaction::SeenRecord;
using compaction::Tombstone;
using testing::ElementsAre;

class RemoteCompactionTest : public BucketTest, private RemoteLogWriter {
 protected:
  static constexpr Duration kPause = std::chrono::seconds(1);

  RemoteCompactionTest() {
    clock_.Learn({host::ClusterTime::Agreed{host_.clock.Now(), host_.clock.WallNow(), kPause}});
    led_->config.delete_retention_ms = 60'000;
    led_->clean_everywhere = Offset::Max();
    bucket_.Observe([this](const sim::BucketRequest& put) {
      EXPECT_FALSE(bucket_.objects().contains(put.key)) << put.key << " is overwritten";
    });
  }

  void Start(size_t map_bytes = 1 << 20, uint64_t bytes_per_second = 0) {
    status_.damage_found = [this](const DamagedObject& object) { reported_.push_back(object); };
    compactor_.emplace(
        RemoteCompactor::Parts{.host = host_,
                               .clock = clock_,
                               .image = [this]() -> const metadata::Image& { return image_; },
                               .find = [this](const PartitionId&) { return led_; },
                               .writer = *this,
                               .status = status_,
                               .map_bytes = map_bytes,
                               .bytes_per_second = bytes_per_second,
                               .pause = kPause});
    compactor_->ImageChanged();
  }
  void Settle() { world_.RunFor(kPause * 20); }

  std::vector<DataObject> Objects() const {
    std::vector<DataObject> objects;
    for (const ManifestEntry& entry : log_.Entries()) {
      objects.push_back(
          DecodeObject(entry, bucket_.objects().at(KeyOf(log_.keys(), entry))).value());
    }
    return objects;
  }
  std::vector<records::BatchRun::Batch> Batches() const {
    std::vector<records::BatchRun::Batch> batches;
    for (const DataObject& object : Objects()) {
      records::BatchRun run(object.batches);
      while (auto batch = run.Next().value()) batches.push_back(*batch);
    }
    return batches;
  }
  std::vector<SeenRecord> Records() const {
    std::vector<SeenRecord> seen;
    for (const auto& [header, bytes] : Batches()) {
      if (header.is_control()) continue;
      for (SeenRecord& record : compaction::RecordsOf(bytes)) seen.push_back(std::move(record));
    }
    return seen;
  }
  // Such as "3:k=v", and "4:k" for a tombstone.
  std::vector<std::string> Contents() const {
    std::vector<std::string> contents;
    for (const SeenRecord& record : Records()) {
      contents.push_back(std::to_string(record.offset.value()) + ":" + *record.key +
                         (record.value ? "=" + *record.value : ""));
    }
    return contents;
  }

  const host::Host host_ = AddHost("leader");
  host::AgreedClock clock_{host_.clock};
  TestRemoteLog& log_ = AddTopic("a");
  std::optional<RemoteCompactor::Led> led_ = RemoteCompactor::Led();
  std::function<void()> after_commit_ = [] {};
  int rewrites_open_ = 0;
  Status status_;
  std::vector<DamagedObject> reported_;
  std::optional<RemoteCompactor> compactor_;

 private:
  struct TestRewrite final : Rewrite {
    explicit TestRewrite(RemoteCompactionTest& of) : test(of) { ++test.rewrites_open_; }
    ~TestRewrite() override { --test.rewrites_open_; }

    ObjectId NextId() override { return test.log_.NextId(); }
    void Commit(Replacement replacement, Callback<void(Answer<void>)> done) override {
      test.host_.strand.Post([&of = test, replacement, done = std::move(done)]() mutable {
        if (!of.log_.Commit({.replacement = replacement})) {
          return done(Refuse(ErrorCode::kKafkaStorageError, "expired"));
        }
        of.after_commit_();
        of.compactor_->ImageChanged();
        done({});
      });
    }

    RemoteCompactionTest& test;
  };

  void AdvanceStart(const PartitionId&, Offset, Callback<void(Answer<void>)>) override { FAIL(); }
  std::unique_ptr<Rewrite> BeginRewrite(const PartitionId&) override {
    return std::make_unique<TestRewrite>(*this);
  }
};

Bytes TransactionalBatch(Offset base, const KeyValue& record, int32_t sequence) {
  const Bytes batch = compaction::BatchAt(base, {record}, 1, 7, sequence);
  records::BatchHeader header = records::ParseBatch(batch.view()).value();
  header.attributes |= 0x10;
  return records::AssembleBatch(header, batch.view().substr(records::kHeaderBytes));
}

Bytes MarkerBatch(Offset offset, bool commits) {
  const records::Marker marker{{ProducerId(7), ProducerEpoch(0)}, commits, LeaderEpoch(0)};
  std::string bytes = records::BatchOf(marker, WallTime{1000}).ToString();
  records::Stamp(bytes.data(), offset, LeaderEpoch(1));
  return Bytes::FromString(std::move(bytes));
}

TEST_F(RemoteCompactionTest, KeepsTheLastValueOfEachKeyAndMergesWhatRemains) {
  log_.Append({{"a", "1"}, {"b", "1"}});
  log_.Append({{"a", "2"}, {"c", "1"}});
  log_.Append({{"a", "3"}});
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("1:b=1", "3:c=1", "4:a=3"));
  EXPECT_THAT(log_.Entries(), testing::SizeIs(1));
  EXPECT_EQ(log_.remote().clean_end, Offset(5));
  const uint64_t reads = bucket_.requests(sim::BucketOperation::kGet);
  world_.RunFor(std::chrono::hours(1));
  EXPECT_EQ(bucket_.requests(sim::BucketOperation::kGet), reads);
}

TEST_F(RemoteCompactionTest, LeavesUnchangedObjectsAlone) {
  led_->config.segment_bytes = 1500;
  const std::string value(1000, 'v');
  for (const char* key : {"a", "b", "c", "b"}) log_.Append({{key, value}});
  const std::vector<ManifestEntry> before = log_.Entries();
  Start();
  Settle();
  EXPECT_THAT(log_.Entries(), ElementsAre(before[0], testing::Field(&ManifestEntry::bytes, 0),
                                          before[2], before[3]));
  EXPECT_EQ(bucket_.requests(sim::BucketOperation::kPut), 1u);
  EXPECT_EQ(log_.remote().clean_end, Offset(4));
}

TEST_F(RemoteCompactionTest, LeavesObjectsFromWhichTheManifestCanBeRebuilt) {
  led_->config.segment_bytes = 1500;
  const std::string value(1000, 'v');
  for (const char* key : {"a", "b", "c", "b"}) log_.Append({{key, value}});
  const WallTime expiry = log_.Entries()[1].retention_time();
  Start();
  Settle();
  ASSERT_THAT(Records(), testing::SizeIs(3));
  EXPECT_EQ(log_.Entries()[1].retention_time(), expiry);

  const ManifestEntry lost{.id = DecodeRoot(log_.remote().root)->manifest.value(),
                           .base = log_.remote().start,
                           .end = log_.remote().end};
  using Rebuilt = Result<std::optional<RebuiltEntries>>;
  std::vector<ObjectId> found;
  host::Spawn<Rebuilt>(RebuildEntries(host_, log_.keys(), log_.remote(), lost), [&](Rebuilt built) {
    for (const ManifestEntry& entry : built->value_or(RebuiltEntries()).objects) {
      found.push_back(entry.id);
    }
  });
  Settle();
  const std::vector<ManifestEntry> listed = log_.Entries();
  EXPECT_TRUE(std::ranges::equal(found, listed, {}, {}, &ManifestEntry::id));
}

TEST_F(RemoteCompactionTest, DoesNotHideTheObjectsOfAManifestFromBeforeItsCommit) {
  led_->config.segment_bytes = 1500;
  const std::string value(1000, 'v');
  for (const char* key : {"a", "b", "a", "b"}) log_.Append({{key, value}});
  const std::vector<ManifestEntry> listed = log_.Entries();
  metadata::RemoteLog remote = log_.remote();
  Start();
  Settle();
  ASSERT_THAT(Records(), testing::SizeIs(2));

  Root root = DecodeRoot(remote.root).value();
  root.manifest = log_.NextId();
  remote.root = EncodeRoot(root);
  using Rebuilt = Result<std::vector<ManifestEntry>>;
  Rebuilt found;
  host::Spawn<Rebuilt>(RebuildIfLost(host_, log_.keys(), remote),
                       [&](Rebuilt built) { found = std::move(built); });
  Settle();
  EXPECT_TRUE(
      std::ranges::equal(found.value(), listed, {}, &ManifestEntry::id, &ManifestEntry::id));
}

TEST_F(RemoteCompactionTest, WaitsForTheDirtyRatioUntilTheMaximumLag) {
  const int64_t now = host_.clock.WallNow().ms;
  log_.Append({{"big", std::string(5000, 'v'), now}, {"a", "1", now}});
  led_->config.lag_ms_max = 600'000;
  Start();
  Settle();
  log_.Append({{"a", "2", now}});
  world_.RunFor(std::chrono::minutes(9));
  EXPECT_EQ(Records().size(), 3u);
  world_.RunFor(std::chrono::minutes(2));
  EXPECT_EQ(Records().size(), 2u);
}

TEST_F(RemoteCompactionTest, LeavesRecordsAloneForTheMinimumLag) {
  led_->config.lag_ms_min = 600'000;
  led_->config.dirty_ratio_min = 0.01;
  log_.Append({{"a", "1"}, {"a", "2"}});
  log_.Append({{"a", "3", host_.clock.WallNow().ms}});
  Start();
  world_.RunFor(std::chrono::minutes(9));
  EXPECT_THAT(Contents(), ElementsAre("1:a=2", "2:a=3"));
  world_.RunFor(std::chrono::minutes(2));
  EXPECT_THAT(Contents(), ElementsAre("2:a=3"));
}

TEST_F(RemoteCompactionTest, RemovesATombstoneAfterItsRetentionWithoutNewRecords) {
  log_.Append({{"a", "1"}, {"b", "1"}});
  log_.Append({Tombstone("a")});
  Start();
  world_.RunFor(std::chrono::seconds(55));
  EXPECT_THAT(Contents(), ElementsAre("1:b=1", "2:a"));
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("1:b=1"));
  EXPECT_EQ(Batches().back().header.end_offset(), log_.remote().end);
  const int64_t generation = log_.remote().generation;
  world_.RunFor(std::chrono::hours(1));
  EXPECT_EQ(log_.remote().generation, generation);
}

TEST_F(RemoteCompactionTest, KeepsATombstoneUntilEveryReplicaIsClean) {
  led_->clean_everywhere = Offset(1);
  log_.Append({{"a", "1"}, Tombstone("a"), {"b", "1"}});
  Start();
  world_.RunFor(std::chrono::minutes(5));
  const uint64_t reads = bucket_.requests(sim::BucketOperation::kGet);
  world_.RunFor(std::chrono::minutes(5));
  EXPECT_THAT(Contents(), ElementsAre("1:a", "2:b=1"));
  EXPECT_EQ(bucket_.requests(sim::BucketOperation::kGet), reads);
  led_->clean_everywhere = Offset(3);
  // Its time begins only now.
  world_.RunFor(std::chrono::seconds(55));
  EXPECT_THAT(Contents(), ElementsAre("1:a", "2:b=1"));
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("2:b=1"));
}

TEST_F(RemoteCompactionTest, RemovesAnAbortedTransactionAndThenItsMarker) {
  const log::AbortedTransaction aborted{ProducerId(7), Offset(1), Offset(2), Offset(3)};
  log_.Append({{"a", "kept"}});
  log_.Commit(
      {.appended = {log_.Upload({TransactionalBatch(Offset(1), {"a", "aborted"}, 0)}, {aborted})}});
  log_.Commit({.appended = {log_.Upload({MarkerBatch(Offset(2), false),
                                         TransactionalBatch(Offset(3), {"b", "committed"}, 1),
                                         MarkerBatch(Offset(4), true)},
                                        {aborted})}});
  const log::Producers producers = Objects().back().producers;
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("0:a=kept", "3:b=committed"));
  EXPECT_EQ(Batches().size(), 4u);
  world_.RunFor(std::chrono::minutes(2));
  EXPECT_EQ(Batches().size(), 3u);
  for (const DataObject& object : Objects()) EXPECT_THAT(object.index.aborted, testing::IsEmpty());
  EXPECT_EQ(Objects().back().producers, producers);
}

TEST_F(RemoteCompactionTest, KeepsWhatWasCommittedWhereAnAbortMarkerWasLost) {
  const log::AbortedTransaction aborted{ProducerId(7), Offset(0), Offset(100), Offset(1)};
  log_.Commit(
      {.appended = {log_.Upload({TransactionalBatch(Offset(0), {"a", "aborted"}, 0)}, {aborted})}});
  log_.Commit({.appended = {log_.Upload({TransactionalBatch(Offset(1), {"b", "committed"}, 1),
                                         MarkerBatch(Offset(2), true)})}});
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("1:b=committed"));
}

TEST_F(RemoteCompactionTest, KeepsWhatWasUploadedAsCommittedBeforeAnOperatorAbortedIt) {
  const log::AbortedTransaction aborted{ProducerId(7), Offset(0), Offset(1), Offset(2)};
  log_.Commit({.appended = {log_.Upload({TransactionalBatch(Offset(0), {"a", "committed"}, 0)})}});
  log_.Commit({.appended = {log_.Upload({MarkerBatch(Offset(1), false)}, {aborted})}});
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("0:a=committed"));
}

TEST_F(RemoteCompactionTest, KeepsWhereEachLeaderEpochBegan) {
  for (int epoch = 1; epoch <= 3; ++epoch) {
    const Bytes batch = compaction::BatchAt(log_.remote().end, {{"a", "v"}}, epoch);
    log_.Commit({.appended = {log_.Upload({batch})}});
  }
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("2:a=v"));
  std::vector<int32_t> epochs;
  for (const auto& batch : Batches()) epochs.push_back(batch.header.leader_epoch.value());
  EXPECT_THAT(epochs, ElementsAre(1, 2, 3));
}

TEST_F(RemoteCompactionTest, StopsAtAFailover) {
  led_->config.segment_bytes = 100;
  for (int i = 0; i < 6; ++i) log_.Append({{"a", "v"}, {std::to_string(i), "v"}});
  const int64_t generation = log_.remote().generation;
  after_commit_ = [this] { led_.reset(); };
  Start();
  Settle();
  EXPECT_EQ(log_.remote().generation, generation + 1);
  EXPECT_EQ(log_.remote().clean_end, Offset(0));
  EXPECT_EQ(rewrites_open_, 0);
}

TEST_F(RemoteCompactionTest, ContinuesAfterRetentionHasOvertakenIt) {
  led_->config.segment_bytes = 100;
  for (int i = 0; i < 12; ++i) log_.Append({{"a", "v"}, {std::to_string(i), "v"}});
  after_commit_ = [this] {
    log_.Expire(Offset(20));
    const std::set<std::string> referenced = log_.ReferencedKeys();
    std::erase_if(bucket_.objects(),
                  [&](const auto& it) { return !referenced.contains(it.first); });
  };
  Start();
  Settle();
  EXPECT_THAT(Contents(), ElementsAre("21:10=v", "22:a=v", "23:11=v"));
}

TEST_F(RemoteCompactionTest, KeepsToItsRate) {
  for (int i = 0; i < 10; ++i) log_.Append({{"a", std::string(10'000, 'v')}});
  Start(1 << 20, 5000);
  world_.RunFor(std::chrono::seconds(10));
  EXPECT_LE(bucket_.bytes_read(), 60'000u);
  world_.RunFor(std::chrono::minutes(1));
  EXPECT_EQ(Records().size(), 1u);
}

TEST_F(RemoteCompactionTest, NoCommitChangesTheTableDespiteFaultsAndMoreKeysThanTheMapHolds) {
  std::mt19937 random(5);
  std::map<std::string, std::string> table;
  led_->config = {.dirty_ratio_min = 0, .delete_retention_ms = 2000, .segment_bytes = 2000};
  after_commit_ = [&] { ASSERT_EQ(compaction::Folded(Records()), table); };
  bucket_.faults().throttled = bucket_.faults().lands_late = 0.01;
  Start(compaction::OffsetMap::kBytesMin);
  for (int step = 0; step < 25; ++step) {
    std::vector<KeyValue> records;
    for (auto count = 1 + random() % 100; count > 0; --count) {
      const std::string key = std::to_string(random() % 200);
      const bool deletes = random() % 4 == 0;
      records.push_back(deletes ? Tombstone(key) : KeyValue{key, std::to_string(step)});
      table[key] = std::to_string(step);
      if (deletes) table.erase(key);
    }
    log_.Append(records);
    world_.RunFor(std::chrono::milliseconds(random() % 1500));
    if (step % 4 != 0) continue;
    ++led_->epoch;
    compactor_->ImageChanged();
  }
  bucket_.Heal();
  world_.RunFor(std::chrono::minutes(2));
  EXPECT_EQ(log_.remote().clean_end, log_.remote().end);
  EXPECT_EQ(Records().size(), table.size());
}

TEST_F(RemoteCompactionTest, ReportsACorruptObjectForRepair) {
  for (int i = 0; i < 3; ++i) log_.Append({{"k", "1"}, {"k", "2"}});
  bucket_.Corrupt(KeyOf(log_.keys(), log_.Entries()[1]), 70);
  Start();
  Settle();
  ASSERT_FALSE(reported_.empty());
  EXPECT_EQ(reported_.front().start, Offset(2));
  EXPECT_EQ(reported_.front().end, Offset(6));
}

TEST_F(RemoteCompactionTest, ListsAFailureWhileItLeadsAndUntilARunSucceeds) {
  log_.Append({{"k", "1"}, {"k", "2"}});
  const auto lost = std::exchange(bucket_.objects(), {});
  Start();
  Settle();
  EXPECT_EQ(status_.compaction_failures.size(), 1U);
  EXPECT_FALSE(reported_.empty()) << "the manifest is missing";
  led_.reset();
  Settle();
  EXPECT_TRUE(status_.compaction_failures.empty());
  led_.emplace();
  Settle();
  EXPECT_EQ(status_.compaction_failures.size(), 1U);
  bucket_.objects() = lost;
  Settle();
  EXPECT_TRUE(status_.compaction_failures.empty());
  EXPECT_EQ(Records().size(), 1U);
}

}  // namespace
}  // namespace weir::tier
