// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/wake_plan.h"

#include <set>
#include <string>

#include "common/metadata/mirror.h"
#include "common/metadata/share_config.h"
#include "storage/coordinator/core/fold.h"
#include "storage/features/queues/core/backlog.h"

namespace weir::queues {
namespace {

constexpr size_t kWakesPerLeaderMax = 256;

std::set<TopicId> FetchedTopicsOf(const coordinator::share::GroupState& state) {
  std::set<TopicId> topics;
  for (const auto& [id, stored] : state.partitions) {
    const auto& checkpoint = stored.checkpoint;
    if (checkpoint && checkpoint->progress && !checkpoint->is_reset) topics.insert(id.topic);
  }
  return topics;
}

// The mirrored topics that clients of this cluster have read.
std::set<TopicId> ClaimedTopicsOf(const metadata::Image& image,
                                  const coordinator::share::GroupState& state) {
  std::set<TopicId> topics;
  for (const auto& [id, stored] : state.partitions) {
    const metadata::MirroredTopic* copy = image.mirrored_topics.Find(id.topic);
    if (copy == nullptr || !stored.checkpoint) continue;
    if (stored.checkpoint->claimed_at >= copy->mirrored_since) topics.insert(id.topic);
  }
  return topics;
}

// A new leader may have dead letters to write, or lack records below the stored frontier.
bool HasNewLeader(const coordinator::share::Checkpoint& checkpoint,
                  const metadata::Partition& partition) {
  return !checkpoint.is_reset && checkpoint.writer.leader_epoch < partition.leader_epoch;
}

void AddWake(const std::string& group, const PartitionId& id,
             node::v1::WakeSharePartitionsRequest& request) {
  if (static_cast<size_t>(request.partitions_size()) >= kWakesPerLeaderMax) return;
  auto& added = *request.add_partitions();
  added.set_group_id(group);
  added.set_topic_id(id.topic.ToBytes());
  added.set_partition(id.index.value());
}

void PlanWakesOf(const metadata::Image& image, const StoredQueue& queue, WakePlan& plan) {
  const metadata::ShareGroupConfig config = metadata::ShareGroupConfigOf(image, queue.group);
  const bool may_skip = config.offset_reset.kind != metadata::OffsetReset::Kind::kEarliest;
  const std::set<TopicId> fetched = FetchedTopicsOf(queue.state);
  const std::set<TopicId> claimed = ClaimedTopicsOf(image, queue.state);
  for (const StoredPartition& each : queue.partitions) {
    // A load counts as a client's use, after which the queue no longer follows the source.
    if (image.IsMirrored(each.id.topic) && !claimed.contains(each.id.topic)) continue;
    const metadata::Partition* partition = image.partitions.Find(each.id);
    if (partition == nullptr || partition->leader == kNoNode) continue;
    const auto& checkpoint = coordinator::At(queue.state.partitions, each.id).checkpoint;
    const bool is_due = each.progress
                            ? HasNewLeader(*checkpoint, *partition)
                            : may_skip && (each.is_added || fetched.contains(each.id.topic));
    if (is_due) AddWake(queue.group, each.id, plan[partition->leader]);
  }
}

}  // namespace

void PlanWakes(const metadata::Image& image, const coordinator::share::State& groups,
               WakePlan& plan) {
  for (const auto& [id, state] : groups) {
    if (state.exists()) PlanWakesOf(image, StoredQueueOf(image, id, state), plan);
  }
}

}  // namespace weir::queues
