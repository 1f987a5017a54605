// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/write_load.h"

#include <gtest/gtest.h>

namespace weir::host {
namespace {

class WriteLoadTest : public testing::Test {
 protected:
  // Appends 1 MiB at a time for a second, and returns how many appends found the load heavy.
  int HeavyAppendsAt(int mib_per_second) {
    int heavy = 0;
    for (int i = 0; i < mib_per_second; ++i) {
      now_ = now_ + (std::chrono::microseconds(1'000'000) / mib_per_second);
      if (load_.Add(1 << 20, now_)) ++heavy;
    }
    return heavy;
  }

  WriteLoad load_;
  Instant now_;
};

TEST_F(WriteLoadTest, IsNeverHeavyBelowItsRate) {
  for (int second = 0; second < 100; ++second) EXPECT_EQ(HeavyAppendsAt(95), 0);
}

TEST_F(WriteLoadTest, IsHeavyAboveItsRateAfterABurst) {
  EXPECT_NEAR(HeavyAppendsAt(500), 420, 2);
  EXPECT_EQ(HeavyAppendsAt(110), 110);
}

TEST_F(WriteLoadTest, ForgetsAnOverloadOfAnyLengthWithinTwoSeconds) {
  for (int second = 0; second < 100; ++second) HeavyAppendsAt(500);
  HeavyAppendsAt(50);
  HeavyAppendsAt(50);
  EXPECT_EQ(HeavyAppendsAt(50), 0);
}

}  // namespace
}  // namespace weir::host
