// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/moves/copy_step.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <utility>

namespace weir::broker {
namespace {

using enum CopyStep::Kind;

struct TestLog {
  TestLog(int64_t from, int64_t to, std::initializer_list<std::pair<int32_t, int64_t>> runs)
      : start(from), end(to) {
    for (const auto& [epoch, first] : runs) epochs.Assign(LeaderEpoch(epoch), Offset(first));
  }

  Offset start;
  Offset end;
  EpochHistory<LeaderEpoch, Offset> epochs;
};

CopyStep Next(const TestLog& source, const TestLog& copy) {
  return NextCopyStep({source.start, source.end, source.epochs},
                      {copy.start, copy.end, copy.epochs});
}

CopyStep StepTo(CopyStep::Kind kind, int64_t offset) { return {kind, Offset(offset)}; }

TEST(CopyStep, AppendsUntilTheCopyIsComplete) {
  const TestLog source(0, 20, {{1, 0}, {3, 10}});
  EXPECT_EQ(Next(source, {0, 0, {}}), StepTo(kAppend, 0));
  EXPECT_EQ(Next(source, {0, 10, {{1, 0}}}), StepTo(kAppend, 10));
  EXPECT_EQ(Next(source, source), CopyStep());
}

TEST(CopyStep, FollowsTheStartOfTheSource) {
  const TestLog source(8, 20, {{1, 8}});
  EXPECT_EQ(Next(source, {0, 7, {{1, 0}}}), StepTo(kRestart, 8));
  EXPECT_EQ(Next(source, {0, 20, {{1, 0}}}), StepTo(kDeleteBefore, 8));
  EXPECT_EQ(Next(source, {9, 20, {{1, 9}}}), StepTo(kRestart, 8));
}

TEST(CopyStep, TruncatesWhatTheSourceHasLost) {
  EXPECT_EQ(Next({0, 12, {{1, 0}}}, {0, 15, {{1, 0}}}), StepTo(kTruncate, 12));
  EXPECT_EQ(Next({0, 30, {{1, 0}, {2, 12}}}, {0, 15, {{1, 0}}}), StepTo(kTruncate, 12));
  EXPECT_EQ(Next({0, 30, {{1, 0}, {3, 14}}}, {0, 15, {{1, 0}, {2, 9}}}), StepTo(kTruncate, 9));
}

TEST(CopyStep, RestartsIfTheSourceHasNoneOfItsEpochs) {
  EXPECT_EQ(Next({10, 30, {{4, 10}}}, {0, 15, {{1, 0}}}), StepTo(kRestart, 10));
  EXPECT_EQ(Next({10, 10, {}}, {10, 15, {{1, 10}}}), StepTo(kRestart, 10));
  EXPECT_EQ(Next({10, 10, {}}, {10, 10, {}}), CopyStep());
}

}  // namespace
}  // namespace weir::broker
