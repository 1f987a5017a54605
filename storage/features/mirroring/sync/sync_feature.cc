// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/sync_feature.h"

#include <chrono>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/edge/serve.h"
#include "common/mirroring/sync_node.h"
#include "proto/node/mirror_offsets.pb.h"
#include "storage/features/mirroring/groups/local_groups.h"
#include "storage/features/mirroring/groups/offset_service.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/sync/mirror_sync.h"

namespace weir::mirror {
namespace {

constexpr std::pair<std::string_view, access::MethodRule> kSyncRules[] = {
    {node::v1::MirrorStatus::kReadSync, access::kNodes},
    {node::v1::MirrorOffsets::kCopyOffsets, access::kNodes},
};

// A failover does not wait long for a group coordinator.
constexpr Duration kFailoverPatience = std::chrono::seconds(2);

bool RunsAlike(const metadata::Mirror& a, const metadata::Mirror& b) {
  return HasSameDefinition(a, b) && a.is_paused == b.is_paused;
}

}  // namespace

struct SyncFeature::Running {
  metadata::Mirror mirror;
  SyncStatus status;
  // It is replaced when the mirror is updated or paused, so that no round goes on by the old rules.
  std::optional<MirrorSync> sync;
};

SyncFeature::SyncFeature(const storage::ShardCore& core) : FeatureOf(core) {}

SyncFeature::~SyncFeature() = default;

void SyncFeature::ImageApplied(const metadata::Image& before, const metadata::Image& after) {
  if (core_.node->shard() != 0) return;
  Assign(after);
  if (running_.empty()) return;
  decltype(after.mirrored_topics)::Diff(
      before.mirrored_topics, after.mirrored_topics,
      [&](const TopicId&, const metadata::MirroredTopic* was, const metadata::MirroredTopic* is) {
        if (was != nullptr && is != nullptr && was->phase == is->phase) return;
        Wake((is != nullptr ? is : was)->mirror,
             is != nullptr && is->is_copied() && (was == nullptr || !was->is_copied()));
      });
  decltype(after.mirrored_partitions)::Diff(
      before.mirrored_partitions, after.mirrored_partitions,
      [&](const PartitionId& id, const metadata::MirroredPartition* was,
          const metadata::MirroredPartition* is) {
        const metadata::MirroredTopic* topic = after.mirrored_topics.Find(id.topic);
        if (topic != nullptr && was != nullptr && was->truncate_to &&
            (is == nullptr || !is->truncate_to))
          Wake(topic->mirror, /*copies_more=*/true);
      });
}

void SyncFeature::Wake(const std::string& mirror, bool copies_more) {
  const auto found = running_.find(mirror);
  if (found == running_.end()) return;
  if (copies_more) found->second->status.Outdate(core_.host.clock.Now());
  found->second->sync->Wake();
}

void SyncFeature::Assign(const metadata::Image& image) {
  const auto is_own = [&](const metadata::Mirror& mirror) {
    return SyncNodeOf(image, mirror) == core_.node->node_id();
  };
  std::erase_if(running_, [&](const auto& entry) {
    const metadata::Mirror* mirror = image.mirrors.Find(entry.first);
    return mirror == nullptr || mirror->created_in != entry.second->mirror.created_in ||
           !is_own(*mirror);
  });
  for (const auto& [name, mirror] : image.mirrors) {
    if (!running_.contains(name) && !is_own(mirror)) continue;
    std::unique_ptr<Running>& running = running_[name];
    if (!running) running = std::make_unique<Running>();
    if (!running->sync || !RunsAlike(running->mirror, mirror)) {
      if (!HasSameDefinition(running->mirror, mirror))
        running->status.Outdate(core_.host.clock.Now());
      running->sync.emplace(core_, mirror, running->status);
    } else if (running->mirror.is_finished != mirror.is_finished) {
      running->sync->Wake();
    } else {
      continue;
    }
    running->mirror = mirror;
  }
}

host::Methods SyncFeature::InternalMethods() {
  host::Methods methods = MirrorOffsetMethods(core_.coordinators);
  methods.insert(edge::Serve(node::v1::MirrorStatus::kReadSync, this, &SyncFeature::ServeReadSync));
  return methods;
}

access::RuleTable SyncFeature::AccessRules() const { return kSyncRules; }

Answer<node::v1::ReadSyncResponse> SyncFeature::Describe(
    const std::string& mirror, const std::optional<Answer<LocalGroups>>& groups) const {
  const auto found = running_.find(mirror);
  if (found == running_.end()) {
    return Refuse(ErrorCode::kNotCoordinator, "this node does not run the mirror's rounds");
  }
  Running& running = *found->second;
  auto response = running.status.Describe(core_.image(), mirror, core_.host.clock.Now());
  if (!groups || !running.sync || response.last_account().age_ms() < 0) return response;
  Account account;
  running.status.snapshot().Compare({core_.image(), running.mirror, running.sync->spec(), account},
                                    *groups);
  *response.mutable_comparison() = account.ToMessage();
  return response;
}

host::Task<Answer<node::v1::ReadSyncResponse>> SyncFeature::ServeReadSync(
    node::v1::ReadSyncRequest request) {
  std::optional<Answer<LocalGroups>> groups;
  if (request.compares()) {
    std::set<TopicId> topics;
    for (const auto& [id, topic] : core_.image().mirrored_topics) {
      if (topic.mirror == request.mirror()) topics.insert(id);
    }
    groups = co_await ReadLocalGroups(&core_, std::move(topics), kFailoverPatience);
  }
  const auto read = [name = request.mirror(), groups = std::move(groups)](
                        const SyncFeature& shard) { return shard.Describe(name, groups); };
  co_return co_await storage::ReadShard(&core_.host.strand, &core_.shards.front()->host.strand,
                                        shards_.front(), read);
}

void SyncFeature::ReportHealth(node::v1::HealthReport& report) {
  for (const auto& [name, running] : running_) {
    for (auto& each : running->status.Reports(running->mirror, core_.host.clock.Now())) {
      *report.add_mirrors() = std::move(each);
    }
  }
}

}  // namespace weir::mirror
