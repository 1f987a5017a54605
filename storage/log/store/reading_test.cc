// SPDX-License-Identifier: Apache-2.0
// The parts that read: by offset, by time, and to find what is damaged.
#include <gtest/gtest.h>

#include "storage/log/store/log_reader.h"
#include "storage/log/store/parts_fixture.h"
#include "storage/log/store/scrub.h"
#include "storage/log/store/time_search.h"

namespace weir::log {
namespace {

class Reading : public PartsFixture {
 protected:
  // Offsets 0 to 9 in two segments.
  void Begin() {
    AddSegment(0, 6);
    AddSegment(6, 4);
    Start();
    files = std::make_unique<SegmentFiles>(*log);
  }
  // A bit of the batch at `offset` is another.
  void Rot(int64_t base, int64_t offset) {
    std::string& file = *File(RecordsName(Offset(base)));
    const size_t at = file.find(ValueAt(offset));
    ASSERT_NE(at, std::string::npos);
    file[at] ^= 1;
  }
  std::unique_ptr<SegmentFiles> files;
};

class LogReaderTest : public Reading {
 protected:
  Result<Bytes> Read(int64_t from, int64_t limit, size_t max_bytes = 1 << 20,
                     LargeFirst large_first = LargeFirst::kWhole) {
    LogReader reader(*log, *files);
    return Run(reader.Read(Offset(from), Offset(limit), {max_bytes, large_first}));
  }
};

TEST_F(LogReaderTest, ReadsFromAnyOffsetToTheLimitOfOneSegment) {
  Begin();
  EXPECT_EQ(Read(0, 10)->view(), RecordsFrom(0, 6));
  EXPECT_EQ(Read(4, 5)->view(), RecordsFrom(4, 1));
  EXPECT_EQ(Read(7, 10)->view(), RecordsFrom(7, 3));
  EXPECT_TRUE(Read(10, 10)->empty());
  EXPECT_EQ(Read(11, 11).error().kind, Error::Kind::kInvalid);
}

TEST_F(LogReaderTest, ShowsTheHeaderAloneOfWhatIsTooLarge) {
  Begin();
  EXPECT_EQ(Read(2, 10, 10)->view(), RecordsFrom(2, 1));
  auto header = Read(2, 10, 10, LargeFirst::kHeader);
  EXPECT_EQ(header->view(), RecordsFrom(2, 1).substr(0, records::kHeaderBytes));
}

TEST_F(LogReaderTest, ServesWhatStandsBeforeDamageAndSaysWhatItIs) {
  Begin();
  Rot(0, 3);
  EXPECT_EQ(Read(0, 10)->view(), RecordsFrom(0, 3));
  EXPECT_TRUE(log->damages.empty());
  EXPECT_EQ(Read(3, 10).error().kind, Error::Kind::kCorrupt);
  ASSERT_EQ(log->damages.all().size(), 1U);
  EXPECT_EQ(log->damages.all().front().from, Offset(3));
}

TEST_F(LogReaderTest, BelievesNothingThatWasReadAcrossACut) {
  Begin();
  LogReader reader(*log, *files);
  std::optional<Result<Bytes>> read;
  host::Spawn<Result<Bytes>>(reader.Read(Offset(0), Offset(10), {100, LargeFirst::kWhole}),
                             [&](Result<Bytes> result) { read = std::move(result); });
  world.RunOne();
  log->segments.AboutToBeCut();
  world.RunAll();
  ASSERT_TRUE(read);
  EXPECT_EQ(read->error().kind, Error::Kind::kUnavailable);
}

TEST_F(Reading, FindsTheFirstRecordOfATime) {
  for (int64_t base : {0, 3}) {
    std::string records;
    auto segment = std::make_shared<Segment>(Offset(base));
    for (int64_t i = base; i < base + 3; ++i) {
      records::BatchBuilder builder;
      builder.Add({1000 + (i % 3) * 100 + base}, std::nullopt, "v");
      const Bytes batch = At(i, builder.Build());
      segment->file.fold.Add(*records::ParseHeader(batch.view()), options.index_interval_bytes,
                             segment->indexes.get());
      records += batch.ToString();
    }
    PutFile(RecordsName(Offset(base)), records);
    recovered.segments.push_back(segment);
    recovered.end = Offset(base + 3);
  }
  Start();
  files = std::make_unique<SegmentFiles>(*log);
  TimeSearch search(*log, *files);
  const auto find = [&](int64_t at, int64_t limit) {
    auto found = *Run(search.Find({at}, Offset(limit)));
    return found ? found->offset.value() : -1;
  };
  EXPECT_EQ(find(0, 6), 0);
  EXPECT_EQ(find(1101, 6), 2);
  EXPECT_EQ(find(1201, 6), 5) << "of the second segment, whose times are later by 3 ms";
  EXPECT_EQ(find(1201, 5), -1);
  EXPECT_EQ(find(1300, 6), -1);
}

class ScrubTest : public Reading {
 protected:
  // The recovery point is at offset 6.
  void Begin() {
    Reading::Begin();
    syncer = std::make_unique<Syncer>(*log, *files);
    point = std::make_unique<RecoveryPoint>(*log, *files, *syncer, recovered);
    scrub = std::make_unique<Scrub>(log.get(), files.get(), point.get());
    Checkpoint checkpoint = point->CheckpointOf(Offset(6));
    checkpoint.files.pop_back();
    Await(point->Write(std::move(checkpoint), RecoveryPoint::Names::kSynced));
  }
  std::unique_ptr<Syncer> syncer;
  std::unique_ptr<RecoveryPoint> point;
  std::unique_ptr<Scrub> scrub;
};

TEST_F(ScrubTest, StopsAtTheRecoveryPoint) {
  Begin();
  EXPECT_EQ(Run(scrub->Run(Offset(0), 1 << 20))->next, Offset(6));
  EXPECT_EQ(Run(scrub->Run(Offset(6), 1 << 20))->next, Offset(6)) << "it is still written";
  EXPECT_TRUE(log->damages.empty());
}

TEST_F(ScrubTest, SaysFromWhichBatchToWhich) {
  Begin();
  Rot(0, 2);
  ASSERT_TRUE(Run(scrub->Run(Offset(0), 1 << 20)));
  ASSERT_EQ(log->damages.all().size(), 1U);
  const Damage& damage = log->damages.all().front();
  EXPECT_EQ(damage.from, Offset(2));
  EXPECT_EQ(damage.to, Offset(3));
  EXPECT_EQ(damage.position, RecordsFrom(0, 2).size());
}

TEST_F(ScrubTest, IdentifiesAClosedSegmentOfAnEarlierVersion) {
  Begin();
  const std::string name = IdentifiersName(Offset(0));
  Await(RemovePath(world, log->Path(name)));
  ASSERT_TRUE(Run(scrub->Run(Offset(0), 1 << 20)));
  ASSERT_NE(File(name), nullptr);
  EXPECT_EQ(File(name)->size(), 6 * IdentifierCodec::kSlotBytes);
}

}  // namespace
}  // namespace weir::log
