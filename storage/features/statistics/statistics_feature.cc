// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/statistics_feature.h"

#include "storage/features/statistics/access_rules.h"
#include "storage/features/statistics/statistics_service.h"

namespace weir::statistics {

StatisticsFeature::StatisticsFeature(const storage::ShardCore& core, Config config)
    : FeatureOf(core), config_(config) {}

StatisticsFeature::~StatisticsFeature() = default;

void StatisticsFeature::Start(storage::FeaturePorts& /*ports*/) {
  if (shards_.front() != this) return;
  service_ = std::make_unique<StatisticsService>(core_);
  if (config_.keeps_history) service_->StartSampling();
}

host::Methods StatisticsFeature::ClientMethods() {
  return shards_.front()->service_->ClientMethods(core_.host.strand);
}

host::Methods StatisticsFeature::InternalMethods() {
  return shards_.front()->service_->InternalMethods(core_.host.strand);
}

access::RuleTable StatisticsFeature::AccessRules() const { return statistics::AccessRules(); }

}  // namespace weir::statistics
