// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/partition_copy.h"

#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "common/records/batch_builder.h"
#include "storage/features/mirroring/core/control_batches.h"
#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {
namespace {

std::string Batch(int64_t offset, int32_t epoch = 3, int count = 2) {
  records::BatchBuilder builder;
  for (int i = 0; i < count; ++i) builder.Add({1000}, "key", "value");
  std::string batch = builder.Build().ToString();
  records::Stamp(batch.data(), Offset(offset), LeaderEpoch(epoch));
  return batch;
}

// Each batch as "offset@epoch", with a letter for one that has no data.
std::string Outline(const std::vector<Bytes>& runs) {
  std::string outline;
  records::BatchRun run(Join(runs));
  while (const auto batch = run.Next().value()) {
    const records::BatchHeader& header = batch->header;
    outline += std::to_string(header.base_offset.value()) + "@" +
               std::to_string(header.leader_epoch.value());
    if (header.count == 0) outline += "e";
    if (header.is_control()) outline += records::IsProducerReset(header) ? "r" : "a";
    outline += " ";
  }
  return outline;
}

class PartitionCopyTest : public testing::Test {
 protected:
  Step Decide(const std::string& records) {
    const Fetched fetched{Bytes::FromString(records), source, log.end, log.last_epoch};
    return copy.Decide(Inspect(fetched), source, log, rules, now);
  }
  Step DecideTwice(const std::string& records) {
    EXPECT_EQ(Appended(Decide(records)), "");
    return Decide(records);
  }
  static std::string Appended(const Step& step) {
    const auto* append = std::get_if<Append>(&step);
    return append != nullptr ? Outline(append->runs) : "no append";
  }
  static Cause CauseOf(const Step& step) {
    const auto* problem = std::get_if<Problem>(&step);
    return problem != nullptr ? problem->cause : Causes::CAUSE_UNSPECIFIED;
  }

