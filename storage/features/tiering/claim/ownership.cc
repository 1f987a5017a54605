// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/claim/ownership.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

host::Task<Result<Owners>> ListUnlessTaken(host::ObjectStore& store, OwnerMarker marker) {
  auto owners = co_await ListOwners(store);
  if (!owners) co_return owners;
  if (const auto rival = FindRival(*owners, marker)) {
    co_return Fail(Error::Kind::kInUse, store.location() + " belongs to " + OwnerName(*rival));
  }
  co_return owners;
}

host::Task<Result<Owners>> WriteAndList(host::ObjectStore& store, std::string key,
                                        OwnerMarker marker) {
  Pieces content = {Bytes::FromString("Weir uses this object's key to identify its owner.\n")};
  auto written = co_await PutObject(store, std::move(key), std::move(content));
  if (!written) co_return std::unexpected(written.error());
  co_return co_await ListUnlessTaken(store, marker);
}

// Fails if a rival has announced itself too.
host::Task<Result<void>> Announce(host::ObjectStore& store, OwnerCandidate candidate) {
  const auto owners = co_await WriteAndList(store, OwnerKey(candidate), candidate.marker);
  if (!owners) co_return std::unexpected(owners.error());
  for (const OwnerCandidate& other : owners->candidates) {
    if (!IsRival(other.marker, candidate.marker)) continue;
    co_return Fail(Error::Kind::kUnavailable, "cluster " + other.marker.cluster.ToString() +
                                                  " is also trying to claim " + store.location() +
                                                  " (" + OwnerKey(other) + ")");
  }
  co_return Result<void>();
}

host::Task<Result<Owners>> ListMarkers(host::ObjectStore& store) {
  Owners owners;
  ListingPages pages(store, {.prefix = std::string(kOwnersFolder)});
  while (pages.has_more()) {
    auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error());
    for (const host::ListedObject& object : page->objects) owners.Add(object.key);
  }
  co_return owners;
}

host::Task<Result<std::vector<OwnerMarker>>> ListOriginFolders(host::ObjectStore& store) {
  std::vector<OwnerMarker> unmarked;
  ListingPages pages(store, {.prefix = "", .groups_folders = true});
  while (pages.has_more()) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error());
    for (const std::string_view folder : page->folders) {
      const auto origin = ClusterId::Parse(folder.substr(0, folder.find('/')));
      if (origin) unmarked.push_back({.origin = *origin, .cluster = ClusterId()});
    }
  }
  co_return unmarked;
}

}  // namespace

host::Task<Result<Owners>> ListOwners(host::ObjectStore& store) {
  auto owners = co_await ListMarkers(store);
  if (!owners || !owners->markers.empty()) co_return owners;
  auto unmarked = co_await ListOriginFolders(store);
  if (!unmarked) co_return std::unexpected(unmarked.error());
  if (unmarked->empty()) co_return owners;
  // A cluster may have written both its marker and its folder since the first listing.
  owners = co_await ListMarkers(store);
  if (owners && owners->markers.empty()) owners->markers = *std::move(unmarked);
  co_return owners;
}

host::Task<Result<void>> AcquirePrefix(host::Host host, OwnerMarker marker) {
  host::ObjectStore& store = *host.objects;
  auto owners = co_await ListUnlessTaken(store, marker);
  if (!owners) co_return std::unexpected(owners.error());
  if (std::ranges::count(owners->markers, marker) > 0) co_return Result<void>();
  const OwnerCandidate candidate{marker, host.random.Next()};
  auto marked = co_await Announce(store, candidate);
  if (marked) {
    owners = co_await WriteAndList(store, OwnerKey(marker), marker);
    // The marker may still land, so the candidate stays and keeps rivals from writing theirs.
    if (!owners) co_return std::unexpected(owners.error());
  }
  // If this fails, a rival or the later owner deletes the candidate.
  std::ignore = co_await DeleteObject(store, OwnerKey(candidate));
  co_return marked;
}

}  // namespace weir::tier
