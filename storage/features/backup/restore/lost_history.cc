// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/lost_history.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"

namespace weir::tier {
namespace {

ManifestCursor CursorOf(host::ObjectStore& store, const metadata::Image& image,
                        const PartitionId& id) {
  const metadata::RemoteLog* log = image.remote_logs.Find(id);
  const Root root = DecodeRoot(log != nullptr ? log->root : "").value_or(Root());
  return {LoaderFor(store, {image.bucket.origin, id}), root.manifest};
}

// An object that was taken back after a recovery is a copy under a new id.
bool HasSameRecords(const ManifestEntry& one, const ManifestEntry& other) {
  return one.base == other.base && one.end == other.end && one.bytes == other.bytes &&
         one.largest_timestamp == other.largest_timestamp;
}

// Both manifests are in the order of offsets. One of this cluster's may have been swept in the lost
// history, and then shares nothing from there on.
host::Task<Result<int64_t>> CountUnshared(host::ObjectStore& store, const Backup& lost,
                                          const metadata::Image& image, PartitionId id,
                                          Offset end) {
  const metadata::RemoteLog log = *lost.image.remote_logs.Find(id);
  ManifestCursor theirs = CursorOf(store, lost.image, id);
  ManifestCursor ours = CursorOf(store, image, id);
  int64_t count = end - log.start;
  auto own = co_await ours.NextObject();
  while (own && *own) {
    const auto other = co_await theirs.NextObject();
    if (!other && !other.error().is_missing_or_corrupt()) co_return std::unexpected(other.error());
    if (!other || !*other || (*other)->base >= end) break;
    const ManifestEntry& entry = **other;
    while (own && *own && (*own)->base < entry.base) own = co_await ours.NextObject();
    if (!own || !*own || !HasSameRecords(**own, entry)) continue;
    count -= std::clamp(entry.end, log.start, end) - std::max(entry.base, log.start);
  }
  if (!own && !own.error().is_missing_or_corrupt()) co_return std::unexpected(own.error());
  co_return count;
}

// `counted_from` has the offsets from which later backups have been counted.
host::Task<Result<int64_t>> CountOfTopic(host::ObjectStore& store, const Backup& lost,
                                         const metadata::Image& image, TopicId topic,
                                         std::map<PartitionId, Offset>& counted_from) {
  int64_t sum = 0;
  for (int32_t i = 0; i < lost.image.PartitionCount(topic); ++i) {
    const PartitionId id{topic, PartitionIndex(i)};
    const metadata::RemoteLog* log = RestoredLog(lost, id);
    if (log == nullptr) continue;
    Offset& counted = counted_from.try_emplace(id, Offset::Max()).first->second;
    const Offset end = std::min(counted, RestoredEnd(lost, id));
    if (end <= log->start) continue;
    counted = log->start;
    const auto count = co_await CountUnshared(store, lost, image, id, end);
    if (!count) co_return count;
    sum += *count;
  }
  co_return sum;
}

}  // namespace

host::Task<Result<admin::v1::DiscardBackupsResponse>> DescribeLostHistory(
    host::Host host, metadata::Image image, std::vector<BackupName> backups) {
  admin::v1::DiscardBackupsResponse out;
  std::erase_if(backups, [&](const BackupName& name) { return !IsOfLostHistory(name, image); });
  if (backups.empty()) co_return out;
  for (const BackupName& name : backups) out.add_keys(BackupKey(image.bucket.origin, name));
  out.set_backed_up_at_ms(backups.back().taken_at.ms);
  std::map<std::string, int64_t> counts;
  std::map<PartitionId, Offset> counted_from;
  for (const BackupName& backup : std::views::reverse(backups)) {
    auto lost = co_await LoadBackup(host, image.bucket.origin, backup);
    if (!lost && lost.error().is_missing_or_corrupt()) {
      lost.error().message +=
          "; its records cannot be counted. To give them up, delete that object from the bucket, "
          "and try again";
    }
    if (!lost) co_return std::unexpected(lost.error());
    for (const auto& [name, topic] : lost->image.topic_ids) {
      const auto count = co_await CountOfTopic(*host.objects, *lost, image, topic, counted_from);
      if (!count) co_return std::unexpected(count.error());
      if (*count > 0) counts[name] += *count;
    }
  }
  for (const auto& [name, count] : counts) {
    admin::v1::DiscardBackupsResponse::Topic& added = *out.add_topics();
    added.set_topic(name);
    added.set_record_count(count);
  }
  co_return out;
}

}  // namespace weir::tier