  SourceLog source{Offset(0), Offset(100), LeaderEpoch(5)};
  LocalLog log{Offset(10), LeaderEpoch(1005), LeaderEpoch(3)};
  CopyRules rules;
  WallTime now{50'000};
  PartitionCopy copy;
};

TEST_F(PartitionCopyTest, AppendsWholeBatchesUnchanged) {
  const std::string whole = Batch(10) + Batch(12, 5);
  for (const size_t cut : {0U, 5U, 40U, 70U}) {
    const Step step = Decide(whole + Batch(14, 5).substr(0, cut));
    EXPECT_EQ(Join(std::get<Append>(step).runs).view(), whole) << cut;
  }
}

TEST_F(PartitionCopyTest, StopsBeforeABatchThatCannotBeStored) {
  std::string flipped = Batch(12);
  flipped.back() ^= 1;
  std::string old_format = Batch(12).substr(0, 30);
  old_format[16] = 1;
  records::BatchHeader header = *records::ParseHeader(Batch(12));
  const std::string no_records = records::AssembleBatch(header, "garbage").ToString();
  for (const std::string& bad :
       {flipped, old_format, no_records, Batch(12, 6), Batch(99), Batch(4)}) {
    log.end = Offset(10);
    EXPECT_EQ(Appended(Decide(Batch(10) + bad)), "10@3 ");
    log.end = Offset(12);
    EXPECT_EQ(CauseOf(Decide(bad)), Causes::CAUSE_INVALID_BATCH);
  }
}

TEST_F(PartitionCopyTest, ABatchAcrossTheLogEndIsADivergence) {
  EXPECT_EQ(CauseOf(Decide(Batch(9))), Causes::CAUSE_DIVERGED);
}

TEST_F(PartitionCopyTest, BelievesAGapOnlyIfALaterBatchOrASecondFetchConfirmsIt) {
  EXPECT_EQ(Appended(Decide(Batch(20) + Batch(22))), "20@3 22@3 ");
  EXPECT_EQ(Appended(Decide(Batch(10) + Batch(44) + Batch(14))), "10@3 ");
  EXPECT_EQ(Appended(Decide(Batch(42))), "");
  EXPECT_EQ(Appended(DecideTwice(Batch(20))), "20@3 ");
}

TEST_F(PartitionCopyTest, GivesABatchWithoutAnEpochThatOfTheOneBefore) {
  source.leader_epoch = kNoLeaderEpoch;
  EXPECT_EQ(Appended(Decide(Batch(10, -1) + Batch(12, 4) + Batch(14, -1))), "10@3 12@4 14@4 ");
}

TEST_F(PartitionCopyTest, HasItsOwnEpochRaisedBeforeTheSourcesComesClose) {
  source.leader_epoch = LeaderEpoch(600);
  EXPECT_EQ(Appended(Decide(Batch(10, 505))), "10@505 ");
  EXPECT_EQ(std::get<RaiseEpoch>(Decide(Batch(10, 506))).source_epoch, LeaderEpoch(600));
}

TEST_F(PartitionCopyTest, PassesExpiredOffsetsOnlyOnceTheyAreRecorded) {
  source.start = Offset(50);
  log.open_transactions = {{ProducerId(7), ProducerEpoch(0)}, {ProducerId(8), ProducerEpoch(0)}};
  const std::string batches = Batch(50, 5) + Batch(52, 5);
  EXPECT_EQ(CauseOf(Decide(batches)), Causes::CAUSE_EXPIRED);
  EXPECT_EQ(copy.FetchOffset(log.end), Offset(50));
  rules.skips_expired = true;
  EXPECT_EQ(std::get<Skip>(Decide(batches)).end, Offset(50));
  rules.stored = {.gap_start = Offset(10), .gap_end = Offset(50)};
  EXPECT_EQ(Appended(Decide(batches)), "10@3a 11@3a 50@5 52@5 ");
}

TEST_F(PartitionCopyTest, LosesNothingIfTheSourceBeginsInsideTheNextBatch) {
  source.start = Offset(11);
  EXPECT_EQ(Appended(Decide(Batch(10))), "10@3 ");
}

TEST_F(PartitionCopyTest, EndsWhereAnEmptiedSourceDoes) {
  log = {Offset(0), LeaderEpoch(1005)};
  source.start = Offset(100);
  EXPECT_EQ(Appended(DecideTwice("")), "99@0e ");
  EXPECT_EQ(copy.Lag(Offset(0)), 1);
  EXPECT_EQ(copy.Lag(Offset(100)), 0);
}

TEST_F(PartitionCopyTest, AnEmptyLogThatAnEarlierLeaderFoundCompleteMayNotBeginAnywhere) {
  log = {Offset(0), LeaderEpoch(1005)};
  source.start = Offset(50);
  rules.mirrored_since = {10'000};
  copy.recovery_point().RaiseTo({10'000});
  EXPECT_EQ(Appended(Decide(Batch(50) + Batch(52))), "50@3 52@3 ");
  copy.recovery_point().RaiseTo({20'000});
  EXPECT_EQ(CauseOf(Decide(Batch(50) + Batch(52))), Causes::CAUSE_EXPIRED);
}

TEST_F(PartitionCopyTest, StopsAtAGapIfTombstonesMayHaveExpiredMeanwhile) {
  rules.delete_retention_ms = 10'000;
  copy.recovery_point().RaiseTo({39'000});
  EXPECT_EQ(Appended(Decide(Batch(10))), "10@3 ");
  EXPECT_EQ(CauseOf(Decide(Batch(20) + Batch(22))), Causes::CAUSE_EXPIRED);
  copy.recovery_point().RaiseTo({41'000});
  EXPECT_EQ(Appended(Decide(Batch(20) + Batch(22))), "20@3 22@3 ");
}

TEST_F(PartitionCopyTest, OnlyAFirstCopySkipsWhatExpiresWithoutConsent) {
  struct Row {
    CopyRules rules;
    int64_t caught_up_ms = 0;
    bool skips = false;
  };
  source.start = Offset(50);
  for (const Row& row : std::vector<Row>{{{.never_caught_up = true}, 0, true},
                                         {{.never_caught_up = true}, 1},
                                         {{.never_caught_up = false}},
                                         {{.is_compacted = true, .never_caught_up = true}},
                                         {{.never_caught_up = true, .stored = {.gap_at = {1}}}}}) {
    copy = {};
    copy.recovery_point().RaiseTo({row.caught_up_ms});
    rules = row.rules;
    EXPECT_EQ(std::holds_alternative<Skip>(Decide(Batch(50) + Batch(52))), row.skips);
  }
}

TEST_F(PartitionCopyTest, NeverLetsALaterMarkerDecideAnOpenTransaction) {
  rules = {.skips_expired = true, .delete_retention_ms = 10'000};
  EXPECT_EQ(Appended(Decide(Batch(20) + Batch(22))), "20@3 22@3 ");
  log.open_transactions = {{ProducerId(7), ProducerEpoch(0)}, {ProducerId(8), ProducerEpoch(0)}};
  EXPECT_EQ(CauseOf(Decide(Batch(20) + Batch(22))), Causes::CAUSE_EXPIRED);
  rules.delete_retention_ms = 1'000'000;
  EXPECT_EQ(CauseOf(Decide(Batch(20) + Batch(22))), Causes::CAUSE_EXPIRED);
  source.start = Offset(11);
  EXPECT_EQ(CauseOf(Decide(Batch(11) + Batch(13))), Causes::CAUSE_EXPIRED);
}

TEST(RecoveryPoint, AdvancesUnderSteadyWritesAndNotWithoutCommits) {
  RecoveryPoint point;
  point.ObserveSource(Offset(10), LeaderEpoch(1), {1000});
  point.ObserveSource(Offset(20), LeaderEpoch(1), {2000});
  point.ObserveCommit(Offset(9));
  EXPECT_EQ(point.time().ms, 0);
  point.ObserveCommit(Offset(10));
  EXPECT_EQ(point.time().ms, 1000);
  point.ObserveSource(Offset(30), LeaderEpoch(1), {3000});
  point.ObserveCommit(Offset(25));
  EXPECT_EQ(point.time().ms, 2000);
  point.ObserveCommit(Offset(30));
  EXPECT_EQ(point.time().ms, 3000);
  EXPECT_FALSE(point.is_behind());
}

TEST(RecoveryPoint, CountsAnIdleLeaderOnlyWhileItIsKnownToHaveLed) {
  RecoveryPoint point;
  const auto copy = [&](int64_t end, int32_t epoch, int64_t at_ms) {
    point.ObserveSource(Offset(end), LeaderEpoch(epoch), {at_ms});
    point.ObserveCommit(Offset(end));
    return point.confirmed_time().ms;
  };
  EXPECT_EQ(copy(10, 1, 1000), 0);
  EXPECT_EQ(copy(20, 1, 2000), 1000) << "a high watermark that rises confirms the leader";
  point.ConfirmLeader(LeaderEpoch(1), {2500});
  EXPECT_EQ(point.confirmed_time().ms, 2000);
  EXPECT_EQ(copy(20, 1, 3000), 2500);
  point.ConfirmLeader(LeaderEpoch(2), {5000});
  EXPECT_EQ(copy(20, 1, 4000), 2500) << "another leader may have taken records";
  EXPECT_EQ(copy(25, 2, 4500), 4500);
}

TEST(SealingBatches, AbortEachTransactionAndThenResetTheProducers) {
  const std::vector<records::ProducerLife> open = {{ProducerId(7), ProducerEpoch(2)}};
  EXPECT_EQ(Outline({SealingBatches(open, Offset(8), LeaderEpoch(1000), {})}), "8@1000a 9@1000er ");
}

TEST(Filters, AStarStandsForAnyText) {
  EXPECT_TRUE(Matches("*", ""));
  EXPECT_TRUE(Matches("a*b*b", "a.b.b"));
  EXPECT_FALSE(Matches("a*b*b", "a.b"));
  EXPECT_FALSE(Matches("ab*ba", "aba"));
  EXPECT_FALSE(Matches("a.b", "axb"));
  admin::v1::MirrorSpec spec;
  spec.add_excluded_topics("tmp-*");
  EXPECT_TRUE(CopiesTopic(spec, "orders"));
  EXPECT_FALSE(CopiesTopic(spec, "tmp-1"));
  EXPECT_FALSE(CopiesTopic(spec, "__consumer_offsets"));
  EXPECT_TRUE(CopiesTopic(spec, "_confluent-ksql-default__command_topic"));
  EXPECT_TRUE(CopiesTopic(spec, "__amazon_msk_connect_offsets_a"));
  EXPECT_TRUE(LeavesOutAsInternal(spec, "_schemas"));
  spec.add_topics("_schemas");
  EXPECT_TRUE(CopiesTopic(spec, "_schemas"));
}

}  // namespace
}  // namespace weir::mirror
