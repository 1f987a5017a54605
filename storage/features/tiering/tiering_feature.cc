// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/tiering_feature.h"

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "common/era/era.h"
#include "storage/features/tiering/access_rules.h"
#include "storage/features/tiering/admin/node_service.h"
#include "storage/features/tiering/admin/tiering_service.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/replicas/replica_work.h"
#include "storage/features/tiering/shard_tier.h"
#include "storage/features/tiering/status/shard_monitor.h"
#include "storage/features/tiering/status/tier_series.h"
#include "storage/shard/failed_compactions.h"

namespace weir::tier {
namespace {

void AddRootTo(partition::PartitionState& state) {
  const auto root = DecodeRoot(state.remote_log->root);
  if (!root) return;
  state.is_draining = root->is_draining;
  state.has_upload_caught_up = root->complete_until != kNoTime;
  state.is_remote_log_recovered =
      era::Of(root->floor.epoch) < era::Of(state.assignment.leader_epoch);
  if (root->damaged.empty()) return;
  state.damaged_start = root->damaged.front().start;
  state.damaged_end = root->damaged.back().end;
}

}  // namespace

struct TieringFeature::State {
  State(const storage::ShardCore& core, const TierConfig& config) : host(core.host) {
    auto image = [catalog = core.catalog]() -> const metadata::Image& { return catalog->image(); };
    if (host.objects != nullptr) host.objects = monitor.emplace(host, status, image).store();
    tier.emplace(ShardTier::Parts{host, core, image,
                                  std::bind_front(&broker::Partitions::Find, core.partitions),
                                  status, config});
  }

  // Its object store is the monitor's, which counts the requests.
  host::Host host;
  Status status;
  // Empty on a node without a bucket.
  std::optional<ShardMonitor> monitor;
  std::optional<ShardTier> tier;
};

TieringFeature::TieringFeature(const storage::ShardCore& core, const TierConfig& config)
    : FeatureOf(core), state_(std::make_shared<State>(core, config)) {}

ShardTier& TieringFeature::tier() const { return *state_->tier; }

Status& TieringFeature::status() const { return state_->status; }

void TieringFeature::Start(storage::FeaturePorts& ports) {
  ports.remote_tier = {state_, tier().access()};
  ports.read_root = AddRootTo;
  tier().StartBackgroundWork(shards_.front()->tier());
}

void TieringFeature::ImageApplied(const metadata::Image& before, const metadata::Image& after) {
  tier().Publish(before, after);
  if (!state_->monitor) return;
  decltype(after.topics)::Diff(
      before.topics, after.topics,
      [this](const TopicId& id, const metadata::Topic*, const metadata::Topic* left) {
        if (left == nullptr) state_->monitor->TopicDeleted(id);
      });
}

void TieringFeature::HighWatermarkRaised(const PartitionId& id, Offset high_watermark) {
  tier().HighWatermarkRaised(id, high_watermark);
}

void TieringFeature::LeadershipChanged(const PartitionId& id) { tier().LeadershipChanged(id); }

void TieringFeature::Closing(const PartitionId& id) { tier().Closing(id); }

host::Methods TieringFeature::ClientMethods() { return TieringMethods(core_); }

host::Methods TieringFeature::InternalMethods() {
  std::vector<MonitoredShard> monitored;
  std::vector<ReplicaShard> replicas;
  for (const TieringFeature* shard : shards_) {
    host::Strand* strand = &shard->core_.host.strand;
    std::optional<ShardMonitor>& monitor = shard->state_->monitor;
    monitored.push_back({strand, shard->core_.catalog, monitor ? &*monitor : nullptr,
                         std::bind_front(&broker::Partitions::Find, shard->core_.partitions),
                         std::bind_front(&ShardTier::StartScrub, &shard->tier())});
    replicas.push_back({strand, std::bind_front(&ShardTier::replica_work, &shard->tier())});
  }
  host::Methods methods =
      NodeTieringMethods(state_->host, core_.node->node_id(), std::move(monitored));
  methods.merge(ReplicaMethods(core_.host.strand, replicas));
  return methods;
}

access::RuleTable TieringFeature::AccessRules() const { return tier::AccessRules(); }

void TieringFeature::ReportHealth(node::v1::HealthReport& report) {
  if (!state_->monitor) return;
  storage::AddFailedCompactions(state_->status.compaction_failures, report);
  if (auto problems = state_->monitor->FindProblems())
    *report.mutable_tiering() = *std::move(problems);
}

host::Task<telemetry::Reading> TieringFeature::ReadMetrics(Duration /*patience*/) {
  if (!state_->monitor) co_return nullptr;
  auto shards =
      co_await ReadShards([](TieringFeature& shard) { return shard.state_->monitor->Read(); });
  co_return [shards = std::move(shards), image = core_.image()](telemetry::Sheet& sheet,
                                                                telemetry::Detail detail) {
    PutTiering(sheet, shards, image, detail);
  };
}

}  // namespace weir::tier
