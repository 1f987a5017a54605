// SPDX-License-Identifier: Apache-2.0
#include "common/security/quota/budget_table.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace weir::security {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr double kMegabyte = 1e6;

Instant At(Duration time) { return Instant() + std::chrono::hours(1) + time; }
Quota QuotaOf(QuotaType type, double rate, const std::string& user = "alice") {
  return {.budget = {.type = type, .user = user}, .rate = rate};
}

TEST(BudgetTable, LetsANewcomerUseTenSecondsAtOnce) {
  BudgetTable table;
  const Quota quota = QuotaOf(QuotaType::kProduce, kMegabyte);
  table.Record(quota, 10 * kMegabyte, At({}));
  EXPECT_EQ(table.Delay(quota, At({})), Duration());
  table.Record(quota, 5 * kMegabyte, At({}));
  EXPECT_EQ(table.Delay(quota, At({})), seconds(5));
  EXPECT_EQ(table.Delay(QuotaOf(QuotaType::kProduce, kMegabyte, "bob"), At({})), Duration());
  EXPECT_EQ(table.Delay(QuotaOf(QuotaType::kFetch, kMegabyte), At({})), Duration());
}

TEST(BudgetTable, ForgetsASampleAfterElevenSeconds) {
  BudgetTable table;
  const Quota quota = QuotaOf(QuotaType::kProduce, kMegabyte);
  table.Record(quota, 15 * kMegabyte, At({}));
  EXPECT_EQ(table.Delay(quota, At(milliseconds(10'500))), milliseconds(4500));
  EXPECT_EQ(table.Delay(quota, At(seconds(11))), Duration());
}

TEST(BudgetTable, HoldsAGreedyClientToItsQuota) {
  BudgetTable table;
  const Quota quota = QuotaOf(QuotaType::kProduce, kMegabyte);
  double sent = 0;
  for (Duration time{}; time < seconds(600); time += milliseconds(1)) {
    sent += 16'000;
    table.Record(quota, 16'000, At(time));
    time += table.Delay(quota, At(time));
  }
  EXPECT_NEAR(sent / 600, kMegabyte, kMegabyte / 10);
}

TEST(BudgetTable, BoundsDelays) {
  BudgetTable table;
  const Quota time = QuotaOf(QuotaType::kRequestTime, 1);
  table.Record(time, 1000, At({}));
  EXPECT_EQ(table.Delay(time, At({})), seconds(1));
  const Quota bytes = QuotaOf(QuotaType::kProduce, 1e-300);
  table.Record(bytes, kMegabyte, At({}));
  EXPECT_EQ(table.Delay(bytes, At({})), kQuotaDelayMax);
  EXPECT_EQ(table.DelayBefore(QuotaOf(QuotaType::kConnectionRate, 0), 1, At({})), seconds(1));
}

TEST(BudgetTable, AdmitsAnyFetchIntoAnUnusedBudget) {
  BudgetTable table;
  const Quota quota = QuotaOf(QuotaType::kFetch, kMegabyte);
  EXPECT_EQ(table.DelayBefore(quota, 50 * kMegabyte, At({})), Duration());
  table.Record(quota, 8 * kMegabyte, At({}));
  EXPECT_EQ(table.DelayBefore(quota, 2 * kMegabyte, At({})), Duration());
  EXPECT_EQ(table.DelayBefore(quota, 5 * kMegabyte, At({})), seconds(3));
  EXPECT_EQ(table.DelayBefore(quota, 50 * kMegabyte, At(seconds(4))), seconds(7));
  EXPECT_EQ(table.DelayBefore(quota, 50 * kMegabyte, At(seconds(11))), Duration());
}

TEST(BudgetTable, LetsMutationsGoIntoDebt) {
  BudgetTable table;
  const Quota quota = QuotaOf(QuotaType::kMutation, 5);
  table.Record(quota, 55, At({}));
  EXPECT_EQ(table.Delay(quota, At({})), Duration());
  table.Record(quota, 100, At({}));
  EXPECT_EQ(table.Delay(quota, At({})), seconds(20));
  EXPECT_EQ(table.Delay(quota, At(seconds(15))), seconds(5));
  table.Record(quota, -20, At(seconds(15)));
  EXPECT_EQ(table.Delay(quota, At(seconds(15))), seconds(1));
  // However long it was idle, the bucket holds 55.
  table.Record(quota, 60, At(seconds(1000)));
  EXPECT_EQ(table.Delay(quota, At(seconds(1000))), seconds(1));
}

TEST(BudgetTable, KeepsActiveBudgetsInAFloodOfNames) {
  BudgetTable table(100);
  const Quota active = QuotaOf(QuotaType::kProduce, 100);
  for (int i = 0; i < 2000; ++i) {
    table.Record(active, 1, At({}));
    table.Record(QuotaOf(QuotaType::kProduce, 100, std::to_string(i)), 1, At({}));
  }
  EXPECT_EQ(table.size(), 100U);
  EXPECT_EQ(table.Delay(active, At({})), seconds(10));
  table.Record(QuotaOf(QuotaType::kProduce, 100, "late"), 1, At(std::chrono::hours(1)));
  EXPECT_EQ(table.size(), 1U);
}

}  // namespace
}  // namespace weir::security
