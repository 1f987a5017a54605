// SPDX-License-Identifier: Apache-2.0
// The parts that take away, cut, replace and mend.
#include <gtest/gtest.h>

#include "storage/log/store/cutter.h"
#include "storage/log/store/deleter.h"
#include "storage/log/store/journal_replay.h"
#include "storage/log/store/parts_fixture.h"
#include "storage/log/store/repair.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/retired_files.h"
#include "storage/log/store/scrub.h"
#include "storage/log/store/upkeep.h"

namespace weir::log {
namespace {

// What all of them stand on.
struct Ground {
  Ground(LogState& log, const Recovered& recovered)
      : files(log), syncer(log, files), point(log, files, syncer, recovered), retired(log) {}
  SegmentFiles files;
  Syncer syncer;
  RecoveryPoint point;
  RetiredFiles retired;
};

class Changing : public PartsFixture {
 protected:
  // Three segments of so many records, all below the recovery point.
  void Begin(int count = 3) {
    for (int i = 0; i < 3; ++i) AddSegment(int64_t{i} * count, count);
    Start();
    ground = std::make_unique<Ground>(*log, recovered);
    Await(ground->point.Seal(log->folds, /*stays_active=*/true));
  }
  std::vector<int64_t> Bases() const {
    std::vector<int64_t> bases;
    for (const SegmentPointer& segment : log->segments.all()) {
      bases.push_back(segment->base().value());
    }
    return bases;
  }
  // What a start after a crash would find.
  Recovered AfterCrash() {
    world.Crash();
    auto again = Run(Recover(world, world.wall_now, kFolder, options));
    EXPECT_TRUE(again) << again.error();
    return std::move(*again);
  }
  std::unique_ptr<Ground> ground;
};

using Values = std::vector<int64_t>;

TEST_F(Changing, RetiredFilesStayForThoseWhoReadThem) {
  Begin();
  Await(ground->retired.Retire(Offset(0)));
  const std::string name = RecordsName(Offset(0));
  EXPECT_EQ(File(name), nullptr);
  EXPECT_NE(File(name + ".deleted"), nullptr);
  Await(ground->retired.RemoveDue());
  EXPECT_NE(File(name + ".deleted"), nullptr);
  world.Pass(options.file_delete_delay);
  Await(ground->retired.RemoveDue());
  EXPECT_EQ(File(name + ".deleted"), nullptr);
}

TEST_F(Changing, DeletionTakesWholeSegmentsAndMovesTheStart) {
  Begin();
  Deleter deleter(*log, ground->files, ground->point, ground->retired);
  Await(deleter.DeleteBefore(Offset(5)));
  EXPECT_EQ(Bases(), Values({3, 6}));
  EXPECT_EQ(log->ends.start, Offset(5));
  EXPECT_EQ(AfterCrash().start, Offset(5));
}

// What goes has the room that it takes to say so in its indexes.
TEST_F(Changing, DeletionNeedsNoRoom) {
  Begin(100);
  for (const SegmentPointer& segment : log->segments.all()) {
    Await(SaveIndexes(world, kFolder, segment->indexes, &segment->file));
  }
  Deleter deleter(*log, ground->files, ground->point, ground->retired);
  world.capacity = world.TotalSize();
  Await(deleter.DeleteBefore(Offset(100)));
  EXPECT_EQ(Bases(), Values({100, 200}));
}

TEST_F(Changing, UpkeepClosesAndDeletesALogAtRestThatIsTooOld) {
  options.retention.ms = 1000;
  world.wall_now = {1'000'000};
  Begin();
  Appender appender(*log, ground->files, ground->syncer, ground->point, 0);
  Deleter deleter(*log, ground->files, ground->point, ground->retired);
  Upkeep upkeep(*log, ground->files, ground->point, appender, deleter, ground->retired);
  upkeep.Start(Offset(6), world.wall_now);
  world.RunAll();
  EXPECT_EQ(Bases(), Values({6})) << "nothing above the limit goes";
  upkeep.Start(Offset(9), world.wall_now);
  world.RunAll();
  EXPECT_EQ(Bases(), Values());
  EXPECT_EQ(log->ends.start, Offset(9));
}

TEST_F(Changing, AReplacementStandsForAllThatItReplaces) {
  Begin();
  Replacer replacer(*log, ground->files, ground->point, ground->retired);
  const std::string path = log->Path(CleanedName(Offset(0)));
  PutFile(CleanedName(Offset(0)), RecordsFrom(1, 1) + RecordsFrom(4, 1));
  Await(replacer.Replace({Offset(0), Offset(3)}, {.path = path}));
  EXPECT_EQ(Bases(), Values({0, 6}));
  EXPECT_EQ(log->segments.front()->end(), Offset(6));
  EXPECT_EQ(*File(RecordsName(Offset(0))), RecordsFrom(1, 1) + RecordsFrom(4, 1));
  EXPECT_EQ(AfterCrash().segments.size(), 2U);
}

TEST_F(Changing, AReplacementThatDoesNotFitIsGoneAndHarmsNothing) {
  Begin();
  Replacer replacer(*log, ground->files, ground->point, ground->retired);
  PutFile(CleanedName(Offset(0)), RecordsFrom(7, 1));
  const std::string path = log->Path(CleanedName(Offset(0)));
  auto replaced = Run(replacer.Replace({Offset(0), Offset(3)}, {.path = path}));
  EXPECT_EQ(replaced.error().kind, Error::Kind::kCorrupt);
  EXPECT_EQ(File(CleanedName(Offset(0))), nullptr);
  EXPECT_EQ(Bases(), Values({0, 3, 6}));
  EXPECT_TRUE(events.failed.empty());
}

TEST_F(Changing, AReplacementWithoutSpaceForItsIdentifiersSaysSoAndHarmsNothing) {
  Begin();
  Replacer replacer(*log, ground->files, ground->point, ground->retired);
  PutFile(CleanedName(Offset(0)), RecordsFrom(1, 1));
  world.capacity = world.TotalSize();
  auto replaced = Run(replacer.Replace({Offset(0)}, {.path = log->Path(CleanedName(Offset(0)))}));
  EXPECT_EQ(replaced.error().kind, Error::Kind::kFull);
  EXPECT_EQ(File(CleanedName(Offset(0))), nullptr);
  EXPECT_EQ(*File(RecordsName(Offset(0))), RecordsFrom(0, 3));
  EXPECT_TRUE(events.failed.empty());
}

host::Task<Result<Bytes>> Supply(std::string batches, Offset /*from*/, Offset /*to*/) {
  co_return Bytes::FromString(std::move(batches));
}

TEST_F(Changing, ARepairTakesOnlyBatchesThatFit) {
  Begin();
  Appender appender(*log, ground->files, ground->syncer, ground->point, 0);
  Replacer replacer(*log, ground->files, ground->point, ground->retired);
  Scrub scrub(log.get(), &ground->files, &ground->point);
  Repair repair({log.get(), &ground->files, &ground->point, &appender, &replacer});
  std::string& file = *File(RecordsName(Offset(3)));
  file[file.find(ValueAt(4))] ^= 1;
  ASSERT_TRUE(Run(scrub.Run(Offset(3), 1 << 20)));
  EXPECT_FALSE(Run(repair.Run(std::bind_front(Supply, RecordsFrom(5, 1)))));
  ASSERT_EQ(log->damages.all().size(), 1U);
  EXPECT_EQ(log->damages.all().front().from, Offset(4));
  EXPECT_EQ(log->damages.all().front().to, Offset(5));
  Await(repair.Run(std::bind_front(Supply, RecordsFrom(4, 1))));
  EXPECT_TRUE(log->damages.empty());
  EXPECT_EQ(*File(RecordsName(Offset(3))), RecordsFrom(3, 3));
}

TEST_F(Changing, ACutLeavesTheFront) {
  Begin();
  Appender appender(*log, ground->files, ground->syncer, ground->point, 0);
  Cutter cutter(*log, ground->files, ground->syncer, ground->point, appender);
  Await(cutter.Cut(Offset(5)));
  EXPECT_EQ(Bases(), Values({0, 3}));
  EXPECT_EQ(log->ends.end, Offset(5));
  EXPECT_EQ(*File(RecordsName(Offset(3))), RecordsFrom(3, 2));
  EXPECT_EQ(AfterCrash().end, Offset(5));
}

TEST_F(Changing, AnEmptiedLogBeginsWhereItWasTold) {
  Begin();
  Appender appender(*log, ground->files, ground->syncer, ground->point, 0);
  Cutter cutter(*log, ground->files, ground->syncer, ground->point, appender);
  Await(cutter.Empty(Offset(100), Producers()));
  EXPECT_EQ(Bases(), Values());
  const Recovered again = AfterCrash();
  EXPECT_EQ(again.start, Offset(100));
  EXPECT_EQ(again.end, Offset(100));
}

TEST_F(Changing, WhatTheJournalHasComesBackBehindTheFiles) {
  const PartitionId id{TopicId(Uuid::FromRandom(1, 1)), PartitionIndex(0)};
  std::unique_ptr<journal::Journal> journal;
  const auto open = [&] {
    journal::OpenJournal(world.host(), "journal", kSmallJournal,
                         [&](auto opened) { journal = std::move(*opened); });
    world.RunAll();
  };
  world.MakeFolder("", [](const Result<void>&) {});
  Begin();
  open();
  struct : journal::StreamEvents {
    void OnCommitted(journal::Ticket) override {}
    void OnSyncWanted() override {}
    void OnFailed(const Error&) override {}
  } nobody;
  auto stream = journal->Attach(id, &nobody);
  const Pieces batch(1, Bytes::FromString(RecordsFrom(9, 1)));
  ASSERT_TRUE(stream->Append(Offset(9), Offset(10), LeaderEpoch(1), batch));
  world.RunAll();
  stream.reset();
  journal.reset();
  open();

  Appender appender(*log, ground->files, ground->syncer, ground->point, 0);
  const JournalReplay replay{
      *log, ground->syncer, ground->point, appender, {journal.get(), id, journal->TailOf(id)}};
  Await(ReplayJournal(replay, {journal.get(), id}));
  EXPECT_EQ(log->ends.end, Offset(10));
  EXPECT_EQ(*File(RecordsName(Offset(6))), RecordsFrom(6, 4));
  ground->syncer.Leave();
}

}  // namespace
}  // namespace weir::log
