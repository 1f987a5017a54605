// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/topic_copy.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <vector>

#include "common/base/concat.h"
#include "storage/features/backup/restore/missing_objects.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/tail_adoption.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/unlisted_objects.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr Duration kMarkerRenewal = std::chrono::hours(1);

}  // namespace

host::Task<Result<void>> TopicCopy::Run(int workers) {
  CO_RETURN_IF_ERROR(co_await RenewMarker());
  std::vector<host::Task<Result<void>>> copies;
  while (std::ssize(copies) < workers) copies.push_back(CopyPartitions());
  const std::vector<Result<void>> results = co_await host::All(std::move(copies));
  CO_RETURN_IF_ERROR(co_await CheckUndisturbed());
  for (const Result<void>& copied : results) {
    if (!copied) co_return copied;
  }
  co_return Result<void>();
}

host::Task<Result<void>> TopicCopy::RenewMarker() {
  const std::string old_key = marker_.Key(origin_);
  marker_.written_at = scope_.host().clock.WallNow();
  const std::string key = marker_.Key(origin_);
  const auto put = co_await PutObject(scope_.store(), key, {});
  if (!put || key == old_key) co_return put;
  co_return co_await DeleteObject(scope_.store(), old_key);
}

// A sweep that had begun before the marker was written may have deleted the backup. It deletes the
// backup's objects only afterwards.
host::Task<Result<void>> TopicCopy::CheckUndisturbed() {
  const auto backups = co_await ListBackups(scope_.store(), origin_);
  if (!backups) co_return std::unexpected(backups.error());
  if (!std::ranges::binary_search(*backups, marker_.backup)) {
    co_return Fail(Error::Kind::kNotFound, "the backup has expired during the copy");
  }
  const auto markers = co_await ListTopicRestores(scope_.store(), origin_);
  if (!markers) co_return std::unexpected(markers.error());
  if (std::ranges::count(*markers, marker_.copy, &TopicRestoreMarker::copy) == 0) {
    co_return Fail(Error::Kind::kInUse, "another restore to this name has taken over");
  }
  co_return Result<void>();
}

host::Task<Result<void>> TopicCopy::CopyPartitions() {
  while (!has_failed_ && next_partition_ < backup_.image.PartitionCount(marker_.source)) {
    const PartitionId id{marker_.source, PartitionIndex(next_partition_++)};
    if (RestoredLog(backup_, id) == nullptr) continue;
    const auto copied = co_await CopyPartition(id);
    if (copied) continue;
    has_failed_ = true;
    co_return std::unexpected(copied.error().While(Concat("copying partition ", id.index)));
  }
  co_return Result<void>();
}

host::Task<Result<void>> TopicCopy::CopyPartition(PartitionId id) {
  const Root saved = DecodeRoot(RestoredLog(backup_, id)->root).value_or(Root());
  CO_RETURN_IF_ERROR(co_await RebuildLostManifest(scope_.host(), backup_, id));
  const auto root = DecodeRoot(RestoredLog(backup_, id)->root);
  if (!root) co_return std::unexpected(root.error());
  const auto copied = co_await ListCopied(KeysOfCopy(id));
  if (!copied) co_return std::unexpected(copied.error());
  ManifestCursor cursor(LoaderFor(scope_.store(), {origin_, id}), root->manifest);
  Result<void> step;
  if (root->manifest) step = co_await CopyManifest(id, *root->manifest);
  while (step) {
    const auto next = co_await cursor.NextEntry();
    if (!next) co_return std::unexpected(next.error());
    if (!*next) break;
    const ManifestEntry entry = **next;
    if (!copied->contains(KeyOf(KeysOfCopy(id), entry))) {
      step = co_await (entry.is_page() ? CopyManifest(id, entry.id) : CopyData(id, entry, saved));
    }
    if (!entry.is_page()) copied_bytes_ += entry.bytes;
    if (step && marker_.Age(scope_.host().clock.WallNow()) > kMarkerRenewal) {
      step = co_await RenewMarker();
    }
  }
  if (!step) co_return step;
  step = co_await AdoptTail(scope_.host(), TailFolder(origin_, marker_.backup), backup_, id,
                            marker_.copy);
  const OffsetRange lost_tail = backup_.CutOf(id).lost_tail;
  damaged_count_ += lost_tail.end - lost_tail.start;
  co_return step;
}

