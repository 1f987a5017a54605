// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/old_spec.h"

#include <cstdint>

#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

metadata::Mirror WithCurrentSpec(const metadata::Image& image, metadata::Mirror mirror) {
  const int32_t* level = image.features.Find(metadata::kMetadataFeature);
  if (level == nullptr || *level >= kFirstLevelWithRolesAndQuotas) return mirror;
  admin::v1::MirrorSpec spec;
  // No node runs a mirror whose definition it cannot read.
  if (!spec.ParseFromString(mirror.spec)) return mirror;
  spec.set_predates_roles_and_quotas(true);
  mirror.spec = spec.SerializeAsString();
  return mirror;
}

}  // namespace weir::mirror
