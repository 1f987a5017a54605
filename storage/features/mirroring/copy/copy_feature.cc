// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/copy_feature.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/edge/serve.h"
#include "storage/features/mirroring/copy/copier.h"

namespace weir::mirror {
namespace {

// What passes by itself is no finding before this, such as a failover at the source.
constexpr int64_t kReportAfterMs = 15'000;
// The source's metadata lags for a moment after it has created a topic or an ACL.
constexpr int64_t kReportActionAfterMs = 1'000;

constexpr std::pair<std::string_view, access::MethodRule> kCopyRules[] = {
    {node::v1::MirrorStatus::kReadCopies, access::kNodes},
};

}  // namespace

CopyFeature::CopyFeature(const storage::ShardCore& core, const Config& config)
    : FeatureOf(core),
      memory_(std::make_shared<FetchMemory>(
          core.host.strand, static_cast<size_t>(config.memory_bytes) / core.node->shard_count())) {}

CopyFeature::~CopyFeature() = default;

void CopyFeature::ImageApplied(const metadata::Image& before, const metadata::Image& after) {
  decltype(after.mirrors)::Diff(
      before.mirrors, after.mirrors,
      [&](const std::string& name, const metadata::Mirror* was, const metadata::Mirror* is) {
        const auto copier = copiers_.find(name);
        if (copier == copiers_.end()) return;
        if (is == nullptr || is->created_in != copier->second->link().created_in) {
          copiers_.erase(copier);
        } else if (was != nullptr) {
          copier->second->Redefine(*was, *is);
        }
      });
  if (before.mirrored_topics.empty() && after.mirrored_topics.empty()) return;
  std::set<TopicId> topics;
  decltype(after.mirrored_topics)::Diff(
      before.mirrored_topics, after.mirrored_topics,
      [&](const TopicId& topic, const auto&...) { topics.insert(topic); });
  decltype(after.configs)::Diff(before.configs, after.configs,
                                [&](const metadata::ConfigKey& key, const auto&...) {
                                  const auto topic = TopicId::Parse(key.resource);
                                  if (topic && after.IsMirrored(*topic)) topics.insert(*topic);
                                });
  for (const TopicId& topic : topics) {
    const int32_t count = std::max(before.PartitionCount(topic), after.PartitionCount(topic));
    for (int32_t i = 0; i < count; ++i) Reconsider({topic, PartitionIndex(i)});
  }
  decltype(after.mirrored_partitions)::Diff(before.mirrored_partitions, after.mirrored_partitions,
                                            [&](const PartitionId& id, const auto&...) {
                                              if (!topics.contains(id.topic)) Reconsider(id);
                                            });
}

void CopyFeature::Reconsider(const PartitionId& id) {
  const metadata::Image& image = core_.image();
  const metadata::MirroredTopic* topic = image.mirrored_topics.Find(id.topic);
  const bool is_copied_here = topic != nullptr && topic->is_read_only() &&
                              core_.peers->LeaderOf(id) == core_.node->node_id() &&
                              core_.partitions->Find(id) != nullptr;
  for (const auto& [name, copier] : copiers_) {
    if (!is_copied_here || name != topic->mirror) copier->Drop(id);
  }
  if (!is_copied_here) return;
  auto& copier = copiers_[topic->mirror];
  if (!copier) {
    copier = std::make_unique<Copier>(core_, *image.mirrors.Find(topic->mirror), memory_);
  }
  copier->Lead(id);
}

void CopyFeature::Closing(const PartitionId& id) {
  for (const auto& [name, copier] : copiers_) copier->Drop(id);
}

void CopyFeature::HighWatermarkRaised(const PartitionId& id, Offset high_watermark) {
  for (const auto& [name, copier] : copiers_) copier->HighWatermarkRaised(id, high_watermark);
}

void CopyFeature::Tick() {
  bool is_throttled = false;
  for (const auto& [name, copier] : copiers_) {
    copier->Tick();
    is_throttled |= copier->link().spec.bytes_per_second() > 0;
  }
  if (is_throttled && shards_.size() > 1) host::Spawn(ShareThrottles());
}

// A shard gets a part of the node's rate for each of its partitions that has something to copy.
host::Task<void> CopyFeature::ShareThrottles() {
  using Counts = std::map<std::string, int64_t>;
  std::vector<Counts> shards = co_await Within(lifetime_, ReadShards([](const CopyFeature& shard) {
                                                 Counts busy;
                                                 for (const auto& [name, copier] : shard.copiers_)
                                                   busy[name] = copier->BusyPartitionCount();
                                                 return busy;
                                               }));
  for (const auto& [name, copier] : copiers_) {
    const int64_t rate = copier->link().spec.bytes_per_second();
    if (rate == 0) continue;
    const int64_t own = shards[core_.node->shard()][name];
    int64_t others = -own;
    for (Counts& counts : shards) others += counts[name];
    const int64_t weight = std::max<int64_t>(own, 1);
    copier->SetThrottle(std::max<int64_t>(rate / (weight + others) * weight, 1));
  }
}

host::Methods CopyFeature::InternalMethods() {
  return {edge::Serve(node::v1::MirrorStatus::kReadCopies, this, &CopyFeature::ServeReadCopies)};
}

access::RuleTable CopyFeature::AccessRules() const { return kCopyRules; }

host::Task<Answer<node::v1::ReadCopiesResponse>> CopyFeature::ServeReadCopies(
    node::v1::ReadCopiesRequest request) {
  std::set<TopicId> topics;
  for (const std::string& bytes : request.topic_ids()) {
    const auto topic = TopicId::FromBytes(bytes);
    if (!topic) co_return Refuse(ErrorCode::kInvalidRequest, "a topic id must have 16 bytes");
    topics.insert(*topic);
  }
  const auto read = [name = request.mirror(), topics](const CopyFeature& shard) {
    node::v1::ReadCopiesResponse part;
    if (const auto copier = shard.copiers_.find(name); copier != shard.copiers_.end()) {
      copier->second->AddStatus(topics, part);
      part.set_copied_bytes(copier->second->fetched_bytes());
    }
    return part;
  };
  node::v1::ReadCopiesResponse response;
  for (const auto awaited = co_await ReadShards(read); const auto& part : awaited) {
    response.mutable_copies()->MergeFrom(part.copies());
    response.set_copied_bytes(response.copied_bytes() + part.copied_bytes());
  }
  co_return response;
}

void CopyFeature::ReportHealth(node::v1::HealthReport& report) {
  for (const auto& [name, copier] : copiers_) {
    std::map<int32_t, node::v1::MirrorReport> by_cause;
    for (const admin::v1::MirrorProblem& problem : copier->Problems()) {
      if (problem.age_ms() < (problem.needs_action() ? kReportActionAfterMs : kReportAfterMs)) {
        continue;
      }
      node::v1::MirrorReport& stuck = by_cause[problem.cause()];
      stuck.set_partition_count(stuck.partition_count() + 1);
      if (stuck.partition_count() > 1) continue;
      stuck.set_mirror(name);
      stuck.set_mirror_created_in(copier->link().created_in.value());
      stuck.set_cause(problem.cause());
      stuck.set_message(problem.topic() + "-" + std::to_string(problem.partition()) + ": " +
                        problem.message());
      stuck.set_next_step(problem.next_step());
      stuck.set_needs_action(problem.needs_action());
    }
    for (auto& [cause, stuck] : by_cause) *report.add_mirrors() = std::move(stuck);
  }
}

}  // namespace weir::mirror
