// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/driver/cleaner.h"

#include "common/identity/checksummed_file.h"
#include "storage/compaction/driver/driver_fixture.h"

namespace weir::compaction {
namespace {

PartitionId Partition(int index) {
  return {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)};
}

class CleanerFixture {
 public:
  CleanerFixture() {
    world.MakeFolder("data", [](Result<void>) {});
    world.SyncFolder("", [](Result<void>) {});
    world.RunAll();
    Restart();
  }
  void Restart() {
    cleaner.reset();
    cleaner = std::make_unique<Cleaner>(world.host(), "data", options);
  }
  // A log with `count` segments of one key, which is dirty from end to end.
  FakeLog& Dirty(int index, int count = 4) {
    auto& log = logs[index] = std::make_unique<FakeLog>(world);
    for (int i = 0; i < count; ++i) {
      log->Append({{"a", std::to_string(i)}, {"b", std::to_string(i)}});
      log->Roll();
    }
    return *log;
  }
  void Enter(int index) { cleaner->Enter(Partition(index), logs.at(index).get(), config); }
  std::string* File() { return world.Find("data/cleaner-offset-checkpoint"); }
  // The file without its checksum line.
  std::string Text() { return File()->substr(File()->find('\n') + 1); }

  TimedWorld world;
  CompactionConfig config;
  CleanerOptions options{.run = {.map_bytes = 1 << 16, .piece_bytes = 300}};
  std::map<int, std::unique_ptr<FakeLog>> logs;
  std::unique_ptr<Cleaner> cleaner;
};

TEST(Cleaner, CleansOneLogAfterTheOther) {
  CleanerFixture t;
  for (int i = 0; i < 3; ++i) {
    t.Dirty(i);
    t.Enter(i);
  }
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->totals().runs, 3);
  for (auto& [i, log] : t.logs) {
    EXPECT_EQ(log->segments.size(), 2u);
    EXPECT_EQ(t.cleaner->CleanEnd(Partition(i)), Offset(8));
  }
  EXPECT_GT(t.cleaner->totals().bytes_before, t.cleaner->totals().bytes_after);
}

TEST(Cleaner, ShardsTakeTurnsAndShareOneCheckpoint) {
  CleanerFixture t;
  host::Strand& strand = t.world.host().strand;
  const CleanerTurns turns{.runs = std::make_shared<sharding::TurnQueue>(strand),
                           .checkpoint = std::make_shared<sharding::TurnQueue>(strand)};
  Cleaner other(t.world.host(), "data", t.options);
  t.cleaner->Share({sharding::ShardOf(Partition(0), 2), 2}, turns);
  other.Share({sharding::ShardOf(Partition(1), 2), 2}, turns);
  t.Dirty(0);
  t.Enter(0);
  other.Enter(Partition(1), &t.Dirty(1), t.config);
  while (t.world.RunOne()) ASSERT_FALSE(t.cleaner->running() && other.running());
  t.world.RunAll();
  EXPECT_EQ(DecodeCleanEnds(t.Text()),
            CleanEnds({{Partition(0), Offset(8)}, {Partition(1), Offset(8)}}));
  t.cleaner->Cut(Partition(0), Offset(2));
  other.Cut(Partition(1), Offset(4));
  t.world.RunAll();
  EXPECT_EQ(DecodeCleanEnds(t.Text()),
            CleanEnds({{Partition(0), Offset(2)}, {Partition(1), Offset(4)}}));
}

TEST(Cleaner, CleansTheDirtiestFirst) {
  CleanerFixture t;
  t.Dirty(0, 1).stable = Offset(2);
  FakeLog& dirtier = t.Dirty(1, 6);
  // Of the first, only a part is dirty.
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  for (int i = 0; i < 3; ++i) {
    t.logs.at(0)->Append({{"a", "new"}, {"b", std::string(100, 'n')}});
    t.logs.at(0)->Roll();
  }
  t.logs.at(0)->stable = Offset::Max();
  t.Enter(0);
  t.Enter(1);
  t.world.RunOne();
  while (!t.cleaner->running()) ASSERT_TRUE(t.world.RunOne());
  EXPECT_EQ(t.cleaner->running(), Partition(1));
  t.world.RunAll();
  EXPECT_EQ(dirtier.segments.size(), 2u);
  EXPECT_EQ(t.cleaner->totals().runs, 3);
}

