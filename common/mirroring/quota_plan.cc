// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/quota_plan.h"

#include <algorithm>
#include <utility>
#include "common/mirroring/fingerprints.h"

namespace weir::mirror {
namespace {

QuotaChange ChangeOf(const security::QuotaEntity& entity, const security::QuotaValues& stored,
                     const security::QuotaValues& wanted, const metadata::Mirror& mirror) {
  QuotaChange change{entity, stored};
  for (const auto& [type, value] : stored) {
    const uint64_t fingerprint = QuotaFingerprintOf(entity, type, value);
    if (!std::ranges::binary_search(mirror.copied_quotas, fingerprint)) continue;
    change.copied_before.push_back(fingerprint);
    change.values.erase(type);
  }
  for (const auto& [type, value] : wanted) {
    if (change.values.emplace(type, value).first->second == value)
      change.copied_after.push_back(QuotaFingerprintOf(entity, type, value));
  }
  return change;
}

}  // namespace

QuotaPlan PlanQuotas(Quotas source, const metadata::Mirror& mirror, const security::State& here) {
  if (!mirror.copied_quotas.empty()) {
    for (const auto& [entity, values] : here.quotas) source.try_emplace(entity);
  }
  QuotaPlan plan;
  for (const auto& [entity, wanted] : source) {
    const security::QuotaValues* found = here.quotas.Find(entity);
    const security::QuotaValues stored = found != nullptr ? *found : security::QuotaValues();
    QuotaChange change = ChangeOf(entity, stored, wanted, mirror);
    plan.copied.insert(change.copied_before.begin(), change.copied_before.end());
    if (change.copied_after != change.copied_before) plan.changes.push_back(std::move(change));
  }
  return plan;
}

}  // namespace weir::mirror
