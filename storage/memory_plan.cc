// SPDX-License-Identifier: Apache-2.0
#include "storage/memory_plan.h"

#include <algorithm>
#include <string>

namespace weir::storage {
namespace {

constexpr int64_t kIdleMib = 64;
// For all that are not fixed together.
constexpr int64_t kLeastMib = 32;
// A Kafka producer has up to five requests of 1 MiB in flight.
constexpr int64_t kThreadMibMin = 8;

int64_t SumOf(const std::vector<Budget*>& budgets, bool is_fixed) {
  int64_t mib = 0;
  for (const Budget* budget : budgets) mib += budget->is_fixed == is_fixed ? budget->mib : 0;
  return mib;
}

void ShrinkTo(int64_t mib, const std::vector<Budget*>& budgets) {
  const int64_t wished = SumOf(budgets, /*is_fixed=*/false);
  for (Budget* budget : budgets) {
    if (budget->is_fixed || budget->mib == 0) continue;
    budget->mib = std::clamp<int64_t>(budget->mib * mib / wished, 1, budget->mib);
  }
}

}  // namespace

Result<MemoryPlan> FitInto(int64_t limit_mib, MemoryPlan plan) {
  std::vector all = {&plan.append,     &plan.read,   &plan.kafka,
                     &plan.compaction, &plan.recent, &plan.replication};
  for (Budget& budget : plan.features) all.push_back(&budget);
  const int64_t fixed = SumOf(all, /*is_fixed=*/true);
  const int64_t left = (limit_mib - kIdleMib) / 2 - fixed;
  if (left < kLeastMib) {
    return Fail(Error::Kind::kInvalid,
                std::to_string(limit_mib) + " MiB of memory are too few: give it " +
                    std::to_string(kIdleMib + 2 * (fixed + kLeastMib)) + " or more" +
                    (fixed > 0 ? ", or lower the --..._memory_mib that are set" : ""));
  }
  ShrinkTo(left, all);
  std::vector overheads = {&plan.io_buffers, &plan.freed};
  for (Budget& overhead : plan.feature_overheads) overheads.push_back(&overhead);
  ShrinkTo((limit_mib - kIdleMib) / 4, overheads);
  plan.index_mib = (limit_mib - kIdleMib) / 8;
  return plan;
}

size_t DefaultThreads(size_t cores, const MemoryPlan& plan) {
  const int64_t smallest_mib = std::min({plan.append.mib, plan.read.mib, plan.kafka.mib});
  const auto affordable = static_cast<size_t>(smallest_mib / kThreadMibMin);
  return std::max<size_t>(1, std::min(cores - 1, affordable));
}

}  // namespace weir::storage
