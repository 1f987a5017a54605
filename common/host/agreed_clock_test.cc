// SPDX-License-Identifier: Apache-2.0
#include "common/host/agreed_clock.h"

#include <gtest/gtest.h>

namespace weir::host {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr int64_t kTenDaysMs = 864'000'000;

class HandClock final : public Clock {
 public:
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return wall; }
  void Pass(Duration time) {
    now = now + time;
    wall.ms += std::chrono::duration_cast<milliseconds>(time).count();
  }

  Instant now{7'000'000'000};
  WallTime wall{1'767'225'600'000};
};

class AgreedClockTest : public testing::Test {
 protected:
  // The others are so far ahead of this clock.
  void Agree(int64_t ahead_ms) {
    clock.Learn({.agreed = ClusterTime::Agreed{own.now, {own.wall.ms + ahead_ms}, minutes(1)}});
  }

  HandClock own;
  AgreedClock clock{own};
};

TEST_F(AgreedClockTest, KnowsNoAgreedTimeBeforeItIsTold) {
  EXPECT_EQ(clock.AgreedNow(), std::nullopt);
  EXPECT_EQ(clock.WallNow(), own.wall);
  EXPECT_EQ(clock.Now(), own.now);
}

TEST_F(AgreedClockTest, SaysTheEarlierOfTwoTimesThatAgree) {
  Agree(-500);
  own.Pass(seconds(10));
  EXPECT_EQ(clock.AgreedNow(), WallTime{own.wall.ms - 500});
  EXPECT_EQ(clock.WallNow(), own.wall);
  Agree(500);
  EXPECT_EQ(clock.AgreedNow(), own.wall);
}

TEST_F(AgreedClockTest, DeletesNothingAndStampsAsTheOthersWhereItIsOff) {
  for (int64_t ahead_ms : {-kTenDaysMs, -int64_t{60'001}, int64_t{60'001}, kTenDaysMs}) {
    Agree(ahead_ms);
    own.Pass(hours(1));
    EXPECT_EQ(clock.AgreedNow(), std::nullopt) << ahead_ms;
    EXPECT_EQ(clock.WallNow(), WallTime{own.wall.ms + ahead_ms});
  }
}

TEST_F(AgreedClockTest, IsOffAtOnceWhenItJumps) {
  Agree(0);
  own.wall.ms += kTenDaysMs;
  EXPECT_EQ(clock.AgreedNow(), std::nullopt);
  EXPECT_EQ(clock.WallNow(), WallTime{own.wall.ms - kTenDaysMs});
  own.wall.ms -= kTenDaysMs;
  EXPECT_EQ(clock.AgreedNow(), own.wall);
}

TEST_F(AgreedClockTest, GoesOnWithoutNewsWhileBothOfItsClocksSayTheSame) {
  Agree(0);
  own.Pass(hours(1000));
  EXPECT_EQ(clock.AgreedNow(), own.wall);
}

TEST_F(AgreedClockTest, DeletesNothingWhereTheOthersDoNotAgree) {
  Agree(0);
  clock.Learn({});
  EXPECT_EQ(clock.AgreedNow(), std::nullopt);
  EXPECT_EQ(clock.WallNow(), own.wall);
}

// As while another controller takes over: a leader whose clock is behind refuses no record as one
// of the future meanwhile.
TEST_F(AgreedClockTest, StampsOnByWhatWasAgreedOnLast) {
  Agree(kTenDaysMs);
  clock.Learn({});
  own.Pass(seconds(2));
  EXPECT_EQ(clock.WallNow(), WallTime{own.wall.ms + kTenDaysMs});
}

}  // namespace
}  // namespace weir::host
