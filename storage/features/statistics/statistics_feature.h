// SPDX-License-Identifier: Apache-2.0
// The history of traffic, the sizes of topics and the lag of groups. Only the first shard has the
// service, so that all connections of a node share its histories and caches.
#pragma once

#include <memory>

#include "storage/features/statistics/config.h"
#include "storage/shard/feature.h"

namespace weir::statistics {

class StatisticsService;

class StatisticsFeature final : public storage::FeatureOf<StatisticsFeature> {
 public:
  StatisticsFeature(const storage::ShardCore& core, Config config);
  ~StatisticsFeature() override;

  void Start(storage::FeaturePorts& ports) override;
  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;

 private:
  const Config config_;
  std::unique_ptr<StatisticsService> service_;
};

}  // namespace weir::statistics
