// SPDX-License-Identifier: Apache-2.0
// Routes: they run in the source partitions that a shard leads, and any node serves their admin
// API.
#pragma once

#include <memory>

#include "storage/features/routes/config.h"
#include "storage/shard/feature.h"

namespace weir::route {

class ShardRoutes;

class RoutesFeature final : public storage::FeatureOf<RoutesFeature> {
 public:
  RoutesFeature(const storage::ShardCore& core, const Config& config);
  ~RoutesFeature() override;

  // The routes must know of a new one before a replica that opens forgets those that are unknown.
  void ImageReceived(const metadata::Image& before, const metadata::Image& after) override;
  void Opened(const PartitionId& id) override;
  void LeadershipChanged(const PartitionId& id) override;
  void Closing(const PartitionId& id) override;
  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  void ReportHealth(node::v1::HealthReport& report) override;
  host::Task<telemetry::Reading> ReadMetrics(Duration patience) override;
  host::Task<Result<storage::BackupPart>> BackUp(metadata::Image image) override;

 private:
  const std::unique_ptr<ShardRoutes> routes_;
};

}  // namespace weir::route
