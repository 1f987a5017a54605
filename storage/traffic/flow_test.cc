// SPDX-License-Identifier: Apache-2.0
#include "storage/traffic/flow.h"

#include <gtest/gtest.h>

#include <chrono>

namespace weir::traffic {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Flow, ShowsASteadyRateAfter75SecondsWheneverItBegan) {
  for (int start_s = 0; start_s < 200; start_s += 7) {
    Flow flow;
    for (int tenths = 1; tenths <= 2000; ++tenths) {
      const Instant now = Instant() + seconds(start_s) + milliseconds(100 * tenths);
      flow.Add(1, 4000, now);
      if (tenths < 750) continue;
      ASSERT_NEAR(flow.BytesPerSecond(now), 40'000, 100) << start_s << " " << tenths;
    }
  }
}

TEST(Flow, SpreadsABurstOverAMinuteAndThenForgetsIt) {
  Flow flow;
  for (const int start_s : {20, 100, 100'000}) {
    const Instant start = Instant() + seconds(start_s);
    flow.Add(1, 6000, start);
    EXPECT_EQ(flow.BytesPerSecond(start), 100);
    EXPECT_EQ(flow.BytesPerSecond(start + seconds(45)), 100);
    EXPECT_EQ(flow.BytesPerSecond(start + seconds(75)), 0);
  }
  EXPECT_EQ(flow.bytes(), 18'000);
}

}  // namespace
}  // namespace weir::traffic
