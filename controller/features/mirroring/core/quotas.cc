// SPDX-License-Identifier: Apache-2.0
// Makes the quotas that a mirror has set follow the source's.
#include <algorithm>
#include <string>
#include <utility>
#include "common/base/concat.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/security_records.h"
#include "common/mirroring/quota_plan.h"
#include "controller/decide/security/limits.h"
#include "controller/features/mirroring/core/changes.h"
#include "controller/features/mirroring/core/decisions.h"

namespace weir::decide {
namespace {

// A record's tag and length in the entry, and its fingerprints in the mirror's record.
constexpr size_t kQuotaOverheadBytes = 48;

Answer<mirror::Quotas> QuotasIn(const MirrorRequest::Quotas& source) {
  mirror::Quotas quotas;
  for (const auto& quota : source.quotas()) {
    metadata::v1::SecurityRecord record;
    *record.mutable_quota() = quota;
    if (!metadata::IsWellFormed(record))
      return Refuse(ErrorCode::kInvalidRequest, "this version does not know one of the quotas");
    security::QuotaValues& values = quotas[metadata::EntityOf(quota)];
    for (const auto& each : quota.values())
      values[static_cast<security::QuotaType>(each.type())] = each.value();
  }
  return quotas;
}

void AddQuotaChanges(MirrorDraft& draft, Draft& step, mirror::QuotaPlan plan) {
  metadata::Mirror mirror = draft.mirror();
  size_t reserved_bytes = metadata::ToRecord(mirror).ByteSizeLong();
  bool exceeds_limits = false;
  for (const auto& [entity, values, before, after] : plan.changes) {
    const auto& stored = step.image().security.quotas;
    if (plan.copied.size() - before.size() + after.size() > kMirrorQuotasMax ||
        (stored.size() >= kClusterQuotasMax && !stored.Contains(entity))) {
      exceeds_limits = true;
      continue;
    }
    const metadata::v1::Record record = metadata::ToRecord(entity, values);
    reserved_bytes += kQuotaOverheadBytes;
    if (!step.HasRoomFor(reserved_bytes + record.ByteSizeLong())) {
      draft.MarkFull();
      break;
    }
    step.Add(record);
    for (const uint64_t fingerprint : before) plan.copied.erase(fingerprint);
    plan.copied.insert(after.begin(), after.end());
  }
  if (exceeds_limits) {
    draft.Omit("", Concat("new quotas are not copied, because a mirror can have at most ",
                          kMirrorQuotasMax, " and a cluster ", kClusterQuotasMax));
  }
  if (std::ranges::equal(plan.copied, mirror.copied_quotas)) return;
  mirror.copied_quotas.assign(plan.copied.begin(), plan.copied.end());
  step.Add(metadata::ToRecord(mirror));
}

}  // namespace

Answer<void> SyncQuotas(MirrorDraft& draft, const MirrorRequest::Quotas& source) {
  if (draft.mirror().is_paused || draft.has_ended()) return {};
  auto wanted = QuotasIn(source);
  if (!wanted) return std::unexpected(wanted.error());
  RETURN_IF_ERROR(StoreEchoes(draft, &metadata::Mirror::quota_echoes,
                              {source.echoes().begin(), source.echoes().end()}));
  return draft.AddStep([&](Draft& step) {
    AddQuotaChanges(draft, step,
                    mirror::PlanQuotas(*std::move(wanted), draft.mirror(), draft.image().security));
    return Answer<void>();
  });
}

}  // namespace weir::decide
