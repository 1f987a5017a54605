// SPDX-License-Identifier: Apache-2.0
// How a cluster's quotas follow a source's. A value that both have is the mirror's, which changes
// and removes only those. Another value that an operator sets here takes precedence. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>
#include "common/metadata/mirror.h"
#include "common/security/state.h"

namespace weir::mirror {

using Quotas = std::map<security::QuotaEntity, security::QuotaValues>;

struct QuotaChange {
  security::QuotaEntity entity;
  // All that the entity has afterwards.
  security::QuotaValues values;
  // The fingerprints of the mirror's values of this entity.
  std::vector<uint64_t> copied_before = {};
  std::vector<uint64_t> copied_after = {};
};

struct QuotaPlan {
  std::vector<QuotaChange> changes;
  // Mirror::copied_quotas without the values that somebody has changed or removed here.
  std::set<uint64_t> copied;
};

QuotaPlan PlanQuotas(Quotas source, const metadata::Mirror& mirror, const security::State& here);

}  // namespace weir::mirror
