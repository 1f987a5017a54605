// SPDX-License-Identifier: Apache-2.0
#include <cstdint>
#include <string>

#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/records.h"
#include "common/metadata/tiering.h"
#include "common/mirroring/old_spec.h"
#include "controller/decide/draft.h"
#include "controller/features/mirroring/core/decisions.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

bool MigrateMirrors(Draft& draft, int32_t level) {
  const metadata::Image before = draft.image();
  if (level >= mirror::kFirstLevelWithRolesAndQuotas || before.mirrors.empty()) return true;
  for (const auto& [name, stored] : before.mirrors) {
    const metadata::Mirror mirror = mirror::WithCurrentSpec(before, stored);
    if (mirror == stored) continue;
    const metadata::v1::Record record = metadata::ToRecord(mirror);
    if (!draft.empty() && !draft.HasRoomFor(record.ByteSizeLong())) return false;
    draft.Add(record);
  }
  // The last release would ignore what these mirrors leave out, so it must not join. The level that
  // keeps it out would also begin to tier new topics.
  const metadata::ConfigKey tiering{metadata::ConfigScope::kCluster, "",
                                    std::string(metadata::kRemoteStorageEnable)};
  const std::string off = "false";
  if (!before.configs.Contains(tiering)) draft.Add(metadata::ToRecord(tiering, &off));
  draft.Add(metadata::ToFeatureRecord(metadata::kMetadataFeature, metadata::kSafeDefaultsLevel));
  return true;
}

}  // namespace weir::decide
