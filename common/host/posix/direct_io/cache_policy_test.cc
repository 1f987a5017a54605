// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/cache_policy.h"

#include <gtest/gtest.h>

namespace weir::host {
namespace {

constexpr size_t kMegabyte = 1 << 20;

TEST(CachePolicy, CachesSmallOperations) {
  CachePolicy policy;
  EXPECT_FALSE(policy.OnWrite(CachePolicy::kBypassBytesMin - 1));
  EXPECT_TRUE(policy.OnWrite(CachePolicy::kBypassBytesMin));
  EXPECT_FALSE(policy.OnRead(0, CachePolicy::kBypassBytesMin - 1));
  EXPECT_TRUE(policy.OnRead(0, CachePolicy::kBypassBytesMin));
}

TEST(CachePolicy, CachesAFileWithSyncedWrites) {
  CachePolicy policy;
  policy.OnSyncedWrite();
  EXPECT_FALSE(policy.OnWrite(kMegabyte));
}

TEST(CachePolicy, CallsASyncLongIfMuchWasWrittenSinceTheLast) {
  CachePolicy policy;
  policy.OnWrite(CachePolicy::kLongSyncBytesMin - 1);
  EXPECT_FALSE(policy.OnSync());
  policy.OnWrite(1);
  EXPECT_FALSE(policy.OnSync());
  policy.OnWrite(1);
  policy.OnWrite(CachePolicy::kLongSyncBytesMin - 1);
  EXPECT_TRUE(policy.OnSync());
}

TEST(CachePolicy, CachesForASecondReader) {
  CachePolicy policy;
  EXPECT_TRUE(policy.OnRead(0, kMegabyte));
  EXPECT_TRUE(policy.OnRead(kMegabyte / 2, kMegabyte)) << "a reader resumes at a batch's start";
  EXPECT_FALSE(policy.OnRead(0, kMegabyte));
  EXPECT_FALSE(policy.OnRead(kMegabyte / 2, kMegabyte));
}

TEST(CachePolicy, CachesWritesWhileAReaderKeepsPace) {
  CachePolicy policy;
  EXPECT_TRUE(policy.OnWrite(kMegabyte));
  for (size_t i = 0; i < 1000; ++i) {
    policy.OnRead(i * kMegabyte, kMegabyte);
    ASSERT_FALSE(policy.OnWrite(kMegabyte)) << i;
  }
  size_t cached = 0;
  while (!policy.OnWrite(kMegabyte)) ++cached;
  EXPECT_EQ(cached, 255U) << "after the reader has left";
}

TEST(CachePolicy, CachesFewWritesForASlowReader) {
  CachePolicy policy;
  size_t cached = 0;
  for (size_t i = 0; i < 1000; ++i) {
    if (i % 100 == 0) policy.OnRead(i / 100 * kMegabyte, kMegabyte);
    if (!policy.OnWrite(kMegabyte)) ++cached;
  }
  EXPECT_EQ(cached, 40U);
}

}  // namespace
}  // namespace weir::host
