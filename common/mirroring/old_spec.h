// SPDX-License-Identifier: Apache-2.0
// What an old mirror's definition means today, after an upgrade and after a restore. Pure.
#pragma once

#include <cstdint>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

inline constexpr int32_t kFirstLevelWithRolesAndQuotas = 15;

// The mirror of `image`, so defined that it copies no more than it did at the image's level.
metadata::Mirror WithCurrentSpec(const metadata::Image& image, metadata::Mirror mirror);

inline bool CopiesQuotas(const admin::v1::MirrorSpec& spec) {
  return !spec.exclude_quotas() && !spec.predates_roles_and_quotas();
}

}  // namespace weir::mirror
