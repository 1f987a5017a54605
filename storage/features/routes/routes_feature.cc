// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/routes_feature.h"

#include <algorithm>
#include <set>
#include <utility>

#include "storage/coordinator/lag_survey.h"
#include "storage/features/routes/access_rules.h"
#include "storage/features/routes/admin/route_service.h"
#include "storage/features/routes/route_backup.h"
#include "storage/features/routes/route_series.h"
#include "storage/features/routes/routing_service.h"
#include "storage/features/routes/shard_routes.h"

namespace weir::route {
namespace {

size_t MemoryBytesOf(const storage::ShardCore& core, const Config& config) {
  const auto shards = static_cast<int64_t>(core.node->shard_count());
  return static_cast<size_t>(std::max<int64_t>(config.memory_bytes / shards, 1));
}

ShardParts ShardPartsOf(const storage::ShardCore& core) {
  const auto open_decoding = [&core](const storage::TopicReader& reader) {
    return core.record_schemas == nullptr ? nullptr : core.record_schemas->Open(reader);
  };
  return {core.host, core.peers, core.internal_topics, core.kept_records, open_decoding};
}

}  // namespace

RoutesFeature::RoutesFeature(const storage::ShardCore& core, const Config& config)
    : FeatureOf(core),
      routes_(std::make_unique<ShardRoutes>(ShardPartsOf(core), core.client,
                                            MemoryBytesOf(core, config))) {}

RoutesFeature::~RoutesFeature() = default;

void RoutesFeature::ImageReceived(const metadata::Image& before, const metadata::Image& after) {
  routes_->Publish(before, after);
}

void RoutesFeature::Opened(const PartitionId& id) { routes_->Opened(id); }

void RoutesFeature::LeadershipChanged(const PartitionId& id) { routes_->LeadershipChanged(id); }

void RoutesFeature::Closing(const PartitionId& id) { routes_->Closing(id); }

host::Methods RoutesFeature::ClientMethods() { return route_admin::RouteMethods(core_); }

host::Methods RoutesFeature::InternalMethods() {
  RoutingService service{&core_.host.strand, core_.records, core_.coordinators};
  for (const RoutesFeature* shard : shards_) service.shards.push_back(shard->routes_.get());
  return RoutingMethods(service);
}

access::RuleTable RoutesFeature::AccessRules() const { return route::AccessRules(); }

void RoutesFeature::ReportHealth(node::v1::HealthReport& report) { routes_->ReportStuck(report); }

host::Task<telemetry::Reading> RoutesFeature::ReadMetrics(Duration patience) {
  auto shards = co_await ReadShards([](RoutesFeature& shard) { return shard.routes_->Readings(); });
  std::set<metrics::Reader> readers;
  for (const std::vector<RouteReading>& shard : shards) {
    for (const RouteReading& route : shard)
      readers.insert(route.readers.begin(), route.readers.end());
  }
  auto lags = co_await coordinator::SurveyLag(core_.peers, std::move(readers), patience);
  co_return [shards = std::move(shards), lags = std::move(lags)](
                telemetry::Sheet& sheet, telemetry::Detail) { PutRoutes(sheet, shards, lags); };
}

host::Task<Result<storage::BackupPart>> RoutesFeature::BackUp(metadata::Image image) {
  return BackUpPositions(core_.client, std::move(image));
}

}  // namespace weir::route
