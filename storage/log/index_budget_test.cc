// SPDX-License-Identifier: Apache-2.0
#include "storage/log/index_budget.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

SegmentPointer SegmentWithEntries(uint32_t entries) {
  auto segment = std::make_shared<Segment>(Offset(0));
  segment->file.fold.offset_entries = entries;
  return segment;
}

TEST(IndexBudget, EvictsTheOldestClosedIndexesThatDoNotFit) {
  IndexBudget budget(200'000);
  std::vector<SegmentPointer> segments;
  for (int i = 0; i < 4; ++i) {
    segments.push_back(SegmentWithEntries(1000));
    budget.AddClosed(segments.back());
  }
  EXPECT_FALSE(segments[0]->indexes);
  EXPECT_FALSE(segments[1]->indexes);
  EXPECT_TRUE(segments[2]->indexes);
  EXPECT_TRUE(segments[3]->indexes);
}

TEST(IndexBudget, KeepsTheIndexThatIsAboutToBeUsed) {
  IndexBudget budget(1);
  const SegmentPointer segment = SegmentWithEntries(1000);
  budget.AddClosed(segment);
  budget.AddClosed(segment);
  EXPECT_TRUE(segment->indexes);
}

TEST(IndexBudget, LimitsActiveSegmentsOnlyWhileTheyHaveTooManyEntriesTogether) {
  IndexBudget budget(192'000);
  budget.AddLog();
  budget.AddLog();
  budget.CountActive(0, 900);
  EXPECT_FALSE(budget.ActiveEntriesMax());
  budget.CountActive(0, 200);
  EXPECT_EQ(budget.ActiveEntriesMax().value_or(0), 500U);
  budget.RemoveLog(200);
  EXPECT_FALSE(budget.ActiveEntriesMax());
}

// Every batch gets an index entry, and the budget is always used up.
class TightIndexBudget : public ::testing::Test {
 protected:
  static constexpr int64_t kBatches = 600;

  TightIndexBudget() {
    fixture_.options.index_interval_bytes = 1;
    fixture_.index_budget = std::make_shared<IndexBudget>(1);
  }

  // Timestamps rise overall, but not from each batch to the next.
  static int64_t TimeOf(int64_t offset) { return 1000 + (offset * 10) + (offset * 7919 % 97); }

  void AppendUpTo(int64_t end) {
    for (int64_t offset = fixture_.log->end().value(); offset < end; ++offset) {
      records::BatchBuilder builder;
      builder.Add({TimeOf(offset)}, std::nullopt, std::to_string(offset));
      ASSERT_TRUE(fixture_.Append(builder.Build()));
    }
    fixture_.world.RunAll();
  }

  void ExpectExactLookups() {
    const int64_t end = fixture_.log->end().value();
    for (int64_t offset = 0; offset < end; offset += 7) {
      const Result<Bytes> read = fixture_.Read(offset, end, 1);
      ASSERT_TRUE(read) << read.error();
      EXPECT_EQ(records::ParseHeader(read->view()).value().base_offset, Offset(offset));
      int64_t first = 0;
      while (TimeOf(first) < TimeOf(offset)) ++first;
      EXPECT_EQ(fixture_.OffsetForTime(TimeOf(offset)).value_or(TimedOffset{}).offset,
                Offset(first));
    }
  }

  std::string* IndexFile() {
    return fixture_.world.Find(std::string(kFolder) + "/" + IndexName(Offset(0)));
  }

  LogFixture fixture_;
};

TEST_F(TightIndexBudget, ThinsTheActiveIndexAndStillFindsOffsetsAndTimes) {
  fixture_.Open();
  AppendUpTo(kBatches);
  fixture_.Upkeep(0);
  ExpectExactLookups();
  fixture_.Close();
  fixture_.Open();
  ExpectExactLookups();
  // An index that did not match its checksum would have been rebuilt with all entries.
  ASSERT_NE(IndexFile(), nullptr);
  EXPECT_LE(IndexFile()->size(), IndexBudget::kEntriesMin * OffsetIndex::kEntryBytes);
}

TEST_F(TightIndexBudget, LeavesTheIndexAloneWhileThereIsMemory) {
  fixture_.index_budget = std::make_shared<IndexBudget>(1 << 20);
  fixture_.Open();
  AppendUpTo(kBatches);
  fixture_.Upkeep(0);
  fixture_.Close();
  ASSERT_NE(IndexFile(), nullptr);
  EXPECT_GT(IndexFile()->size(), IndexBudget::kEntriesMin * OffsetIndex::kEntryBytes);
}

TEST_F(TightIndexBudget, AThinnedLogSurvivesCheckpointsATruncationAndACrash) {
  fixture_.options.recovery_bytes = 8 << 10;
  fixture_.Open();
  for (int64_t end = 200; end <= kBatches; end += 200) {
    AppendUpTo(end);
    fixture_.Upkeep(0);
  }
  ASSERT_TRUE(fixture_.Truncate(333));
  ExpectExactLookups();
  AppendUpTo(kBatches);
  fixture_.Upkeep(0);
  fixture_.Crash();
  fixture_.Open();
  EXPECT_EQ(fixture_.log->end(), Offset(kBatches));
  ExpectExactLookups();
}

TEST_F(TightIndexBudget, ReadsAClosedIndexAgainAfterAnotherLogEvictedIt) {
  fixture_.options.roll.bytes = 4 << 10;
  fixture_.Open();
  AppendUpTo(100);
  const SegmentPointer other = SegmentWithEntries(1);
  fixture_.index_budget->AddClosed(other);
  ASSERT_TRUE(fixture_.Read(0, 1));
  EXPECT_FALSE(other->indexes);
  ExpectExactLookups();
}

}  // namespace
}  // namespace weir::log
