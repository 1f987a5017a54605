// SPDX-License-Identifier: Apache-2.0
#include "storage/features/feature_flags.h"

#include "storage/features/mirroring/mirror_flags.h"
#include "storage/features/queues/queue_flags.h"
#include "storage/features/routes/route_flags.h"
#include "storage/features/schemas/schema_flags.h"
#include "storage/features/tiering/tiering_flags.h"

namespace weir::storage {

std::vector<MemoryFlag> FeatureMemoryFlags(FeatureConfigs& configs, bool has_bucket) {
  std::vector<MemoryFlag> all;
  for (const auto& some :
       {queues::MemoryFlags(configs.queues), route::MemoryFlags(configs.routes),
        tier::MemoryFlags(configs.tiering, has_bucket), registry::MemoryFlags(configs.schemas),
        mirror::MemoryFlags(configs.mirroring)}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

std::vector<ListenerFlag> FeatureListenerFlags(FeatureConfigs& configs) {
  return {registry::ListenerFlagOf(configs.schemas)};
}

}  // namespace weir::storage
