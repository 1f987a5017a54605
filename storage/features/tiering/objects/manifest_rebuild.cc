// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/objects/manifest_rebuild.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/unlisted_objects.h"

namespace weir::tier {
namespace {

// By base offset, without overlap.
using Chain = std::map<Offset, ManifestEntry>;

// What the lost object said of those below it.
struct Wanted {
  // The root object can begin below the log's start, but its first object ends at `first_end`.
  Offset base;
  Offset first_end;
  Offset end;
  int64_t bytes = 0;
  int64_t count = 0;
  // It listed nothing that was written later, such as the result of a later compaction.
  Serial written;
};

Wanted WantedOf(const metadata::RemoteLog& remote, const Root& root, const ManifestEntry& lost) {
  if (lost.id != root.manifest) {
    return {lost.base, lost.base, lost.end, lost.bytes, lost.object_count, lost.id.serial};
  }
  return {Offset(0), root.oldest.end, remote.end, remote.bytes, root.object_count, lost.id.serial};
}

bool OverlapsChain(const Chain& chain, Offset base, Offset end) {
  const auto after = chain.lower_bound(end);
  return after != chain.begin() && std::prev(after)->second.end > base;
}

// An object that replaces or repeats another was written after it, so the later one wins.
host::Task<Result<Chain>> FindChain(host::Host host, PartitionKeys keys, Root root, Wanted wanted) {
  const auto listed = co_await ListDataObjects(host, keys, std::move(root), std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  Chain chain;
  for (const UnlistedKey& key : *listed) {
    if (key.base < wanted.base || key.base >= wanted.end) continue;
    if (key.id.serial > wanted.written) continue;
    if (OverlapsChain(chain, key.base, key.base + 1)) continue;
    const auto object = co_await ReadUnlisted(host, keys, key);
    if (!object) co_return std::unexpected(object.error());
    if (!*object) continue;
    const ManifestEntry& entry = (*object)->entry;
    if (entry.end < wanted.first_end || entry.end > wanted.end) continue;
    if (!OverlapsChain(chain, entry.base, entry.end)) chain.emplace(entry.base, entry);
  }
  co_return chain;
}

RebuiltEntries WithMissing(const Chain& chain, const ManifestEntry& lost, WallTime now) {
  RebuiltEntries rebuilt;
  Offset next = lost.base;
  const auto fill_until = [&](Offset end) {
    if (next >= end) return;
    rebuilt.objects.push_back(MissingEntry(next, end, now));
    rebuilt.has_missing = true;
  };
  for (const auto& [base, entry] : chain) {
    fill_until(base);
    rebuilt.objects.push_back(entry);
    next = std::max(next, entry.end);
  }
  fill_until(lost.end);
  return rebuilt;
}

}  // namespace

host::Task<Result<std::optional<RebuiltEntries>>> RebuildEntries(host::Host host,
                                                                 PartitionKeys keys,
                                                                 metadata::RemoteLog remote,
                                                                 ManifestEntry lost) {
  const Root root = DecodeRoot(remote.root).value_or(Root());
  const Wanted wanted = WantedOf(remote, root, lost);
  const auto chain = co_await FindChain(host, keys, root, wanted);
  if (!chain) co_return std::unexpected(chain.error());
  if (chain->empty()) co_return std::nullopt;
  RebuiltEntries found;
  for (const auto& [base, entry] : *chain) found.objects.push_back(entry);
  const ManifestEntry totals = Summarize({}, found.objects);
  if (totals.bytes == wanted.bytes && totals.object_count == wanted.count &&
      totals.end == wanted.end) {
    co_return found;
  }
  RebuiltEntries filled = WithMissing(*chain, lost, host.clock.WallNow());
  // Without a gap, some object is not the one that was listed.
  if (!filled.has_missing) co_return std::nullopt;
  co_return filled;
}

host::Task<Result<std::vector<ManifestEntry>>> RebuildIfLost(host::Host host, PartitionKeys keys,
                                                             metadata::RemoteLog remote) {
  const ManifestLoader load = LoaderFor(*host.objects, keys);
  const ObjectId top = DecodeRoot(remote.root).value().manifest.value();
  std::vector<ManifestEntry> unread = {
      {.id = top, .level = 1, .base = remote.start, .end = remote.end}};
  std::vector<ManifestEntry> objects;
  bool is_lost = false;
  while (!unread.empty()) {
    const ManifestEntry entry = unread.back();
    unread.pop_back();
    if (!entry.is_page()) {
      objects.push_back(entry);
      continue;
    }
    const auto page =
        co_await host::Await<LoadedManifest>([&](auto done) { load(entry.id, std::move(done)); });
    if (page) {
      unread.insert(unread.end(), (*page)->entries.rbegin(), (*page)->entries.rend());
      continue;
    }
    if (!page.error().is_missing_or_corrupt()) co_return std::unexpected(page.error());
    is_lost = true;
    const auto found = co_await RebuildEntries(host, keys, remote, entry);
    if (!found) co_return std::unexpected(found.error());
    const RebuiltEntries rebuilt = found->value_or(WithMissing({}, entry, host.clock.WallNow()));
    objects.insert(objects.end(), rebuilt.objects.begin(), rebuilt.objects.end());
  }
  if (!is_lost) objects.clear();
  co_return objects;
}

}  // namespace weir::tier
