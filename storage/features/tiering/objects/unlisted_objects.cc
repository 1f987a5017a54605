// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/objects/unlisted_objects.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

std::optional<UnlistedObject> DecodeUnlisted(const UnlistedKey& key, const Bytes& bytes,
                                             WallTime now) {
  auto entry = EntryOfObject(bytes, now);
  if (!entry || entry->base != key.base) return std::nullopt;
  entry->id = key.id;
  auto content = DecodeObject(*entry, bytes);
  if (!content) return std::nullopt;
  return UnlistedObject{*entry, *std::move(content)};
}

host::Task<Result<std::vector<UnlistedKey>>> ListUnder(host::Host host, std::string prefix,
                                                       Root root) {
  std::vector<UnlistedKey> found;
  for (ListingPages pages(*host.objects, {.prefix = prefix}); pages.has_more();) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error());
    for (const host::ListedObject& each : page->objects) {
      const auto parsed = ParseKey(each.key);
      if (parsed) found.push_back({parsed->base.value_or(Offset(-1)), parsed->id});
    }
  }
  for (const AbandonedHistory& history : root.abandoned) {
    std::erase_if(found, [&](const UnlistedKey& key) { return history.Covers(key.id, key.base); });
  }
  std::ranges::sort(found, std::greater(), &UnlistedKey::id);
  co_return found;
}

// Only a manifest knows the offsets of an object that is lost. The result has the manifest's id.
host::Task<Result<std::optional<ManifestEntry>>> SummarizeLatestManifest(host::Host host,
                                                                         PartitionKeys keys,
                                                                         Root root) {
  const auto listed = co_await ListUnder(host, keys.ManifestFolder(), root);
  if (!listed) co_return std::unexpected(listed.error());
  const ManifestLoader load = LoaderFor(*host.objects, keys);
  for (const UnlistedKey& key : *listed) {
    if (key.id.serial < root.floor) break;
    const auto manifest =
        co_await host::Await<LoadedManifest>([&](auto done) { load(key.id, std::move(done)); });
    if (manifest) co_return Summarize(key.id, (*manifest)->entries);
    if (!manifest.error().is_missing_or_corrupt()) co_return std::unexpected(manifest.error());
  }
  co_return std::nullopt;
}

}  // namespace

metadata::RemoteLog WithAbandonedHistory(metadata::RemoteLog log, const metadata::Image& image,
                                         const PartitionId& id) {
  if (!log.root.empty() || image.bucket.restore_count == 0) return log;
  const metadata::RemoteLog* first = image.remote_logs.Find({id.topic, PartitionIndex(0)});
  const metadata::Partition* partition = image.partitions.Find(id);
  if (first == nullptr || partition == nullptr) return log;
  const auto histories = DecodeRoot(first->root).value_or(Root()).abandoned;
  if (histories.empty() || partition->leader_epoch <= histories.back().until) return log;
  // The end of -1 also covers manifests, which have no base offset.
  log.root = EncodeRoot({.abandoned = {{Serial(), Offset(-1), histories.back().until}}});
  return log;
}

host::Task<Result<std::vector<UnlistedKey>>> ListDataObjects(host::Host host, PartitionKeys keys,
                                                             Root root,
                                                             std::optional<Offset> base) {
  std::string prefix = keys.DataFolder();
  if (base) {
    const std::string key = keys.DataKey(*base, {});
    prefix = key.substr(0, key.find('-', prefix.size()));
  }
  co_return co_await ListUnder(host, std::move(prefix), std::move(root));
}

host::Task<Result<std::optional<UnlistedObject>>> ReadUnlisted(host::Host host, PartitionKeys keys,
                                                               UnlistedKey key) {
  const auto bytes = co_await GetObject(*host.objects, keys.DataKey(key.base, key.id));
  if (!bytes && bytes.error().is_missing_or_corrupt()) co_return std::nullopt;
  if (!bytes) co_return std::unexpected(bytes.error());
  const WallTime now = host.clock.WallNow();
  co_return co_await host::Computed(host.work, [&] { return DecodeUnlisted(key, *bytes, now); });
}

host::Task<Result<UnlistedEnd>> FindUnlistedEnd(host::Host host, PartitionKeys keys, Root root) {
  auto listed = co_await ListDataObjects(host, keys, root, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  std::erase_if(*listed, [&](const UnlistedKey& key) { return key.id.serial < root.floor; });
  std::ranges::sort(*listed, std::greater(),
                    [](const UnlistedKey& key) { return std::pair(key.base, key.id); });
  UnlistedEnd found;
  for (const UnlistedKey& key : *listed) {
    auto object = co_await ReadUnlisted(host, keys, key);
    if (!object) co_return std::unexpected(object.error());
    if (!*object) continue;
    found.end = (*object)->entry.end;
    found.epoch = (*object)->content.index.epochs.latest().value_or(kNoLeaderEpoch);
    found.intact = *std::move(object);
    break;
  }
  if (!listed->empty() && found.end <= listed->front().base) {
    found.end = listed->front().base + 1;
    found.epoch = listed->front().id.serial.epoch;
  }
  const auto manifest = co_await SummarizeLatestManifest(host, keys, std::move(root));
  if (!manifest) co_return std::unexpected(manifest.error());
  if (*manifest && (*manifest)->end > found.end) {
    found.end = (*manifest)->end;
    found.epoch = (*manifest)->id.serial.epoch;
  }
  co_return found;
}

host::Task<Result<Offset>> FindUnlistedStart(host::Host host, PartitionKeys keys, Root root) {
  const auto listed = co_await ListDataObjects(host, keys, root, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  const auto manifest = co_await SummarizeLatestManifest(host, keys, root);
  if (!manifest) co_return std::unexpected(manifest.error());
  Offset start = *manifest ? (*manifest)->base : Offset::Max();
  for (const UnlistedKey& key : *listed) {
    if (key.id.serial >= root.floor) start = std::min(start, key.base);
  }
  co_return start;
}

}  // namespace weir::tier
