// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/bench_options.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(BenchOptions, TakeARateOfRecordsOrOfBytes) {
  EXPECT_EQ(TrialOf({.rate = "20k"})->schedule.rate, 20000);
  EXPECT_EQ(TrialOf({.size = "500", .rate = "5MB/s"})->schedule.rate, 10000);
  for (const char* rate : {"fast", "-1", "0.1", "1e14"})
    EXPECT_FALSE(TrialOf({.rate = rate})) << rate;
}

TEST(BenchOptions, EndARunThatNamesNoEnd) {
  EXPECT_EQ(TrialOf({})->schedule.Total(), 1'000'000);
  EXPECT_EQ(TrialOf({.rate = "10"})->schedule.Total(), 100);
  EXPECT_EQ(TrialOf({.records = 500, .rate = "10"})->schedule.Total(), 500);
  EXPECT_EQ(TrialOf({.duration = "1.5m", .rate = "10"})->schedule.Total(), 900);
}

TEST(BenchOptions, LeaveRoomForTheStamp) {
  EXPECT_TRUE(TrialOf({.size = "15"}));
  EXPECT_FALSE(TrialOf({.kind = Trial::Kind::kEndToEnd, .size = "15"}));
}

}  // namespace
}  // namespace weir::cli
