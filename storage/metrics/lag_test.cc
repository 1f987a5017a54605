// SPDX-License-Identifier: Apache-2.0
#include "storage/metrics/lag.h"

#include <gtest/gtest.h>

namespace weir::metrics {
namespace {

using enum Lag::Doubt;

Reader At(int64_t next) { return {PartitionId(), Offset(next)}; }

LagSurvey SurveyOf(LogRange range) { return {.ranges = {{PartitionId(), range}}}; }

TEST(Lag, IsADifferenceOfOffsetsWhereEachIsARecord) {
  const LagSurvey survey = SurveyOf({Offset(10), Offset(50), Offset(10)});
  EXPECT_FALSE(survey.SpanToCount(At(20)));
  EXPECT_EQ(survey.LagOf(At(20)), Lag{30});
  EXPECT_EQ(survey.LagOf(At(3)), Lag{40});
  EXPECT_EQ(survey.LagOf(At(50)), Lag{0});
}

TEST(Lag, SaysWhyItIsNotExact) {
  const LagSurvey dense = SurveyOf({Offset(10), Offset(50), Offset(10)});
  EXPECT_EQ(dense.LagOf(At(-1)), (Lag{40, kNoCommit}));
  EXPECT_EQ(dense.LagOf(At(51)), (Lag{0, kPastEnd}));
  EXPECT_EQ(SurveyOf({Offset(10), Offset(50)}).LagOf(At(20)), (Lag{30, kUncounted}));
  EXPECT_EQ(SurveyOf({Offset(10), Offset(10)}).LagOf(At(-1)), Lag{0});
  EXPECT_EQ(LagSurvey().LagOf(At(20)), Lag::Unknown(kNoLeader));
}

TEST(Lag, AddsWhatAnOpenTransactionHoldsBackToWhatTheLeaderCounted) {
  LagSurvey survey = SurveyOf({Offset(0), Offset(50), Offset::Max(), Offset(40)});
  EXPECT_EQ(survey.SpanToCount(At(20)).value_or(LagSurvey::Span()).end, Offset(40));
  survey.counts[At(20)].set_records(7);
  EXPECT_EQ(survey.LagOf(At(20)), (Lag{17, kOpenTransaction}));
  EXPECT_EQ(survey.LagOf(At(45)), (Lag{5, kOpenTransaction}));
}

TEST(Lag, OfAGroupSaysThatItLeavesOutAbortedRecordsAndItsUpperBoundIncludesThem) {
  const auto lag = [](Isolation isolation, bool is_exact) {
    const Reader reader{PartitionId(), Offset(20), isolation};
    LagSurvey survey = SurveyOf({Offset(0), Offset(50)});
    survey.counts[reader].set_records(7);
    survey.counts[reader].set_is_exact(is_exact);
    survey.counts[reader].set_has_aborted(true);
    return survey.LagOf(reader);
  };
  EXPECT_EQ(lag(Isolation::kCommitted, true), Lag{7});
  EXPECT_EQ(lag(Isolation::kUnknown, true), (Lag{7, kAborted}));
  EXPECT_EQ(lag(Isolation::kUnknown, false), (Lag{30, kUncounted}));
}

TEST(Lag, OfAQueueIsABoundWhileSomeOfItsUnfinishedRecordsMayBeDeleted) {
  const auto depth = [](int64_t log_start) {
    return SurveyOf({Offset(log_start), Offset(50), Offset(0)}).DepthOf(At(40), Offset(20), 5);
  };
  EXPECT_EQ(depth(20), Lag{15});
  EXPECT_EQ(depth(37), (Lag{13, kUncounted}));
  EXPECT_EQ(depth(45), Lag{5});
  const LogRange compacted{.high_watermark = Offset(40), .may_have_gaps = true};
  EXPECT_EQ(SurveyOf(compacted).DepthOf(At(40), Offset(20), 5), (Lag{5, kUncounted}));
}

}  // namespace
}  // namespace weir::metrics
