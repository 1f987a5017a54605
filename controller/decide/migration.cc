// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/migration.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/records.h"
#include "controller/decide/draft.h"
#include "controller/decide/outcomes.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {
namespace {

int32_t StoredLevel(const metadata::Image& image) {
  const int32_t* stored = image.features.Find(metadata::kMetadataFeature);
  return stored != nullptr ? *stored : 0;
}

}  // namespace

std::optional<metadata::v1::Entry> NextMigrationEntry(const metadata::Image& image,
                                                      std::span<const FeatureMigration> features) {
  const int32_t level = StoredLevel(image);
  if (level >= metadata::kOldestLevel) return std::nullopt;
  Draft draft(image);
  const auto migrates = [&](FeatureMigration migrate) { return migrate(draft, level); };
  if (std::ranges::all_of(features, migrates) && StoredLevel(draft.image()) == level) {
    draft.Add(metadata::ToFeatureRecord(metadata::kMetadataFeature, metadata::kOldestLevel));
  }
  return std::move(draft).Finish(Decided{}).entry;
}

}  // namespace weir::decide
