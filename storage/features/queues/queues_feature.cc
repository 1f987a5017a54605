// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queues_feature.h"

#include <functional>
#include <utility>
#include <vector>

#include "storage/features/queues/access_rules.h"
#include "storage/features/queues/queue_series.h"
#include "storage/features/queues/queue_service.h"
#include "storage/features/queues/share/shard_share_partitions.h"
#include "storage/features/queues/share/share_router.h"

namespace weir::queues {

QueuesFeature::QueuesFeature(const storage::ShardCore& core, Config config)
    : FeatureOf(core),
      partitions_(std::make_unique<share::ShardSharePartitions>(share::Environment{
          core.host, *core.kept_records, *core.peers, core.client, *core.internal_topics,
          core.node->AsNode(), share::QueueMemory(core.host.strand, config.memory_bytes)})) {}

QueuesFeature::~QueuesFeature() = default;

void QueuesFeature::Start(storage::FeaturePorts& ports) {
  std::vector<share::ShareRouter::Shard> all;
  for (const QueuesFeature* shard : shards_) {
    all.push_back({&shard->core_.host.strand, shard->partitions_.get()});
    if (shard != this) partitions_->Meet(*shard->partitions_);
  }
  router_ =
      std::make_unique<share::ShareRouter>(core_.host, std::move(all), core_.node->shard(),
                                           std::bind_front(&storage::ShardCore::KeeperOf, &core_));
  service_ = std::make_unique<QueueService>(core_, router_.get());
  ports.share_partitions = router_.get();
}

void QueuesFeature::ImageApplied(const metadata::Image& before, const metadata::Image& after) {
  partitions_->ImageChanged(before, after);
}

void QueuesFeature::LeadershipChanged(const PartitionId& id) { partitions_->LeadershipChanged(id); }

void QueuesFeature::Closing(const PartitionId& id) { partitions_->Closing(id); }

void QueuesFeature::Tick() {
  if (service_) service_->waker().Run();
}

host::Methods QueuesFeature::ClientMethods() { return service_->ClientMethods(); }

host::Methods QueuesFeature::InternalMethods() {
  std::vector<QueueService*> services;
  for (const QueuesFeature* shard : shards_) services.push_back(shard->service_.get());
  return service_->InternalMethods(services);
}

access::RuleTable QueuesFeature::AccessRules() const { return queues::AccessRules(); }

void QueuesFeature::ReportHealth(node::v1::HealthReport& report) {
  partitions_->ReportStalls(report);
}

host::Task<telemetry::Reading> QueuesFeature::ReadMetrics(Duration patience) {
  auto queues = co_await service_->meter().MeasureAll(patience);
  co_return [queues = std::move(queues)](telemetry::Sheet& sheet, telemetry::Detail) {
    PutQueues(sheet, queues);
  };
}

}  // namespace weir::queues
