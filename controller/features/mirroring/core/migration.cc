// SPDX-License-Identifier: Apache-2.0
#include <cstdint>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/metadata/mirror_records.h"
#include "controller/decide/draft.h"
#include "controller/features/mirroring/core/decisions.h"
#include "proto/admin/mirrors.pb.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

bool MigrateMirrors(Draft& draft, int32_t level) {
  constexpr int32_t kFirstLevelThatCopiesQuotas = 15;
  if (level >= kFirstLevelThatCopiesQuotas) return true;
  const metadata::Image before = draft.image();
  for (const auto& [name, stored] : before.mirrors) {
    admin::v1::MirrorSpec spec;
    // No node runs a mirror whose definition it cannot read.
    if (!spec.ParseFromString(stored.spec) || spec.exclude_quotas()) continue;
    spec.set_exclude_quotas(true);
    metadata::Mirror mirror = stored;
    mirror.spec = spec.SerializeAsString();
    const metadata::v1::Record record = metadata::ToRecord(mirror);
    if (!draft.empty() && !draft.HasRoomFor(record.ByteSizeLong())) return false;
    draft.Add(record);
  }
  return true;
}

}  // namespace weir::decide