TEST(Cleaner, LooksAgainAfterAPause) {
  CleanerFixture t;
  FakeLog& log = t.Dirty(0);
  log.stable = Offset(0);
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->totals().runs, 0);
  log.stable = Offset::Max();
  t.world.Pass(std::chrono::seconds(14));
  EXPECT_EQ(t.cleaner->totals().runs, 0);
  t.world.Pass(std::chrono::seconds(2));
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  // What is clean is left alone.
  t.world.Pass(std::chrono::hours(1));
  EXPECT_EQ(t.cleaner->totals().runs, 1);
}

TEST(Cleaner, TakesItsTimeUnlessItIsToldOtherwise) {
  for (bool is_told : {false, true}) {
    CleanerFixture t;
    if (is_told) t.options.bytes_per_second = 0;
    t.Restart();
    FakeLog& log = t.Dirty(0, 0);
    for (int i = 0; i < 8; ++i) {
      log.Append({{"a", std::string(1 << 20, 'v')}});
      log.Roll();
    }
    t.Enter(0);
    t.world.RunAll();
    EXPECT_EQ(t.cleaner->totals().runs, is_told ? 1 : 0);
    t.world.Pass(std::chrono::seconds(10));
    EXPECT_EQ(t.cleaner->totals().runs, 1);
  }
}

TEST(Cleaner, RemembersWhatIsClean) {
  CleanerFixture t;
  t.Dirty(0);
  t.Enter(0);
  t.world.RunAll();
  ASSERT_NE(t.File(), nullptr);
  EXPECT_EQ(t.Text(), "0\n1\n" + Partition(0).topic.ToString() + " 0 8\n");
  t.world.Crash();
  t.Restart();
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(8));
  EXPECT_EQ(t.cleaner->totals().runs, 0);
  t.cleaner->Forget(Partition(0));
  t.world.RunAll();
  EXPECT_EQ(*t.File(), identity::WithChecksum(kCleanEndsName, "0\n0\n"));
}

TEST(Cleaner, BeginsAnewWhereItsFileIsDamaged) {
  CleanerFixture t;
  t.Dirty(0);
  t.Enter(0);
  t.world.RunAll();
  *t.File() = "0\n1\nwhat?\n";
  t.Restart();
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(8));
}

TEST(Cleaner, DoesNotBelieveACorruptDigit) {
  CleanerFixture t;
  t.Dirty(0);
  t.Enter(0);
  t.world.RunAll();
  t.File()->at(t.File()->size() - 2) = '7';
  t.Restart();
  t.logs.at(0)->stable = Offset(0);
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)).value_or(Offset(0)), Offset(0));
}

TEST(Cleaner, WhatIsCutIsDirtyAgain) {
  CleanerFixture t;
  t.Dirty(0);
  t.Enter(0);
  t.world.RunAll();
  t.logs.at(0)->stable = Offset(0);
  t.cleaner->Cut(Partition(0), Offset(5));
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(5));
  t.cleaner->Cut(Partition(0), Offset(6));
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(5));
  t.world.RunAll();
  t.Restart();
  // Before the file was read, too.
  t.cleaner->Cut(Partition(0), Offset(3));
  t.logs.at(0)->stable = Offset(0);
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(3));
  EXPECT_EQ(t.Text(), "0\n1\n" + Partition(0).topic.ToString() + " 0 3\n");
}

