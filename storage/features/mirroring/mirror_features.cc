// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/mirror_features.h"

#include "storage/features/mirroring/admin/admin_feature.h"
#include "storage/features/mirroring/copy/copy_feature.h"
#include "storage/features/mirroring/metrics/metrics_feature.h"
#include "storage/features/mirroring/sync/sync_feature.h"

namespace weir::mirror {

void AddFeatures(const storage::ShardCore& core, const Config& config,
                 std::vector<std::unique_ptr<storage::Feature>>& features) {
  features.push_back(std::make_unique<CopyFeature>(core, config));
  features.push_back(std::make_unique<MetricsFeature>(core));
  features.push_back(std::make_unique<AdminFeature>(core));
  features.push_back(std::make_unique<SyncFeature>(core));
}

}  // namespace weir::mirror
