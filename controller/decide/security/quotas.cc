// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/security_records.h"
#include "common/security/admin/quota_keys.h"
#include "controller/decide/security/changes.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {

Answer<Outcome> AddChange(Draft& draft, const UpdateQuota& change) {
  const auto& quotas = draft.image().security.quotas;
  const security::QuotaValues* stored = quotas.Find(change.entity);
  const security::QuotaValues before = stored != nullptr ? *stored : security::QuotaValues();
  security::QuotaValues values = before;
  // As in Kafka, removing a quota that is not set is no error.
  for (const security::QuotaType type : change.remove) values.erase(type);
  for (const auto& [type, value] : change.set) {
    RETURN_IF_ERROR(security::ValidateQuotaValue(type, value));
    if (change.is_create_only && before.contains(type)) {
      return Refuse(ErrorCode::kDuplicateResource,
                    "a quota for " + std::string(NameOf(type)) + " exists already: edit that one");
    }
    values[type] = value;
  }
  if (values == before) return Decided{};
  if (stored == nullptr && quotas.size() >= kClusterQuotasMax) {
    return RefuseOverLimit("a cluster", kClusterQuotasMax, "entities with quotas");
  }
  draft.Add(metadata::ToRecord(change.entity, values));
  return Decided{};
}

}  // namespace weir::decide
