// SPDX-License-Identifier: Apache-2.0
// The features of a storage node, which are listed here and nowhere else.
#pragma once

#include <memory>
#include <vector>

#include "storage/features/mirroring/config.h"
#include "storage/features/queues/config.h"
#include "storage/features/routes/config.h"
#include "storage/features/schemas/config.h"
#include "storage/features/statistics/config.h"
#include "storage/features/tiering/config.h"

namespace weir::storage {

class Feature;
struct ShardCore;

struct FeatureConfigs {
  tier::TierConfig tiering;
  queues::Config queues;
  route::Config routes;
  statistics::Config statistics;
  registry::Config schemas;
  mirror::Config mirroring;
};

// One instance of each, for the shard of `core`.
std::vector<std::unique_ptr<Feature>> MakeFeatures(const FeatureConfigs& configs,
                                                   const ShardCore& core);

}  // namespace weir::storage
