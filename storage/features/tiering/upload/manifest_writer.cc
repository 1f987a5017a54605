// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/manifest_writer.h"

#include <string>
#include <utility>
#include <variant>

#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

host::Task<LoadedManifest> LoadManifest(ManifestLoader loader, ObjectId id) {
  co_return co_await host::Await<LoadedManifest>([&](auto done) { loader(id, std::move(done)); });
}

// Loads the pages that the edit turns out to need. The outcome is never a MissingPage.
host::Task<Result<EditOutcome>> EditWithPages(ManifestLoader loader, const ManifestRequest& request,
                                              std::function<ObjectId()> next_id,
                                              size_t page_entries) {
  ManifestPages pages;
  while (true) {
    EditOutcome outcome =
        EditManifest(*request.content, request.edit, pages, next_id, page_entries);
    const auto* missing = std::get_if<MissingPage>(&outcome);
    if (missing == nullptr) co_return outcome;
    auto page = co_await LoadManifest(loader, missing->entry.id);
    if (!page) co_return std::unexpected(page.error());
    const auto fits = CheckPage(missing->entry, **page);
    if (!fits) co_return std::unexpected(fits.error());
    pages.emplace(missing->entry.id, std::move(*page));
  }
}

}  // namespace

host::Task<Result<std::optional<WrittenManifest>>> WriteManifest(UploadServices& services,
                                                                 ManifestRequest request) {
  const auto slot = co_await services.scope.Await<UploadBudget::Granted>(
      [&](auto done) { services.slots.Acquire(1, std::move(done)); });
  const PartitionKeys keys = services.KeysOf(request.partition);
  co_return co_await StoreManifest(services.scope.host(), keys, std::move(request),
                                   services.env.config.page_entries);
}

host::Task<Result<std::optional<WrittenManifest>>> StoreManifest(host::Host host,
                                                                 PartitionKeys keys,
                                                                 ManifestRequest request,
                                                                 size_t page_entries) {
  host::ObjectStore& store = *host.objects;
  const ManifestLoader loader = LoaderFor(store, keys);
  if (!request.current) request.content = std::make_shared<const Manifest>();
  if (const auto& replacement = request.edit.replacement;
      replacement && replacement->is_repair &&
      replacement->replaced.front().id == request.current) {
    request.content = std::make_shared<const Manifest>(replacement->replaced);
  }
  if (request.content == nullptr) {
    auto loaded = co_await LoadManifest(loader, *request.current);
    if (!loaded) co_return std::unexpected(loaded.error());
    request.content = std::move(*loaded);
    if (request.content->entries.back().end != request.end) {
      co_return Fail(Error::Kind::kCorrupt,
                     keys.ManifestKey(*request.current) + " does not end at offset " +
                         std::to_string(request.end.value()) + ", as the metadata says");
    }
  }
  const auto next_id = [&] { return request.names->Next(host.random.Next()); };
  auto outcome = co_await EditWithPages(loader, request, next_id, page_entries);
  if (!outcome) co_return std::unexpected(outcome.error());
  auto* edited = std::get_if<EditedManifest>(&*outcome);
  if (edited == nullptr) co_return std::optional<WrittenManifest>();

  WrittenManifest written{.content = std::make_shared<const Manifest>(std::move(edited->root)),
                          .start = edited->start,
                          .dirty_bytes = edited->dirty_bytes,
                          .dirty_since = edited->dirty_since};
  if (*written.content == *request.content) {
    written.id = request.current;
  } else if (!written.content->entries.empty()) {
    written.id = next_id();
    edited->new_pages.emplace(*written.id, written.content);
  }
  for (const auto& [id, manifest] : edited->new_pages) {
    Pieces content{Bytes::FromString(EncodeManifest(*manifest))};
    const auto put = co_await PutObject(store, keys.ManifestKey(id), std::move(content));
    if (!put) co_return std::unexpected(put.error());
  }
  co_return std::optional(std::move(written));
}

}  // namespace weir::tier
