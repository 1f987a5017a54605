// SPDX-License-Identifier: Apache-2.0
// Tiered storage (docs/design/tiered-storage.md). It also exists on a node
// without a bucket, so that tiering can be turned off there.
#pragma once

#include <memory>

#include "storage/features/tiering/config.h"
#include "storage/features/tiering/status/status.h"
#include "storage/shard/feature.h"

namespace weir::tier {

class ShardTier;

class TieringFeature final : public storage::FeatureOf<TieringFeature> {
 public:
  TieringFeature(const storage::ShardCore& core, const TierConfig& config);

  void Start(storage::FeaturePorts& ports) override;
  void ImageApplied(const metadata::Image& before, const metadata::Image& after) override;
  void HighWatermarkRaised(const PartitionId& id, Offset high_watermark) override;
  void LeadershipChanged(const PartitionId& id) override;
  void Closing(const PartitionId& id) override;
  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  void ReportHealth(node::v1::HealthReport& report) override;
  host::Task<telemetry::Reading> ReadMetrics(Duration patience) override;

  ShardTier& tier() const;
  Status& status() const;

 private:
  struct State;

  // The shard's replicas read through it, and keep it until they are destroyed.
  const std::shared_ptr<State> state_;
};

}  // namespace weir::tier
