// SPDX-License-Identifier: Apache-2.0
#include <cstdint>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/metadata/mirror_records.h"
#include "common/mirroring/old_spec.h"
#include "controller/decide/draft.h"
#include "controller/features/mirroring/core/decisions.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

bool MigrateMirrors(Draft& draft, int32_t /*level*/) {
  const metadata::Image before = draft.image();
  for (const auto& [name, stored] : before.mirrors) {
    const metadata::Mirror mirror = mirror::WithCurrentSpec(before, stored);
    if (mirror == stored) continue;
    const metadata::v1::Record record = metadata::ToRecord(mirror);
    if (!draft.empty() && !draft.HasRoomFor(record.ByteSizeLong())) return false;
    draft.Add(record);
  }
  return true;
}

}  // namespace weir::decide
