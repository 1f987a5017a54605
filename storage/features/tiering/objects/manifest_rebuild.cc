// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/objects/manifest_rebuild.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "storage/features/tiering/core/root.h"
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

}  // namespace weir::tier