host::Task<Result<std::set<std::string>>> TopicCopy::ListCopied(PartitionKeys to) {
  std::set<std::string> keys;
  for (ListingPages pages(scope_.store(), {.prefix = to.Folder()}); pages.has_more();) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error());
    for (const host::ListedObject& object : page->objects) keys.insert(object.key);
  }
  co_return keys;
}

// One damaged object must not cost the rest of the topic.
host::Task<Result<void>> TopicCopy::CopyData(PartitionId id, ManifestEntry entry, Root saved) {
  const std::string key = KeyOf({origin_, id}, entry);
  Result<Bytes> content = co_await GetObject(scope_.store(), key);
  if (content) {
    const auto object = co_await host::Computed(
        scope_.host().work, [entry, bytes = *content] { return DecodeObject(entry, bytes); });
    if (!object) content = std::unexpected(object.error());
  }
  if (content) {
    Pieces pieces{*content};
    co_return co_await PutObject(scope_.store(), KeyOf(KeysOfCopy(id), entry), std::move(pieces));
  }
  if (!content.error().is_missing_or_corrupt()) co_return std::unexpected(content.error());
  LOG(ERROR) << "the restore of a topic leaves out " << key << ": " << content.error();
  damaged_count_ += entry.end - entry.base;
  MarkDamaged({{id, {{entry.base, entry.end}}}}, backup_);
  co_return co_await CopySubstitutes(id, {entry.base, entry.end}, std::move(saved));
}

// A discard takes what it can from objects that no manifest lists. Those of a later compaction
// would lack keys whose newer values are not in the backup.
host::Task<Result<void>> TopicCopy::CopySubstitutes(PartitionId id, OffsetRange lost, Root saved) {
  const PartitionKeys from{origin_, id};
  auto listed = co_await ListDataObjects(scope_.host(), from, saved, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  std::erase_if(*listed, [&](const UnlistedKey& key) {
    return key.id > saved.manifest || key.base >= lost.end;
  });
  Offset first;
  for (const UnlistedKey& key : *listed) {
    if (key.base <= lost.start) first = std::max(first, key.base);
  }
  for (const UnlistedKey& key : *listed) {
    if (key.base < first) continue;
    const auto content = co_await GetObject(scope_.store(), from.DataKey(key.base, key.id));
    if (!content && content.error().is_missing_or_corrupt()) continue;
    if (!content) co_return std::unexpected(content.error());
    // A resumed copy takes an object that it finds for an intact one.
    const auto entry = EntryOfObject(*content, scope_.host().clock.WallNow());
    if (!entry || !co_await host::Computed(scope_.host().work, [&] {
          return DecodeObject(*entry, *content).has_value();
        }))
      continue;
    Pieces pieces{*content};
    const auto put = co_await PutObject(scope_.store(), KeysOfCopy(id).DataKey(key.base, key.id),
                                        std::move(pieces));
    if (!put) co_return put;
  }
  co_return Result<void>();
}

host::Task<Result<void>> TopicCopy::CopyManifest(PartitionId id, ObjectId manifest) {
  const PartitionKeys from{origin_, id};
  const auto content = co_await GetObject(scope_.store(), from.ManifestKey(manifest));
  if (!content) co_return std::unexpected(content.error());
  if (const auto decoded = DecodeManifest(content->view()); !decoded) {
    co_return std::unexpected(decoded.error().While("reading " + from.ManifestKey(manifest)));
  }
  Pieces pieces{*content};
  co_return co_await PutObject(scope_.store(), KeysOfCopy(id).ManifestKey(manifest),
                               std::move(pieces));
}

}  // namespace weir::tier
