// SPDX-License-Identifier: Apache-2.0
#include "storage/memory_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <numeric>

namespace weir::storage {
namespace {

constexpr MemoryPlan kUsual{{256}, {128}, {192}, {32}, {16}};

int64_t SumOf(const MemoryPlan& plan) {
  return plan.append.mib + plan.read.mib + plan.kafka.mib + plan.compaction.mib + plan.recent.mib +
         plan.replication.mib +
         std::transform_reduce(plan.features.begin(), plan.features.end(), int64_t{0}, std::plus(),
                               std::mem_fn(&Budget::mib));
}

TEST(MemoryPlan, LeavesHalfOfAnyLimitAndNeverGrows) {
  for (int64_t limit = 128; limit < 2000; ++limit)
    EXPECT_LT(SumOf(FitInto(limit, kUsual).value()), limit / 2);
  EXPECT_EQ(SumOf(FitInto(1 << 20, kUsual).value()), SumOf(kUsual));
}

TEST(MemoryPlan, KeepsWhatWasAskedForOrSaysWhatThatNeeds) {
  MemoryPlan plan = kUsual;
  plan.append.is_fixed = true;
  EXPECT_EQ(FitInto(640, plan).value().append.mib, 256);
  ASSERT_FALSE(FitInto(639, plan));
  EXPECT_THAT(FitInto(639, plan).error().message,
              testing::HasSubstr("give it 640 or more, or lower"));
}

TEST(MemoryPlan, ShrinksTheBudgetsOfTieredStorageWithTheOthers) {
  MemoryPlan plan = kUsual;
  plan.features = {{64}, {64}};
  const MemoryPlan fitted = FitInto(1008, plan).value();
  EXPECT_EQ(fitted.features[0].mib, 32);
  EXPECT_EQ(fitted.features[1].mib, 32);
  EXPECT_EQ(fitted.append.mib, 128);
}

TEST(MemoryPlan, FitsOverheadsIntoAQuarterBesideTheBudgets) {
  MemoryPlan plan = kUsual;
  plan.io_buffers = {32};
  plan.freed = {64};
  plan.feature_overheads = {{96}, {0}};
  const MemoryPlan fitted = FitInto(64 + 384, plan).value();
  EXPECT_EQ(fitted.io_buffers.mib, 16);
  EXPECT_EQ(fitted.freed.mib, 32);
  EXPECT_EQ(fitted.feature_overheads[0].mib, 48);
  EXPECT_EQ(fitted.feature_overheads[1].mib, 0);
  EXPECT_EQ(SumOf(fitted), SumOf(FitInto(64 + 384, kUsual).value()));
}

TEST(MemoryPlan, GivesIndexesAnEighth) {
  EXPECT_EQ(FitInto(128, kUsual).value().index_mib, 8);
  EXPECT_EQ(FitInto(64 + 4096, kUsual).value().index_mib, 512);
}

TEST(DefaultThreads, LeavesOneCoreFreeAndEachThreadEnoughMemory) {
  MemoryPlan plan{.append = {256}, .read = {128}, .kafka = {192}};
  EXPECT_EQ(DefaultThreads(1, plan), 1U);
  EXPECT_EQ(DefaultThreads(2, plan), 1U);
  EXPECT_EQ(DefaultThreads(8, plan), 7U);
  EXPECT_EQ(DefaultThreads(64, plan), 16U);
  plan.read.mib = 1024;
  EXPECT_EQ(DefaultThreads(64, plan), 24U);
  plan.append.mib = 1;
  EXPECT_EQ(DefaultThreads(64, plan), 1U);
}

}  // namespace
}  // namespace weir::storage
