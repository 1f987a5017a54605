// SPDX-License-Identifier: Apache-2.0
// Raises metadata that an old version has stored to metadata::kOldestLevel. A controller commits
// that before it serves, so no other code asks about lower levels. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "common/metadata/image.h"
#include "controller/decide/draft.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

// Adds the records that make a feature go on as it did at `level`. Returns false if the entry is
// full, and is then called again when that entry is committed. A feature may raise the level
// higher itself, if the last release would misread its records.
using FeatureMigration = bool (*)(Draft& draft, int32_t level);

// The next entry to commit, or nothing if the level is high enough. The level is in the last entry,
// so a controller that takes over midway completes the migration.
std::optional<metadata::v1::Entry> NextMigrationEntry(const metadata::Image& image,
                                                      std::span<const FeatureMigration> features);

}  // namespace weir::decide
