// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/retry_policy.h"

#include <gtest/gtest.h>

namespace weir::cloud {
namespace {

TEST(RetryPolicy, BacksOffUntilAttemptsOrTimeRunOut) {
  RetryPolicy policy(Duration(100));
  EXPECT_EQ(policy.OnFailure(1, {}, 0), Duration(100));
  EXPECT_EQ(policy.OnFailure(4, {}, 0), Duration(800));
  EXPECT_EQ(policy.OnFailure(4, {}, 400), Duration(400));
  EXPECT_FALSE(policy.OnFailure(RetryPolicy::kAttemptsMax, {}, 0));
  EXPECT_FALSE(policy.OnFailure(1, RetryPolicy::kElapsedMax, 0));
}

TEST(RetryPolicy, SpendsABudgetThatSuccessesRefill) {
  RetryPolicy policy(Duration(100));
  for (int i = 0; i < RetryPolicy::kRetriesInBudget; ++i) ASSERT_TRUE(policy.OnFailure(1, {}, 0));
  for (int i = 0; i < RetryPolicy::kSuccessesPerRetry; ++i) {
    EXPECT_FALSE(policy.OnFailure(1, {}, 0));
    policy.OnSuccess();
  }
  EXPECT_TRUE(policy.OnFailure(1, {}, 0));
}

}  // namespace
}  // namespace weir::cloud
