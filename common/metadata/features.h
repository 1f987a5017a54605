// SPDX-License-Identifier: Apache-2.0
// What this version can go along with: the features that it knows, and the levels of each.
#pragma once

#include <vector>

#include "common/metadata/node.h"

namespace weir::metadata {

// The level of the metadata log's records.
inline constexpr char kMetadataFeature[] = "metadata";
// The highest level of the last release. No cluster runs below it: a controller raises older
// metadata to it before it serves (controller/decide/migration.h).
inline constexpr int32_t kOldestLevel = 16;
// From this one on a topic records that it was created in a cluster with a bucket. An earlier
// process would reject that record.
inline constexpr int32_t kSafeDefaultsLevel = 17;
// From this one on a partition records its suspected losses, which an earlier process would reject.
inline constexpr int32_t kSuspectedLossLevel = 17;

inline const std::vector<FeatureRange>& SupportedFeatures() {
  static const std::vector<FeatureRange> supported = {
      {kMetadataFeature, kOldestLevel, kSafeDefaultsLevel}};
  return supported;
}

}  // namespace weir::metadata
