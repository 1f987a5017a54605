// SPDX-License-Identifier: Apache-2.0
#include "storage/features/features.h"

#include "storage/features/backup/backup_feature.h"
#include "storage/features/consent/consent_feature.h"
#include "storage/features/mirroring/mirror_features.h"
#include "storage/features/queues/queues_feature.h"
#include "storage/features/routes/routes_feature.h"
#include "storage/features/schemas/schema_features.h"
#include "storage/features/search/search_feature.h"
#include "storage/features/statistics/statistics_feature.h"
#include "storage/features/tiering/tiering_feature.h"

namespace weir::storage {

std::vector<std::unique_ptr<Feature>> MakeFeatures(const FeatureConfigs& configs,
                                                   const ShardCore& core) {
  std::vector<std::unique_ptr<Feature>> features;
  features.push_back(std::make_unique<route::RoutesFeature>(core, configs.routes));
  auto tiering = std::make_unique<tier::TieringFeature>(core, configs.tiering);
  tier::ShardTier& shard_tier = tiering->tier();
  features.push_back(std::move(tiering));
  features.push_back(std::make_unique<tier::BackupFeature>(core, shard_tier));
  features.push_back(std::make_unique<queues::QueuesFeature>(core, configs.queues));
  features.push_back(std::make_unique<statistics::StatisticsFeature>(core, configs.statistics));
  features.push_back(std::make_unique<record_service::SearchFeature>(core));
  features.push_back(std::make_unique<consent::ConsentFeature>(core));
  registry::AddFeatures(core, configs.schemas, features);
  mirror::AddFeatures(core, configs.mirroring, features);
  return features;
}

}  // namespace weir::storage
