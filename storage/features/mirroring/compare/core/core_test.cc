// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/batch_rewriter.h"
#include "storage/features/mirroring/compare/core/batch_comparison.h"
#include "storage/features/mirroring/compare/core/removal.h"

namespace weir::mirror {
namespace {

using records::Compression;

// It has a record for each letter. Compaction has removed those that are '-'.
std::string BatchAt(int64_t base, const std::string& values, int32_t epoch = 0,
                    Compression compression = Compression::kNone) {
  records::BatchBuilder builder;
  for (const char value : values) builder.Add({1000}, "key", std::string(1, value));
  const Bytes whole = builder.Build();
  const records::BatchHeader header = *records::ParseHeader(whole.view());
  records::BatchHeader wanted = header;
  wanted.attributes = static_cast<int16_t>(compression);
  records::BatchRewriter rewriter(wanted, codec::kUsualLevel, records::kBatchBytesMax);
  records::RecordScanner scanner(header, whole.view());
  while (const auto record = scanner.Next()) {
    if (values[static_cast<size_t>(record->index)] != '-') rewriter.Add(*record, scanner);
  }
  std::string batch = rewriter.Finish()->ToString();
  records::Stamp(batch.data(), Offset(base), LeaderEpoch(epoch));
  return batch;
}

ComparisonTally Compare(const std::string& local, const std::string& source,
                        const ComparisonRules& rules = {}, int64_t from = 0, int64_t to = 100) {
  return CompareSlices({Bytes::FromString(local), Offset(to)},
                       {Bytes::FromString(source), Offset(to)}, Offset(from), Offset(to), rules);
}

void ExpectDifference(const ComparisonTally& tally, int64_t offset, const std::string& words) {
  ASSERT_TRUE(tally.difference) << words;
  EXPECT_EQ(tally.difference->offset, Offset(offset));
  EXPECT_TRUE(tally.difference->message.contains(words)) << tally.difference->message;
}

constexpr ComparisonRules kCompacted{.is_local_compacted = true, .is_source_compacted = true};

TEST(BatchComparison, CountsEqualBatchesWithinItsRange) {
  const std::string log = BatchAt(0, "ab") + BatchAt(2, "cd") + BatchAt(4, "e");
  const ComparisonTally all = Compare(log, log);
  EXPECT_FALSE(all.difference);
  EXPECT_EQ(all.batch_count, 3);
  EXPECT_EQ(all.bytes, std::ssize(log));
  EXPECT_EQ(all.uncompared_offsets, 0);
  const ComparisonTally part = Compare(log, BatchAt(2, "cd"), {}, 3, 4);
  EXPECT_FALSE(part.difference);
  EXPECT_EQ(part.batch_count, 1);
}

TEST(BatchComparison, NamesTheFirstRecordThatDiffers) {
  const ComparisonTally tally = Compare(BatchAt(0, "a") + BatchAt(1, "bcd") + BatchAt(4, "e"),
                                        BatchAt(0, "a") + BatchAt(1, "bXd") + BatchAt(4, "Y"));
  ExpectDifference(tally, 2, "other records");
  EXPECT_EQ(tally.batch_count, 1);
  ExpectDifference(Compare(BatchAt(0, "ab"), BatchAt(0, "a") + BatchAt(1, "b"), kCompacted), 0,
                   "other lengths");
}

TEST(BatchComparison, LooksAtEpochsOnlyIfAsked) {
  EXPECT_FALSE(Compare(BatchAt(0, "a", 1), BatchAt(0, "a", 2)).difference);
  const ComparisonRules rules{.compares_epochs = true};
  ExpectDifference(Compare(BatchAt(0, "a", 1), BatchAt(0, "a", 2), rules), 0, "leader epochs");
  EXPECT_FALSE(Compare(BatchAt(0, "a", 1), BatchAt(0, "a", -1), rules).difference);
}

TEST(BatchComparison, ComparesThinnedBatchesRecordByRecord) {
  const ComparisonTally tally = Compare(BatchAt(0, "a-c-") + BatchAt(4, "--") + BatchAt(6, "g"),
                                        BatchAt(0, "-bc-") + BatchAt(4, "ef"), kCompacted);
  EXPECT_FALSE(tally.difference);
  EXPECT_EQ(tally.batch_count, 0);
  EXPECT_EQ(tally.record_count, 1);
  EXPECT_EQ(tally.uncompared_offsets, 5);
  ExpectDifference(Compare(BatchAt(0, "a-c"), BatchAt(0, "-bX"), kCompacted), 2, "other records");
}

TEST(BatchComparison, SeesThroughAnotherCompression) {
  const ComparisonTally tally = Compare(BatchAt(0, "ab"), BatchAt(0, "ab", 0, Compression::kLz4));
  EXPECT_FALSE(tally.difference);
  EXPECT_EQ(tally.batch_count, 1);
}

TEST(BatchComparison, AMissingRecordNeedsCompactionOrARecordedGap) {
  const std::string whole = BatchAt(0, "a") + BatchAt(1, "bc") + BatchAt(3, "d");
  const std::string lacking = BatchAt(0, "a") + BatchAt(3, "d");
  ExpectDifference(Compare(lacking, whole), 1, "this cluster lacks");
  ExpectDifference(Compare(lacking, whole, {.is_source_compacted = true}), 1, "this cluster lacks");
  ExpectDifference(Compare(whole, lacking), 1, "the source lacks");
  ExpectDifference(Compare(BatchAt(0, "a-c"), BatchAt(0, "abc")), 1, "this cluster lacks");
  const ComparisonTally skipped =
      Compare(lacking, whole, {.gap_start = Offset(1), .gap_end = Offset(3)});
  EXPECT_FALSE(skipped.difference);
  EXPECT_EQ(skipped.uncompared_offsets, 2);
}

TEST(BatchComparison, DoesNotTrustTheSourcesChecksum) {
  std::string corrupt = BatchAt(0, "abc");
  corrupt[corrupt.size() - 2] = 'X';
  ExpectDifference(Compare(BatchAt(0, "abc"), corrupt), 0, "corrupt");
}

TEST(SliceOfFetch, KeepsOnlyWholeBatchesInOrder) {
  const auto slice_of = [](const std::string& records, int64_t offset) {
    return SliceOfFetch(Bytes::FromString(records), Offset(offset));
  };
  const std::string first = BatchAt(5, "ab");
  const std::string second = BatchAt(7, "c");
  EXPECT_EQ(slice_of(first + second, 6).value()->next, Offset(8));
  EXPECT_EQ(slice_of(first + second.substr(0, 65), 6).value()->batches.view(), first);
  EXPECT_EQ(slice_of(second + first, 7).value()->batches.view(), second);
  EXPECT_FALSE(slice_of(first.substr(0, 30), 5).value());
  EXPECT_EQ(slice_of(first, 7).error().code, ErrorCode::kCorruptMessage);
  std::string old = first.substr(0, 40);
  old[records::kStampedBytes] = 1;
  EXPECT_EQ(slice_of(old, 5).error().code, ErrorCode::kUnsupportedForMessageFormat);
}

// The log has the offsets from 10 up to 100.
RemovalInput SharedUpTo(int64_t end) {
  return {.local = {Offset(10), Offset(95), Offset(100)}, .shared_end = Offset(end)};
}

TEST(Removal, CountsWhatTheLogHasAfterTheSharedEnd) {
  EXPECT_FALSE(PlanRemoval(SharedUpTo(100))->truncate_to);
  EXPECT_EQ(PlanRemoval(SharedUpTo(100))->offset_count(), 0);
  EXPECT_EQ(PlanRemoval(SharedUpTo(60))->truncate_to, Offset(60));
  EXPECT_EQ(PlanRemoval(SharedUpTo(60))->offset_count(), 40);
  EXPECT_EQ(PlanRemoval(SharedUpTo(0))->truncate_to, Offset(0));
  EXPECT_EQ(PlanRemoval(SharedUpTo(0))->offset_count(), 90);
}

TEST(Removal, OfACompactedLogCountsTheFrontIfTheSourceLacksIt) {
  RemovalInput input = SharedUpTo(60);
  input.is_compacted = true;
  input.source_start = Offset(10);
  EXPECT_TRUE(PlanRemoval(input)->is_copied_again);
  EXPECT_EQ(PlanRemoval(input)->truncate_to, Offset(0));
  EXPECT_EQ(PlanRemoval(input)->offset_count(), 40);
  input.source_start = Offset(11);
  EXPECT_EQ(PlanRemoval(input)->offset_count(), 90);
  input.shared_end = Offset(100);
  EXPECT_FALSE(PlanRemoval(input)->is_copied_again);
}

TEST(Removal, NeverReachesIntoTheBucket) {
  const metadata::RemoteLog remote{.is_active = true, .start = Offset(10), .end = Offset(60)};
  RemovalInput input = SharedUpTo(60);
  input.is_compacted = true;
  input.remote_log = &remote;
  input.is_uploading = true;
  EXPECT_EQ(PlanRemoval(input)->truncate_to, Offset(60));
  EXPECT_FALSE(PlanRemoval(input)->is_copied_again);
  input.shared_end = Offset(59);
  EXPECT_TRUE(PlanRemoval(input).error().message.contains("delete it here"));
}

TEST(Removal, DoesNotTrustTheUploadedPartOfALogThatWasCompactedFurther) {
  const metadata::RemoteLog remote{.is_active = true, .start = Offset(10), .end = Offset(30)};
  RemovalInput input = SharedUpTo(60);
  input.is_compacted = input.is_uploading = input.local.may_be_compacted_beyond_bucket = true;
  input.remote_log = &remote;
  EXPECT_FALSE(PlanRemoval(input));
}

TEST(Removal, GoesBackToATransactionThatOnlyThisLogHasAborted) {
  RemovalInput input = SharedUpTo(60);
  input.aborted_here = {Offset(40), Offset(50)};
  input.at_source.aborted = {Offset(40)};
  EXPECT_EQ(PlanRemoval(input)->truncate_to, Offset(50));
  EXPECT_EQ(PlanRemoval(input)->resume_at, Offset(50));
  input.at_source.aborted.emplace(50);
  EXPECT_EQ(PlanRemoval(input)->truncate_to, Offset(60));
}

}  // namespace
}  // namespace weir::mirror
