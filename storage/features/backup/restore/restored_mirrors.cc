// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restored_mirrors.h"

#include <algorithm>

#include "storage/features/backup/restore/restore_plan.h"

namespace weir::tier {

bool CanFollowSource(const Backup& backup, const TopicId& id) {
  const metadata::MirroredTopic* topic = backup.image.mirrored_topics.Find(id);
  return topic != nullptr && topic->phase < metadata::MirrorPhase::kSealing;
}

void DropMirroredTails(Backup& backup) {
  for (auto& [id, cut] : backup.cuts) {
    if (cut.tail.empty() || !CanFollowSource(backup, id.topic)) continue;
    const int64_t missing_count = cut.tail.back().end - cut.tail.front().base;
    cut = {.missing_count = missing_count, .misses_transactions = true};
    backup.fully_uploaded.erase(id);
  }
}

Answer<void> CheckMirrorsFit(const Backup& backup, const metadata::Image& cluster) {
  for (const auto& [name, mirror] : backup.image.mirrors) {
    const metadata::Mirror* here = cluster.mirrors.Find(name);
    if (here == nullptr || here->source_cluster_id == mirror.source_cluster_id) continue;
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "this cluster's mirror " + name +
                      " has another source than the backup's: delete it, so that the backup's can "
                      "be restored");
  }
  return {};
}

std::optional<metadata::MirroredTopic> RestoredMirroring(const Backup& backup, const TopicId& id) {
  const metadata::MirroredTopic* saved = backup.image.mirrored_topics.Find(id);
  if (saved == nullptr) return std::nullopt;
  metadata::MirroredTopic topic = *saved;
  if (!CanFollowSource(backup, id)) return topic;
  if (!IsRestoredFromBucket(backup, id)) {
    // It is copied afresh, like a topic that the mirror has just created.
    topic.mirrored_since = topic.caught_up_at = backup.taken_at;
    return topic;
  }
  backup.image.ForEachPartition(id, [&](const PartitionId& partition, const auto&) {
    const WallTime complete = CompleteUntil(backup, partition).value_or(topic.mirrored_since);
    topic.caught_up_at = std::min(topic.caught_up_at, complete);
  });
  return topic;
}

std::optional<metadata::MirroredPartition> RestoredMirroring(const Backup& backup,
                                                             const PartitionId& id) {
  const metadata::MirroredPartition* saved = backup.image.mirrored_partitions.Find(id);
  if (saved == nullptr) return std::nullopt;
  if (CanFollowSource(backup, id.topic) && RestoredLog(backup, id) == nullptr) return std::nullopt;
  metadata::MirroredPartition partition = *saved;
  // No truncation reaches into the bucket, where the restored log ends.
  partition.truncate_to.reset();
  return partition;
}

std::vector<std::string> MirrorWarnings(const Backup& backup, const metadata::Image& cluster) {
  std::vector<std::string> warnings;
  for (const auto& [name, mirror] : backup.image.mirrors) {
    const metadata::Mirror* here = cluster.mirrors.Find(name);
    if (here != nullptr && (!here->is_paused || !here->secrets.empty())) {
      warnings.push_back("Mirror " + name + " already exists here, and takes over its topics.");
      continue;
    }
    warnings.push_back("Mirror " + name +
                       " comes back paused and without its secrets, and its topics stay read-only "
                       "unless they were promoted. Give it the secrets with weir mirror update and "
                       "run weir mirror resume, or make the topics writable with weir mirror "
                       "failover.");
  }
  return warnings;
}

}  // namespace weir::tier
