// SPDX-License-Identifier: Apache-2.0
// Which meaning the patterns of a new route get. Pure.
#pragma once

#include "common/metadata/cluster_config.h"
#include "common/metadata/features.h"
#include "common/pattern/version.h"

namespace weir::metadata {

// Every node knows it, and gives it the same meaning.
inline pattern::Version NewestPatternVersion(const Image& image) {
  using enum pattern::Version;
  if (RequireLevel(image, kSchemaContextsLevel, "")) return kTaggedUnions;
  if (RequireLevel(image, kSchemasLevel, "schemas")) return kSchemas;
  return HasLosslessLevel(image) ? kEventBridge : kFirst;
}

}  // namespace weir::metadata
