// SPDX-License-Identifier: Apache-2.0
// Queues: the share partitions of the partitions that a shard leads, and the API in front of them.
#pragma once

#include <memory>

#include "storage/features/queues/config.h"
#include "storage/shard/feature.h"

namespace weir::share {
class ShardSharePartitions;
}  // namespace weir::share

namespace weir::queues {

class QueueService;

class QueuesFeature final : public storage::FeatureOf<QueuesFeature> {
 public:
  QueuesFeature(const storage::ShardCore& core, Config config);
  ~QueuesFeature() override;

  void Start(storage::FeaturePorts& ports) override;
  void ImageApplied(const metadata::Image& before, const metadata::Image& after) override;
  void LeadershipChanged(const PartitionId& id) override;
  void Closing(const PartitionId& id) override;
  void Tick() override;
  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
  void ReportHealth(node::v1::HealthReport& report) override;
  host::Task<telemetry::Reading> ReadMetrics(Duration patience) override;

 private:
  const std::unique_ptr<share::ShardSharePartitions> partitions_;
  // These two are null before Start. The router reaches the share partitions of all shards.
  std::unique_ptr<share::SharePartitions> router_;
  std::unique_ptr<QueueService> service_;
};

}  // namespace weir::queues
