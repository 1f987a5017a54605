// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/missing_objects.h"

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <utility>
#include "common/base/concat.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr size_t kConcurrentListings = 32;
constexpr size_t kNamedPartitionsMax = 20;

host::Task<Result<std::map<std::string, uint64_t>>> ListSizes(host::Host host, std::string folder) {
  std::map<std::string, uint64_t> sizes;
  for (ListingPages pages(*host.objects, {.prefix = folder}); pages.has_more();) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error());
    for (const host::ListedObject& each : page->objects) sizes.emplace(each.key, each.size);
  }
  co_return sizes;
}

host::Task<Result<OffsetRanges>> FindMissingIn(host::Host host, PartitionKeys keys,
                                               metadata::RemoteLog log) {
  const auto sizes = co_await ListSizes(host, keys.DataFolder());
  if (!sizes) co_return std::unexpected(sizes.error());
  const Root root = DecodeRoot(log.root).value_or(Root());
  OffsetRanges missing = Overlapping(root.damaged, {log.start, log.end});
  ManifestCursor cursor(LoaderFor(*host.objects, keys), root.manifest, EndsAbove(log.start));
  for (Offset position = log.start;;) {
    const auto next = co_await cursor.NextObject();
    if (!next && !next.error().is_missing_or_corrupt()) co_return std::unexpected(next.error());
    if (!next) AddRange(missing, {position, log.end});
    if (!next || !*next) co_return missing;
    const ManifestEntry& entry = **next;
    const auto listed = sizes->find(KeyOf(keys, entry));
    if (listed == sizes->end() || listed->second < entry.object_bytes())
      AddRange(missing, {std::max(position, entry.base), entry.end});
    position = entry.end;
  }
}

}  // namespace

host::Task<Result<MissingOffsets>> FindMissingOffsets(host::Host host, const Backup& backup,
                                                      std::optional<TopicId> topic) {
  std::vector<PartitionId> ids;
  for (const auto& [id, log] : backup.image.remote_logs) {
    if (id.topic == topic.value_or(id.topic) && !log.is_empty() &&
        RestoredLog(backup, id) != nullptr)
      ids.push_back(id);
  }
  MissingOffsets missing;
  for (size_t first = 0; first < ids.size(); first += kConcurrentListings) {
    std::vector<host::Task<Result<OffsetRanges>>> searches;
    for (size_t i = first; i < std::min(first + kConcurrentListings, ids.size()); ++i) {
      searches.push_back(
          FindMissingIn(host, {backup.image.bucket.origin, ids[i]}, *RestoredLog(backup, ids[i])));
    }
    const std::vector<Result<OffsetRanges>> found = co_await host::All(std::move(searches));
    for (size_t i = 0; i < found.size(); ++i) {
      if (!found[i]) co_return std::unexpected(found[i].error());
      if (!found[i]->empty()) missing.emplace(ids[first + i], *found[i]);
    }
  }
  for (const auto& [id, cut] : backup.cuts) {
    if (id.topic == topic.value_or(id.topic) && cut.lost_tail != OffsetRange() &&
        RestoredLog(backup, id) != nullptr)
      AddRange(missing[id], cut.lost_tail);
  }
  co_return missing;
}

void MarkDamaged(const MissingOffsets& missing, Backup& backup) {
  for (const auto& [id, ranges] : missing) {
    metadata::RemoteLog log = *backup.image.remote_logs.Find(id);
    auto root = DecodeRoot(log.root);
    if (!root) continue;
    for (const auto& [start, end] : ranges)
      AddRange(root->damaged, {start, std::min(end, log.end)});
    log.root = EncodeRoot(*root);
    backup.image.remote_logs.Set(id, log);
  }
}

std::vector<std::string> WarningsOf(const MissingOffsets& missing, const Backup& backup) {
  std::vector<std::string> warnings;
  for (const auto& [id, ranges] : missing | std::views::take(kNamedPartitionsMax)) {
    std::string offsets;
    for (const auto& [start, end] : ranges)
      offsets += Concat(offsets.empty() ? "" : ", ", start, " to ", end - 1);
    warnings.push_back(Concat("Objects of ", backup.image.topics.Find(id.topic)->name, "/",
                              id.index, " are missing or corrupt, so its offsets ", offsets,
                              backup.CutOf(id).lost_tail == OffsetRange()
                                  ? " may be unreadable."
                                  : Concat(" are affected, and it is cut off at ",
                                           backup.CutOf(id).lost_tail.start, ".")));
  }
  if (missing.empty()) return warnings;
  warnings.push_back(
      Concat("This backup is incomplete in ", missing.size(),
             " of its partitions. If only a manifest is lost, the cluster rebuilds it. Otherwise "
             "put the objects back, or choose another of weir bucket backups with --backup. "
             "Once a cluster's restore has begun, another backup or offsets that were cut off need "
             "weir topic restore, from a backup of the old cluster."));
  return warnings;
}

}  // namespace weir::tier
