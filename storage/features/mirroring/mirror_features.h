// SPDX-License-Identifier: Apache-2.0
// The parts of mirroring (docs/design/mirroring.md), each of which joins a shard by itself.
#pragma once

#include <memory>
#include <vector>

#include "storage/features/mirroring/config.h"
#include "storage/shard/feature.h"

namespace weir::mirror {

void AddFeatures(const storage::ShardCore& core, const Config& config,
                 std::vector<std::unique_ptr<storage::Feature>>& features);

}  // namespace weir::mirror
