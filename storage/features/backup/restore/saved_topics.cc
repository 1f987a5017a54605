// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/saved_topics.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"

namespace weir::tier {
namespace {

// The controller's clock dates a topic, and a node's clock a backup.
constexpr int64_t kCreationSkewMs = 60'000;

// A backup that began after this has no earlier topic of the name.
WallTime CertainlyCreatedAt(const metadata::Topic& topic) {
  return {std::min(topic.created_at.ms, INT64_MAX - kCreationSkewMs) + kCreationSkewMs};
}

SavedTopic SavedTopicIn(const Backup& backup, const BackupName& name, const TopicId& topic) {
  SavedTopic saved{.backup = name, .id = topic, .offset_count = RestoredOffsetCount(backup, topic)};
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto&) {
    saved.was_written = saved.was_written || RestoredEnd(backup, id) > Offset(0);
  });
  return saved;
}

}  // namespace

host::Task<Result<SavedTopics>> FindSavedTopics(host::Host host, ClusterId origin,
                                                std::vector<BackupName> backups,
                                                std::set<std::string> names) {
  SavedTopics found;
  // Of the oldest topic that has been found for each name.
  std::map<std::string, WallTime> created_at;
  for (const BackupName& each : backups) {
    const auto is_known = [&](const std::string& name) {
      return created_at.contains(name) && created_at.at(name) < each.taken_at;
    };
    if (std::ranges::all_of(names, is_known)) continue;
    const auto backup = co_await LoadBackup(host, origin, each);
    // It has just expired.
    if (!backup && backup.error().kind == Error::Kind::kNotFound) continue;
    if (!backup && backup.error().is_missing_or_corrupt() && !created_at.empty()) continue;
    if (!backup) co_return std::unexpected(backup.error());
    for (const std::string& name : names) {
      const metadata::Topic* topic = backup->image.TopicNamed(name);
      if (topic == nullptr) continue;
      std::vector<SavedTopic>& topics = found[name];
      if (!IsRestoredFromBucket(*backup, topic->id)) continue;
      if (std::ranges::count(topics, topic->id, &SavedTopic::id) > 0) continue;
      topics.push_back(SavedTopicIn(*backup, each, topic->id));
      created_at[name] = CertainlyCreatedAt(*topic);
    }
  }
  co_return found;
}

host::Task<std::vector<std::string>> WarningsOfRecreatedTopics(host::Host host,
                                                               const Backup& backup) {
  std::set<std::string> names;
  WallTime newest;
  for (const auto& [id, topic] : backup.image.topics) {
    if (metadata::IsInternalTopic(topic.name) || RestoredOffsetCount(backup, id) > 0) continue;
    names.insert(topic.name);
    newest = std::max(newest, CertainlyCreatedAt(topic));
  }
  std::vector<std::string> warnings;
  if (names.empty()) co_return warnings;
  const ClusterId origin = backup.image.bucket.origin;
  auto earlier = (co_await ListBackups(*host.objects, origin)).value_or(std::vector<BackupName>());
  std::erase_if(earlier, [&](const BackupName& each) {
    return each.taken_at >= backup.taken_at || each.taken_at > newest;
  });
  std::ranges::reverse(earlier);
  // Another backup that cannot be read must not prevent the restore of this one.
  const auto found = co_await FindSavedTopics(host, origin, std::move(earlier), std::move(names));
  for (const auto& [name, topics] : found.value_or(SavedTopics())) {
    for (const SavedTopic& other : topics) {
      if (other.offset_count == 0 || backup.image.topics.Contains(other.id)) continue;
      warnings.push_back(DescribeOtherTopic(name, other));
    }
  }
  co_return warnings;
}

}  // namespace weir::tier
