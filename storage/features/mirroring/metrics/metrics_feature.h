// SPDX-License-Identifier: Apache-2.0
// Exports the metrics of mirrors. It asks the node's other parts through MirrorStatus, as another
// node would, so the series and `weir mirror describe` cannot disagree.
#pragma once

#include "storage/shard/feature.h"

namespace weir::mirror {

class MetricsFeature : public storage::FeatureOf<MetricsFeature> {
 public:
  explicit MetricsFeature(const storage::ShardCore& core) : FeatureOf(core) {}

  host::Task<telemetry::Reading> ReadMetrics(Duration patience) override;
};

}  // namespace weir::mirror
