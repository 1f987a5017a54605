// SPDX-License-Identifier: Apache-2.0
#include "common/base/backoff.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace weir {
namespace {

using std::chrono::seconds;

Instant Second(int count) { return Instant() + seconds(count); }

TEST(Backoff, GrowsWithTheOutageUpToItsLimit) {
  Backoff<std::string> backoff;
  for (const auto& [now, retry_at] : {std::pair(0, 1), {4, 6}, {100, 110}}) {
    backoff.Fail("at " + std::to_string(now), Second(now), seconds(1), seconds(10));
    EXPECT_EQ(backoff.retry_at(), Second(retry_at));
  }
  EXPECT_EQ(backoff.error(), "at 100");
  EXPECT_EQ(backoff.since(), Second(0));
}

TEST(Backoff, StartsAgainAfterASuccess) {
  Backoff<std::string> backoff;
  backoff.Fail("down", Second(0), seconds(1), seconds(10));
  backoff.Clear();
  EXPECT_EQ(backoff.error(), std::nullopt);
  backoff.Fail("down", Second(200), seconds(1), seconds(10));
  EXPECT_EQ(backoff.retry_at(), Second(201));
}

}  // namespace
}  // namespace weir
