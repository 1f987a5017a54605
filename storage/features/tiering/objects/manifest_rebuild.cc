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

// Each attempt reads more objects, and none succeeds if one that was listed is lost.
constexpr int kRebuildAttemptsMax = 64;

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

// The objects that the lost one may have listed, the last that was written first.
struct Candidates {
  std::vector<UnlistedKey> keys;
  // Those that have been read. Nothing for one that is corrupt.
  std::map<ObjectId, std::optional<ManifestEntry>> entries = {};
};

// An object that replaces or repeats another was written after it, so the later one wins.
host::Task<Result<Chain>> FindChain(host::Host host, PartitionKeys keys, Candidates& candidates,
                                    Wanted wanted) {
  Chain chain;
  for (const UnlistedKey& key : candidates.keys) {
    if (OverlapsChain(chain, key.base, key.base + 1)) continue;
    if (!candidates.entries.contains(key.id)) {
      const auto object = co_await ReadUnlisted(host, keys, key);
      if (!object) co_return std::unexpected(object.error());
      candidates.entries[key.id] = *object ? std::optional((*object)->entry) : std::nullopt;
    }
    const std::optional<ManifestEntry>& entry = candidates.entries.at(key.id);
    if (!entry || entry->end < wanted.first_end || entry->end > wanted.end) continue;
    if (!OverlapsChain(chain, entry->base, entry->end)) chain.emplace(entry->base, *entry);
  }
  co_return chain;
}

// A compaction or an upload may not have been committed yet, or ever. False if the chain hides no
// earlier object.
bool DropLatestReplacement(const Chain& chain, Candidates& candidates) {
  ObjectId latest;
  for (const UnlistedKey& key : candidates.keys) {
    if (!OverlapsChain(chain, key.base, key.base + 1)) continue;
    const ObjectId& chosen = std::prev(chain.upper_bound(key.base))->second.id;
    if (key.id < chosen) latest = std::max(latest, chosen);
  }
  return std::erase_if(candidates.keys, [&](const UnlistedKey& key) { return key.id == latest; }) >
         0;
}

std::optional<RebuiltEntries> IfExact(const Chain& chain, const Wanted& wanted) {
  if (chain.empty()) return std::nullopt;
  RebuiltEntries found;
  for (const auto& [base, entry] : chain) found.objects.push_back(entry);
  const ManifestEntry totals = Summarize({}, found.objects);
  const bool is_exact = totals.bytes == wanted.bytes && totals.object_count == wanted.count &&
                        totals.end == wanted.end;
  return is_exact ? std::optional(std::move(found)) : std::nullopt;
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
  auto listed = co_await ListDataObjects(host, keys, root, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  std::erase_if(*listed, [&](const UnlistedKey& key) {
    return key.base < wanted.base || key.base >= wanted.end || key.id.serial > wanted.written;
  });
  Candidates candidates{*std::move(listed)};
  Chain newest;
  for (int attempt = 0; attempt < kRebuildAttemptsMax; ++attempt) {
    const auto chain = co_await FindChain(host, keys, candidates, wanted);
    if (!chain) co_return std::unexpected(chain.error());
    if (auto exact = IfExact(*chain, wanted)) co_return exact;
    if (attempt == 0) newest = *chain;
    if (!DropLatestReplacement(*chain, candidates)) break;
  }
  RebuiltEntries filled = WithMissing(newest, lost, host.clock.WallNow());
  // Without a gap, some object is not the one that was listed.
  if (newest.empty() || !filled.has_missing) co_return std::nullopt;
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
