// SPDX-License-Identifier: Apache-2.0
// What has been used of each budget. When the table is full it forgets the budget that was used
// longest ago: a flood of new client ids can forgive usage, but never throttles another client.
// Pure.
#pragma once

#include <cstddef>
#include <list>
#include <map>

#include "common/base/time.h"
#include "common/security/quota/meters.h"
#include "common/security/quota/quota_rules.h"

namespace weir::security {

class BudgetTable {
 public:
  static constexpr size_t kBudgetsMax = 20'000;

  explicit BudgetTable(size_t budgets_max = kBudgetsMax) : budgets_max_(budgets_max) {}
  BudgetTable(const BudgetTable&) = delete;
  BudgetTable& operator=(const BudgetTable&) = delete;
  ~BudgetTable() = default;

  // Only mutations can be returned, with a negative amount.
  void Record(const Quota& quota, double amount, Instant now);
  // How long the clients of that budget must pause; zero within the quota.
  Duration Delay(const Quota& quota, Instant now) const;
  // The same if `amount` more were recorded. Not for mutations. Unlike Kafka, any number of fetched
  // bytes fits into an unused budget: a batch that is larger than the window would never be read.
  Duration DelayBefore(const Quota& quota, double amount, Instant now) const;

  size_t size() const { return budgets_.size(); }

 private:
  struct Budget {
    // The quota's type says which of the two is used.
    SampledRate rate;
    TokenBucket bucket;
    Instant used_at;
    std::list<const BudgetKey*>::iterator place;
  };

  Budget& Use(const BudgetKey& key, Instant now);
  void MakeRoom(Instant now);

  const size_t budgets_max_;
  std::map<BudgetKey, Budget> budgets_;
  // Invariant: the keys of `budgets_`, least recently used first.
  std::list<const BudgetKey*> by_use_;
};

}  // namespace weir::security
