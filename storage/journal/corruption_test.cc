// SPDX-License-Identifier: Apache-2.0
// Openings of files that are corrupt, or of the legacy format.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/codec/crc32c.h"
#include "common/codec/writer.h"
#include "storage/journal/corruption_contract.h"
#include "storage/journal/frame.h"
#include "storage/journal/journal_fixture.h"
#include "storage/journal/record.h"
#include "storage/journal/tail.h"

namespace weir::journal {
namespace {

using Batches = std::vector<std::string>;

// With "?" for a batch of which the journal has no copy.
Batches BatchesOf(JournalFixture& t, int partition = 0) {
  Batches batches;
  for (const Extent& extent : t.journal->TailOf(PartitionOf(partition))) {
    batches.push_back(extent.has_copy ? t.Read(extent) : "?");
  }
  return batches;
}

// Gives each batch a frame of its own, and then crashes.
void CommitAndCrash(JournalFixture& t, const Batches& batches, int partition = 0) {
  const Tail tail = t.journal->TailOf(PartitionOf(partition));
  ModelLog::Segments segments{.start = tail.empty() ? Offset(0) : tail.back().end};
  {
    ModelLog log(t.world, PartitionOf(partition), segments);
    ASSERT_EQ(log.Open(*t.journal), "");
    for (const std::string& batch : batches) {
      log.Append(batch);
      t.world.RunAll();
    }
  }
  t.journal.reset();
  t.world.Crash();
}

void ZeroBlock(JournalFixture& t, uint64_t block) {
  t.Put(kPath, std::string(t.file()).replace(block * kBlockBytes, kBlockBytes, kBlockBytes, '\0'));
}

void FlipBitOf(JournalFixture& t, const std::string& text) {
  std::string file = t.file();
  file.at(file.find(text)) ^= 1;
  t.Put(kPath, file);
}

TEST(Corruption, CostsOnlyWhatTheCorruptBytesAloneKnew) {
  for (uint64_t seed = 1; seed <= 12; ++seed) EXPECT_EQ(FaultOfCorruption(seed), "") << seed;
}

TEST(Corruption, OfBothHeadsStartsANewJournal) {
  JournalFixture t;
  t.Open();
  CommitAndCrash(t, {"first"});
  ZeroBlock(t, 0);
  t.Put(kHeadCopyPath, "");
  t.Open();
  EXPECT_TRUE(t.journal->has_lost_records());
  EXPECT_EQ(BatchesOf(t), Batches{});
  CommitAndCrash(t, {"second"});
  t.Open();
  EXPECT_FALSE(t.journal->has_lost_records());
  EXPECT_EQ(BatchesOf(t), Batches{"second"});
}

TEST(Corruption, OfOneHeadIsRepairedFromTheOtherWhereverACrashInterrupts) {
  for (int steps = 0; steps < 200; ++steps) {
    JournalFixture t(steps);
    t.Open();
    CommitAndCrash(t, {"first"});
    for (const bool is_copy : {false, true, false}) {
      is_copy ? t.Put(kHeadCopyPath, "corrupt") : ZeroBlock(t, 0);
      t.CrashWhileOpening(steps % 25);
      t.Open();
      ASSERT_EQ(BatchesOf(t), Batches{"first"}) << steps;
      ASSERT_FALSE(t.journal->has_lost_records());
      t.journal.reset();
    }
  }
}

TEST(Corruption, IncludesAMissingFileButNotANewOne) {
  JournalFixture t;
  t.Open();
  EXPECT_FALSE(t.journal->has_lost_records());
  CommitAndCrash(t, {"first"});
  t.world.Remove(kPath, [](const Result<void>& /*removed*/) {});
  t.Open();
  EXPECT_TRUE(t.journal->has_lost_records());
  EXPECT_FALSE(t.journal->is_first_start());
  EXPECT_EQ(BatchesOf(t), Batches{});
}

TEST(Corruption, OfAFrameThatAnOpeningKeptIsNoTornWrite) {
  JournalFixture t;
  t.Open();
  CommitAndCrash(t, {"first", "second"});
  t.Open();
  t.journal.reset();
  FlipBitOf(t, "second");
  t.Open();
  EXPECT_EQ(BatchesOf(t), (Batches{"first", "?"}));
}

TEST(Corruption, IsNoTornWriteIfALaterFrameOfTheSameOpeningSurvives) {
  JournalFixture t;
  t.Open();
  CommitAndCrash(t, {"first", "second", "third", "fourth"});
  FlipBitOf(t, "first");
  ZeroBlock(t, 3);
  ZeroBlock(t, 4);
  t.Open();
  EXPECT_EQ(BatchesOf(t), (Batches{"?", "?", "fourth"}));
  EXPECT_TRUE(t.journal->has_lost_records());
  CommitAndCrash(t, {"fifth"});
  t.Open();
  EXPECT_FALSE(t.journal->has_lost_records()) << "the lost frame is no longer needed";
}

TEST(Corruption, ThatHidesAFrameDoesNotMakeItsSequenceReturn) {
  JournalFixture t;
  t.Open();
  t.journal.reset();
  const Uuid id = FileHead::Decode(t.file())->id;
  uint64_t before = 0;
  for (int life = 0; life < 3; ++life) {
    t.Open();
    CommitAndCrash(t, {"first"});
    const uint64_t sequence = FrameHead::Decode(t.file().substr(BytesAt(1)), id)->sequence;
    EXPECT_GT(sequence, before);
    before = sequence;
    ZeroBlock(t, 2);
  }
}

TEST(Format, ThatIsNewerIsRefusedAndLeftAlone) {
  JournalFixture t;
  const std::string file = FileHead{.format = FileHead::kFormat + 1}.Encode();
  t.Put(kPath, file);
  EXPECT_FALSE(t.TryOpen());
  EXPECT_EQ(t.file(), file);
}

const Uuid kLegacyId = Uuid::FromRandom(5, 6);

std::string LegacyFrame(uint64_t sequence, const std::string& batch) {
  const Offset base(static_cast<int64_t>(sequence));
  std::string records;
  RecordHead{PartitionOf(0), RecordKind::kAppend, base,
             base + 1,       LeaderEpoch(1),      static_cast<uint32_t>(batch.size())}
      .Encode(&records);
  records += batch;
  std::string fields = kLegacyId.ToBytes();
  codec::Writer out(&fields);
  for (const uint64_t each : {sequence, sequence - 1, uint64_t{1}, sequence - 1}) out.Fixed(each);
  out.Fixed(static_cast<uint32_t>(records.size()));
  out.Fixed(codec::Crc32c(records));
  std::string frame = "WJFR";
  codec::Writer(&frame).Fixed(codec::Crc32c(fields));
  frame += fields + records;
  frame.resize(kBlockBytes);
  return frame;
}

void PutLegacyFile(JournalFixture& t, const Batches& batches) {
  std::string file = "weirjrn1" + kLegacyId.ToBytes();
  codec::Writer(&file).Fixed(codec::Crc32c(file));
  file.resize(kBlockBytes);
  for (size_t i = 0; i < batches.size(); ++i) file += LegacyFrame(i + 1, batches[i]);
  file.resize(t.options.bytes);
  t.Put(kPath, file);
}

TEST(Format, ChangesFromLegacyWhereverACrashInterrupts) {
  for (int steps = 0; steps < 200; ++steps) {
    JournalFixture t(steps);
    PutLegacyFile(t, {"first", "second"});
    t.CrashWhileOpening(steps % 25);
    t.Open();
    EXPECT_TRUE(t.file().starts_with("weirjrn2"));
    CommitAndCrash(t, {"new"}, 1);
    t.Open();
    ASSERT_EQ(BatchesOf(t), (Batches{"first", "second"})) << steps;
    ASSERT_EQ(BatchesOf(t, 1), Batches{"new"});
    ASSERT_FALSE(t.journal->has_lost_records());
  }
}

TEST(Format, ChangesFromLegacyWhenBothDiskAndRingAreFull) {
  JournalFixture t;
  PutLegacyFile(t, Batches(14, "old"));
  t.world.capacity = t.world.TotalSize();
  t.Open();
  EXPECT_EQ(BatchesOf(t), Batches(14, "old"));
  CommitAndCrash(t, {"new"});
  t.Open();
  EXPECT_EQ(BatchesOf(t), Batches{"new"});
}

TEST(Format, OfARestoredLegacyFileIgnoresANewerCopyOfTheHead) {
  JournalFixture t;
  PutLegacyFile(t, {"first"});
  t.Open();
  t.journal.reset();
  PutLegacyFile(t, {"first", "second"});
  t.Open();
  EXPECT_EQ(BatchesOf(t), (Batches{"first", "second"}));
}

TEST(Format, ThatIsLegacyLosesOnlyTheCorruptFrame) {
  const Batches all = {"first", "second", "third", "fourth"};
  for (size_t block = 0; block <= all.size(); ++block) {
    for (int way = 0; way < 3; ++way) {
      JournalFixture t;
      PutLegacyFile(t, all);
      if (way == 0) ZeroBlock(t, block);
      if (way == 1) FlipBitOf(t, block == 0 ? "weirjrn1" : all[block - 1]);
      if (way == 2) {
        const std::string other = LegacyFrame(block == 3 ? 1 : 3, all[block == 3 ? 0 : 2]);
        t.Put(kPath, std::string(t.file()).replace(block * kBlockBytes, kBlockBytes, other));
      }
      t.Open();
      Batches kept = all;
      if (block > 0) std::erase(kept, all[block - 1]);
      EXPECT_EQ(BatchesOf(t), kept) << block << " " << way;
      EXPECT_EQ(t.journal->has_lost_records(), block > 0 && block < all.size());
    }
  }
}

}  // namespace
}  // namespace weir::journal
