// SPDX-License-Identifier: Apache-2.0
#include "common/security/quota/budget_table.h"

#include <algorithm>
#include <chrono>

namespace weir::security {
namespace {

// As in Kafka. Only a debt of mutations can last that long.
constexpr std::chrono::hours kBudgetIdleMax{1};
// Kafka bounds the delays for request time and for connections by one sample.
constexpr Duration kShortDelayMax = std::chrono::seconds(1);

Duration Bounded(QuotaType type, Duration delay) {
  const bool is_short = type == QuotaType::kRequestTime || type == QuotaType::kConnectionRate;
  return is_short ? std::min(delay, kShortDelayMax) : delay;
}

}  // namespace

void BudgetTable::Record(const Quota& quota, double amount, Instant now) {
  Budget& budget = Use(quota.budget, now);
  if (quota.budget.type == QuotaType::kMutation) {
    budget.bucket.Take(amount, quota.rate, now);
  } else {
    budget.rate.Record(amount, now);
  }
}

Duration BudgetTable::Delay(const Quota& quota, Instant now) const {
  const auto found = budgets_.find(quota.budget);
  if (found == budgets_.end()) return {};
  const Budget& budget = found->second;
  if (quota.budget.type == QuotaType::kMutation) return budget.bucket.Delay(quota.rate, now);
  return Bounded(quota.budget.type, budget.rate.Delay(quota.rate, now));
}

Duration BudgetTable::DelayBefore(const Quota& quota, double amount, Instant now) const {
  const SampledRate unused;
  const auto found = budgets_.find(quota.budget);
  const SampledRate& rate = found == budgets_.end() ? unused : found->second.rate;
  const Duration delay = rate.Delay(quota.rate, now, amount);
  if (quota.budget.type == QuotaType::kFetch) return std::min(delay, rate.TimeUntilEmpty(now));
  return Bounded(quota.budget.type, delay);
}

BudgetTable::Budget& BudgetTable::Use(const BudgetKey& key, Instant now) {
  auto found = budgets_.find(key);
  if (found == budgets_.end()) {
    MakeRoom(now);
    found = budgets_.try_emplace(key).first;
    found->second.place = by_use_.insert(by_use_.end(), &found->first);
  }
  Budget& budget = found->second;
  by_use_.splice(by_use_.end(), by_use_, budget.place);
  budget.used_at = now;
  return budget;
}

void BudgetTable::MakeRoom(Instant now) {
  while (!by_use_.empty()) {
    const auto oldest = budgets_.find(*by_use_.front());
    if (budgets_.size() < budgets_max_ && now - oldest->second.used_at < kBudgetIdleMax) return;
    by_use_.pop_front();
    budgets_.erase(oldest);
  }
}

}  // namespace weir::security
