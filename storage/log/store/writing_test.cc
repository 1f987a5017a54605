// SPDX-License-Identifier: Apache-2.0
// The parts by which a log grows, from the lowest to the highest: files, syncs, the recovery point,
// appends.
#include <gtest/gtest.h>

#include "storage/log/recovery.h"
#include "storage/log/store/appender.h"
#include "storage/log/store/parts_fixture.h"

namespace weir::log {
namespace {

class SegmentFilesTest : public PartsFixture {};

TEST_F(SegmentFilesTest, KeepTheIndexesOfFewClosedSegments) {
  for (int i = 0; i < 8; ++i) AddSegment(i * 10, 10);
  Start();
  SegmentFiles files(*log);
  const auto& all = log->segments.all();
  // As after a while without anybody who reads.
  for (const SegmentPointer& segment : all) {
    Await(SaveIndexes(world, kFolder, segment->indexes, &segment->file));
  }
  files.ForgetIndexes();
  for (int i = 0; i < 7; ++i) Await(files.Load(all[static_cast<size_t>(i)]));
  int loaded = 0;
  for (const SegmentPointer& segment : all) loaded += segment->indexes != nullptr ? 1 : 0;
  EXPECT_EQ(loaded, 5) << "four, and the active one's";
  EXPECT_NE(all[6]->indexes, nullptr);
}

TEST_F(SegmentFilesTest, OpenAFileAnewThatWasReplaced) {
  AddSegment(0, 3);
  AddSegment(3, 3);
  Start();
  SegmentFiles files(*log);
  const auto is_intact = [&] {
    auto scan = Run(files.Scan(log->segments.front(), {}));
    bool is_all_intact = true;
    Await(scan->ForEach([&](const auto& batch) { return is_all_intact = batch.is_intact(); }));
    return is_all_intact;
  };
  EXPECT_TRUE(is_intact());
  PutFile("other", RecordsFrom(1, 3));
  Await(RenamePath(world, log->Path("other"), log->RecordsPath(Offset(0))));
  EXPECT_TRUE(is_intact()) << "it is still open";
  files.Forget(log->segments.front());
  EXPECT_FALSE(is_intact());
}

class SyncerTest : public PartsFixture {
 protected:
  // As if so many records more were written.
  void Write(int count) {
    const int64_t end = log->ends.end.value();
    auto file = Run(files->Active());
    const std::string records = RecordsFrom(end, count);
    const uint64_t at = log->segments.back()->bytes();
    Await(WriteFile(*file, at, Pieces(1, Bytes::FromString(records))));
    log->ends.end = log->ends.written = Offset(end + count);
    syncer->Wrote(records.size());
  }
  void Begin() {
    AddSegment(0, 2);
    Start();
    files = std::make_unique<SegmentFiles>(*log);
    syncer = std::make_unique<Syncer>(*log, *files);
  }
  std::unique_ptr<SegmentFiles> files;
  std::unique_ptr<Syncer> syncer;
};

TEST_F(SyncerTest, TellsWhatIsDurableWhenItIs) {
  Begin();
  Write(3);
  EXPECT_EQ(log->ends.durable, Offset(2));
  syncer->Start();
  EXPECT_EQ(log->ends.durable, Offset(2)) << "never within the call";
  world.RunAll();
  EXPECT_EQ(log->ends.durable, Offset(5));
  EXPECT_EQ(events.durable, std::vector<int64_t>({5}));
}

TEST_F(SyncerTest, SyncsNothingByItselfWithoutFlush) {
  options.flush = false;
  Begin();
  Write(3);
  syncer->Start();
  world.RunAll();
  EXPECT_EQ(log->ends.synced, Offset(2));
  Await(syncer->SyncWritten());
  EXPECT_EQ(log->ends.synced, Offset(5));
  EXPECT_TRUE(events.durable.empty());
}

TEST_F(SyncerTest, AFailureIsTheLogs) {
  Begin();
  Write(1);
  world.FailFrom("sync", ".log", {Error::Kind::kIo, "broken"});
  syncer->Start();
  world.RunAll();
  ASSERT_EQ(events.failed.size(), 1U);
  EXPECT_EQ(log->ends.durable, Offset(2));
}

class RecoveryPointTest : public SyncerTest {
 protected:
  void Begin() {
    SyncerTest::Begin();
    point = std::make_unique<RecoveryPoint>(*log, *files, *syncer, recovered);
  }
  std::unique_ptr<RecoveryPoint> point;
};

TEST_F(RecoveryPointTest, LeavesNothingToBeScannedWhereItWasSealed) {
  Begin();
  Await(point->Seal(log->folds, /*stays_active=*/false));
  EXPECT_FALSE(log->segments.has_active());
  world.Crash();
  auto again = Run(Recover(world, world.wall_now, kFolder, options));
  ASSERT_TRUE(again) << again.error();
  EXPECT_EQ(again->end, Offset(2));
  EXPECT_EQ(again->scanned_bytes, 0U);
  EXPECT_EQ(again->epochs, log->folds.epochs);
}

TEST_F(RecoveryPointTest, KeepsASnapshotForEachSegmentAndTheNewest) {
  AddSegment(0, 2);
  AddSegment(2, 4);
  Start();
  files = std::make_unique<SegmentFiles>(*log);
  syncer = std::make_unique<Syncer>(*log, *files);
  point = std::make_unique<RecoveryPoint>(*log, *files, *syncer, recovered);
  for (int64_t end : {2, 4, 6}) {
    log->ends.written = log->ends.synced = Offset(end);
    Await(point->Seal(log->folds, /*stays_active=*/true));
  }
  EXPECT_NE(File(SnapshotName(Offset(2))), nullptr);
  EXPECT_EQ(File(SnapshotName(Offset(4))), nullptr);
  EXPECT_NE(File(SnapshotName(Offset(6))), nullptr);
  auto before = Run(point->SnapshotBefore(Offset(5)));
  ASSERT_TRUE(before);
  EXPECT_EQ(before->second, Offset(2));
}

class AppenderTest : public RecoveryPointTest {
 protected:
  void Begin() {
    RecoveryPointTest::Begin();
    appender = std::make_unique<Appender>(*log, *files, *syncer, *point, 0);
  }
  void Append(int count) {
    for (int i = 0; i < count; ++i) {
      Bytes batch = At(log->ends.end.value(), BatchOf(ValueAt(log->ends.end.value())));
      appender->Add(*records::ParseHeader(batch.view()), Pieces(1, batch), {0});
      appender->Start();
    }
  }
  std::unique_ptr<Appender> appender;
};

TEST_F(AppenderTest, WritesTogetherWhatComesMeanwhile) {
  options.flush = false;
  Begin();
  const int before = world.writes;
  Append(20);
  EXPECT_EQ(log->ends.end, Offset(22));
  EXPECT_EQ(log->ends.written, Offset(2));
  world.RunAll();
  EXPECT_EQ(events.written, std::vector<int64_t>({3, 22}));
  EXPECT_EQ(world.writes - before, 3) << "only the first identifier is written at once";
  EXPECT_EQ(*File(RecordsName(Offset(0))), RecordsFrom(0, 22));
}

TEST_F(AppenderTest, BeginsASegmentWhereTheLastIsFull) {
  options.roll.bytes = RecordsFrom(0, 5).size();
  Begin();
  Append(6);
  world.RunAll();
  ASSERT_EQ(log->segments.size(), 2U);
  EXPECT_EQ(*File(RecordsName(Offset(5))), RecordsFrom(5, 3));
  EXPECT_EQ(point->checkpoint()->end, Offset(5)) << "what is closed need not be scanned";
}

TEST_F(AppenderTest, TakesWhatComesWhileTheLastSegmentIsClosed) {
  Begin();
  bool is_closed = false;
  host::Spawn<Result<void>>(appender->CloseActive(),
                            [&](const Result<void>&) { is_closed = true; });
  Append(2);
  EXPECT_FALSE(is_closed);
  world.RunAll();
  EXPECT_TRUE(is_closed);
  ASSERT_EQ(log->segments.size(), 2U);
  EXPECT_EQ(*File(RecordsName(Offset(2))), RecordsFrom(2, 2));
  EXPECT_TRUE(appender->Rests());
}

}  // namespace
}  // namespace weir::log