TEST(Cleaner, ALogThatCannotBeCleanedHoldsNobodyUp) {
  CleanerFixture t;
  FakeLog& damaged = t.Dirty(0, 9);
  damaged.segments[3].bytes[70] ^= 1;
  t.Dirty(1);
  t.Enter(0);
  t.Enter(1);
  t.world.Pass(std::chrono::minutes(1));
  EXPECT_EQ(t.cleaner->totals().failed, 1);
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  ASSERT_TRUE(t.cleaner->WhyNotClean(Partition(0)));
  EXPECT_EQ(t.cleaner->WhyNotClean(Partition(0))->kind, Error::Kind::kCorrupt);
  EXPECT_EQ(t.cleaner->WhyNotClean(Partition(1)), std::nullopt);
}

TEST(Cleaner, TriesADamagedLogAgainUntilItIsMended) {
  CleanerFixture t;
  FakeLog& damaged = t.Dirty(0, 9);
  damaged.segments[3].bytes[70] ^= 1;
  t.Enter(0);
  t.world.Pass(std::chrono::hours(24));
  const int64_t failed = t.cleaner->totals().failed;
  EXPECT_GE(failed, 24);
  EXPECT_LE(failed, 30) << "it is read again and again";
  damaged.segments[3].bytes[70] ^= 1;
  t.world.Pass(std::chrono::minutes(61));
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  EXPECT_EQ(t.cleaner->WhyNotClean(Partition(0)), std::nullopt);
  EXPECT_EQ(damaged.segments.size(), 2u);
}

TEST(Cleaner, GoesOnSoonAfterTheLogHasRepairedItself) {
  CleanerFixture t;
  FakeLog& log = t.Dirty(0, 9);
  log.segments[3].bytes[70] ^= 1;
  log.is_corrupt = true;
  t.Enter(0);
  t.world.Pass(std::chrono::minutes(20));
  EXPECT_EQ(t.cleaner->totals().failed, 4);
  log.segments[3].bytes[70] ^= 1;
  log.is_corrupt = false;
  t.world.Pass(std::chrono::seconds(16));
  EXPECT_EQ(t.cleaner->totals().runs, 1);
  EXPECT_EQ(t.cleaner->WhyNotClean(Partition(0)), std::nullopt);
}

TEST(Cleaner, TriesAgainWhenTheDiskWasFull) {
  CleanerFixture t;
  t.Dirty(0);
  t.world.FailFrom("write", "cleaned", Error{Error::Kind::kFull, "no space"});
  t.Enter(0);
  t.world.RunAll();
  EXPECT_EQ(t.cleaner->totals().failed, 1);
  t.world.Pass(std::chrono::minutes(1));
  EXPECT_EQ(t.cleaner->totals().failed, 1);
  t.world.Pass(std::chrono::minutes(2));
  EXPECT_EQ(t.cleaner->totals().failed, 2);
  EXPECT_EQ(t.cleaner->WhyNotClean(Partition(0))->kind, Error::Kind::kFull);
}

TEST(Cleaner, ARunEndsWhenItsLogLeavesOrIsCut) {
  for (bool leaves : {true, false}) {
    for (int steps = 0;; ++steps) {
      CleanerFixture t;
      t.Dirty(0, 8);
      t.world.RunAll();
      t.Enter(0);
      for (int i = 0; i < steps; ++i) t.world.RunOne();
      bool was_done = t.cleaner->totals().runs > 0;
      if (leaves) {
        t.cleaner->Leave(Partition(0));
        t.world.RunAll();
        if (!was_done) EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), std::nullopt);
      } else {
        t.cleaner->Cut(Partition(0), Offset(3));
        if (was_done) EXPECT_EQ(t.cleaner->CleanEnd(Partition(0)), Offset(3));
        t.world.RunAll();
      }
      EXPECT_EQ(t.cleaner->running(), std::nullopt);
      if (was_done) break;
      ASSERT_LT(steps, 1000);
    }
  }
}

TEST(Cleaner, MayGoWithARunUnderWay) {
  for (int steps = 0; steps < 60; ++steps) {
    CleanerFixture t;
    t.Dirty(0, 8);
    t.Enter(0);
    for (int i = 0; i < steps; ++i) t.world.RunOne();
    t.cleaner.reset();
    t.world.RunAll();
  }
}

}  // namespace
}  // namespace weir::compaction
