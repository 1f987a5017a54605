// SPDX-License-Identifier: Apache-2.0
#include "storage/session/clock_comparison.h"

#include <gtest/gtest.h>

namespace weir::session {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int64_t kWallMs = 1'767'225'600'000;

class HandClock final : public host::Clock {
 public:
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return wall; }
  void Pass(milliseconds time) {
    now = now + time;
    wall.ms += time.count();
  }

  Instant now{9'000'000'000};
  WallTime wall{kWallMs};
};

class ClockComparisonTest : public testing::Test {
 protected:
  // What the next heartbeat asks; nothing where it asks nothing.
  std::optional<node::v1::ClockQuestion> Asked() {
    node::v1::Heartbeat heartbeat;
    clocks.Ask(&heartbeat);
    return heartbeat.has_clock() ? std::optional(heartbeat.clock()) : std::nullopt;
  }
  static node::v1::ClockAnswer Answer(int64_t time_ms, std::optional<int64_t> agreed_ahead_ms) {
    node::v1::ClockAnswer answer;
    answer.set_time_ms(time_ms);
    if (agreed_ahead_ms) answer.set_agreed_ahead_ms(*agreed_ahead_ms);
    answer.set_bound_ms(60'000);
    return answer;
  }

  HandClock clock;
  ClockComparison clocks{clock};
};

TEST_F(ClockComparisonTest, SaysHowFarAheadItIsOnceItWasAnswered) {
  clocks.Begin();
  auto first = Asked();
  ASSERT_TRUE(first);
  EXPECT_FALSE(first->has_ahead_ms());
  EXPECT_FALSE(Asked()) << "one question at a time";
  clock.Pass(milliseconds(200));
  // It was 1000 ms earlier there, half of the way ago.
  auto known = clocks.Answered(Answer(kWallMs + 100 - 1000, std::nullopt));
  ASSERT_TRUE(known);
  EXPECT_FALSE(known->agreed);
  auto second = Asked();
  ASSERT_TRUE(second) << "at once, while nothing is agreed on";
  EXPECT_EQ(second->ahead_ms(), 1000);
}

TEST_F(ClockComparisonTest, KnowsWhatIsAgreedOn) {
  clocks.Begin();
  ASSERT_TRUE(Asked());
  clock.Pass(milliseconds(20));
  auto known = clocks.Answered(Answer(5'000'000, 700));
  ASSERT_TRUE(known && known->agreed);
  EXPECT_EQ(known->agreed->at, clock.now);
  EXPECT_EQ(known->agreed->wall, WallTime{5'000'710});
  EXPECT_EQ(known->agreed->bound, std::chrono::minutes(1));
  EXPECT_FALSE(Asked());
  clock.Pass(seconds(1));
  EXPECT_TRUE(Asked());
  clocks.Begin();
  EXPECT_FALSE(Asked()->has_ahead_ms()) << "another controller counts otherwise";
}

TEST_F(ClockComparisonTest, TakesNoAnswerThatCameLateOrUnasked) {
  clocks.Begin();
  EXPECT_FALSE(clocks.Answered(Answer(kWallMs, 0)));
  ASSERT_TRUE(Asked());
  clock.Pass(seconds(6));
  EXPECT_FALSE(clocks.Answered(Answer(kWallMs, 0)));
  EXPECT_TRUE(Asked());
}

TEST_F(ClockComparisonTest, OutlivesWhatNoClockShows) {
  clocks.Begin();
  for (int64_t odd : {INT64_MIN, INT64_MAX}) {
    ASSERT_TRUE(Asked());
    EXPECT_TRUE(clocks.Answered(Answer(odd, odd)));
    clock.Pass(seconds(1));
  }
}

}  // namespace
}  // namespace weir::session
