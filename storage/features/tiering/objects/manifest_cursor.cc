// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/objects/manifest_cursor.h"

#include <string>
#include <utility>

namespace weir::tier {
namespace {

LoadedManifest ManifestFrom(const Result<Bytes>& content, const std::string& key) {
  if (!content) return std::unexpected(content.error());
  auto manifest = DecodeManifest(content->view());
  if (!manifest) return std::unexpected(manifest.error().While("reading " + key));
  return std::make_shared<const Manifest>(std::move(*manifest));
}

}  // namespace

ManifestLoader LoaderFor(host::ObjectStore& store, PartitionKeys keys) {
  return [&store, keys](const ObjectId& id, Callback<void(LoadedManifest)> done) {
    const std::string key = keys.ManifestKey(id);
    store.Get(key, std::nullopt, [key, done = std::move(done)](Result<Bytes> content) mutable {
      done(ManifestFrom(content, key));
    });
  };
}

EntryFilter EndsAbove(Offset offset) {
  return [offset](const ManifestEntry& entry) { return entry.end > offset; };
}

ManifestCursor::ManifestCursor(ManifestLoader loader, std::optional<ObjectId> manifest,
                               EntryFilter filter)
    : loader_(std::move(loader)), filter_(std::move(filter)), to_load_(manifest) {}

host::Task<Result<std::optional<ManifestEntry>>> ManifestCursor::NextObject() {
  while (true) {
    auto entry = co_await NextEntry();
    if (!entry || !*entry || !(*entry)->is_page()) co_return entry;
  }
}

host::Task<Result<std::optional<ManifestEntry>>> ManifestCursor::NextEntry() {
  if (to_load_) {
    auto loaded = co_await host::Await<LoadedManifest>(
        [this](auto done) { loader_(*to_load_, std::move(done)); });
    if (!loaded) co_return std::unexpected(loaded.error());
    if (!path_.empty()) {
      const Level& parent = path_.back();
      const auto fits = CheckPage(parent.manifest->entries[parent.next - 1], **loaded);
      if (!fits) co_return std::unexpected(fits.error());
    }
    to_load_.reset();
    path_.push_back({std::move(*loaded)});
  }
  while (!path_.empty()) {
    Level& level = path_.back();
    if (level.next == level.manifest->entries.size()) {
      path_.pop_back();
      continue;
    }
    const ManifestEntry& entry = level.manifest->entries[level.next++];
    if (filter_ && !filter_(entry)) continue;
    if (entry.is_page()) to_load_ = entry.id;
    co_return std::optional(entry);
  }
  co_return std::optional<ManifestEntry>();
}

host::Task<Result<std::optional<ManifestEntry>>> FindObject(ManifestLoader loader,
                                                            std::optional<ObjectId> manifest,
                                                            EntryFilter filter) {
  ManifestCursor cursor(std::move(loader), manifest, std::move(filter));
  co_return co_await cursor.NextObject();
}

}  // namespace weir::tier
