// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/objects/object_sections.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/objects/unlisted_objects.h"

namespace weir::tier {
namespace {

// Uploads that were never committed can begin later than the last object.
constexpr size_t kLastCandidatesMax = 8;

template <class T>
host::Task<Result<T>> LoadSection(host::ObjectStore& store, PartitionKeys keys,
                                  ManifestEntry object, host::ByteRange range,
                                  Result<T> (*decode)(const ManifestEntry&, std::string_view)) {
  const std::string key = KeyOf(keys, object);
  const auto section = co_await host::Await<Result<Bytes>>(
      [&](auto done) { store.Get(key, range, std::move(done)); });
  if (!section) co_return std::unexpected(section.error());
  auto decoded = decode(object, section->view());
  if (!decoded) co_return std::unexpected(decoded.error().While("reading " + key));
  co_return decoded;
}

// The repair of a manifest needs a leader, which needs the last object first. Any object that ends
// where the log does has the same producer state.
host::Task<Result<std::optional<ManifestEntry>>> FindLastUnlisted(host::Host host,
                                                                  PartitionKeys keys, Root root,
                                                                  Offset end) {
  auto listed = co_await ListDataObjects(host, keys, root, std::nullopt);
  if (!listed) co_return std::unexpected(listed.error());
  std::erase_if(*listed, [&](const UnlistedKey& key) {
    return key.base >= end || key.id.serial > root.manifest->serial;
  });
  std::ranges::sort(*listed, std::greater(), &UnlistedKey::base);
  listed->resize(std::min(listed->size(), kLastCandidatesMax));
  for (const UnlistedKey& key : *listed) {
    const auto object = co_await ReadUnlisted(host, keys, key);
    if (!object) co_return std::unexpected(object.error());
    if (*object && (*object)->entry.end == end) co_return (*object)->entry;
  }
  co_return std::nullopt;
}

host::Task<Result<ManifestEntry>> FindLastObject(host::Host host, PartitionKeys keys,
                                                 metadata::RemoteLog remote) {
  const auto root = DecodeRoot(remote.root);
  if (!root) co_return std::unexpected(root.error());
  const auto last = co_await FindObject(LoaderFor(*host.objects, keys), root->manifest,
                                        EndsAbove(remote.end - 1));
  if (!last && last.error().is_missing_or_corrupt()) {
    const auto unlisted = co_await FindLastUnlisted(host, keys, *root, remote.end);
    if (!unlisted) co_return std::unexpected(unlisted.error());
    if (*unlisted) co_return **unlisted;
  }
  if (!last) co_return std::unexpected(last.error());
  if (*last) co_return **last;
  co_return Fail(Error::Kind::kCorrupt, "the manifest in " + keys.Folder() +
                                            " has no object that ends at offset " +
                                            std::to_string(remote.end.value()));
}

host::Task<Result<log::Producers>> LoadProducersOf(host::ObjectStore& store, PartitionKeys keys,
                                                   ManifestEntry object) {
  const host::ByteRange range{object.object_bytes() - object.producers_bytes,
                              object.producers_bytes};
  return LoadSection(store, keys, object, range, &DecodeProducers);
}

}  // namespace

host::Task<Result<ObjectIndex>> LoadIndex(host::ObjectStore& store, PartitionKeys keys,
                                          ManifestEntry object) {
  const host::ByteRange range{static_cast<uint64_t>(object.bytes), object.index_bytes};
  return LoadSection(store, keys, object, range, &DecodeIndex);
}

host::Task<Result<log::Producers>> LoadProducers(host::Host host, PartitionKeys keys,
                                                 metadata::RemoteLog remote) {
  if (remote.is_empty()) co_return log::Producers();
  const auto last = co_await FindLastObject(host, keys, remote);
  if (!last) co_return std::unexpected(last.error());
  co_return co_await LoadProducersOf(*host.objects, keys, *last);
}

host::Task<Result<std::vector<records::Marker>>> LoadMarkersBeyond(host::Host host,
                                                                   PartitionKeys keys,
                                                                   metadata::RemoteLog remote) {
  const auto last = co_await FindLastObject(host, keys, remote);
  if (!last) co_return std::unexpected(last.error());
  const auto producers = co_await LoadProducersOf(*host.objects, keys, *last);
  if (!producers) co_return std::unexpected(producers.error());
  const auto index = co_await LoadIndex(*host.objects, keys, *last);
  if (!index) co_return std::unexpected(index.error());
  co_return MarkersBeyond(*index, *producers);
}

}  // namespace weir::tier
