// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/schema_pages.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/core/envelope.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

using storage::SchemaArchive;

// It limits how many backups one lost page can cost.
constexpr int kLossWindowsOfReuse = 24;

host::Task<Result<SchemaPages>> UploadPages(TaskScope& scope, SchemaArchive::Export source,
                                            std::string folder) {
  SchemaPages pages{.prefix = std::move(folder) + "schemas-",
                    .schema_count = source.schema_count,
                    .memory_bytes = source.memory_bytes};
  const auto seal_next = [next_page = std::move(source.next_page)] {
    const std::string page = next_page();
    return page.empty() ? Pieces() : Pieces{Bytes::FromString(Seal(EnvelopeKind::kSchemas, page))};
  };
  for (;; ++pages.count) {
    Pieces content = co_await host::Computed(scope.host().work, seal_next);
    if (content.empty()) co_return pages.count > 0 ? pages : SchemaPages();
    const auto put =
        co_await PutObject(scope.store(), pages.KeyOf(pages.count), std::move(content));
    if (!put) co_return std::unexpected(put.error());
  }
}

host::Task<Result<Bytes>> ReadSchemaPage(TaskScope& scope, std::string key) {
  const auto sealed = co_await GetObject(scope.store(), key);
  if (!sealed) co_return std::unexpected(sealed.error().While("reading " + key));
  auto unseal = [bytes = *sealed]() -> Result<Bytes> {
    const auto body = Unseal(EnvelopeKind::kSchemas, bytes.view());
    if (!body) return std::unexpected(body.error());
    return Bytes::FromString(std::string(*body));
  };
  const auto page = co_await host::Computed(scope.host().work, std::move(unseal));
  if (!page) co_return std::unexpected(page.error().While("reading " + key));
  co_return page;
}

host::Task<Result<void>> VerifyPages(TaskScope& scope, SchemaPages pages) {
  for (int32_t index = 0; index < pages.count; ++index) {
    const Result<Bytes> page = co_await ReadSchemaPage(scope, pages.KeyOf(index));
    if (!page) co_return std::unexpected(page.error());
  }
  co_return Result<void>();
}

std::unexpected<Refusal> SchemasNotRestored(const std::string& why) {
  return Refuse(ErrorCode::kOperationNotAttempted,
                "the backup's schemas cannot be restored: " + why);
}

}  // namespace

// The sweep after another node's backup deletes the earlier pages that its own does not use. That
// backup may complete at any time, so its registration ends the reuse.
void SchemaPageWriter::NoteRegistration(const metadata::BackupHistory& history, int64_t token) {
  const auto own = std::ranges::find(history, token, &metadata::RegisteredBackup::token);
  if (own == history.begin() || std::prev(own)->token != last_token_) written_.reset();
  last_token_ = token;
}

host::Task<Result<SchemaPages>> SchemaPageWriter::Write(TaskScope& scope, SchemaArchive& archive,
                                                        std::string folder, Duration loss_window) {
  if (!archive.has_log()) {
    written_.reset();
    co_return SchemaPages();
  }
  auto source = co_await scope.Detached(archive.BeginExport());
  if (!source) co_return std::unexpected(source.error());
  const Instant now = scope.host().clock.Now();
  if (written_ && now < written_->expires_at &&
      (written_->revision == source->revision ||
       PLANTED_BUG("tier: outdated schemas are reused"))) {
    const SchemaPages earlier = written_->pages;
    if (co_await VerifyPages(scope, earlier)) co_return earlier;
  }
  written_.reset();
  const auto pages = co_await UploadPages(scope, *source, std::move(folder));
  if (!pages) co_return pages;
  const Backup only_schemas{.schemas = *pages};
  const auto rehearsed = co_await RestoreSchemas(scope, archive, only_schemas, /*restore_count=*/1,
                                                 /*is_dry_run=*/true);
  if (!rehearsed) co_return Fail(Error::Kind::kInvalid, rehearsed.error().message);
  written_ = {source->revision, *pages, now + (loss_window * kLossWindowsOfReuse)};
  co_return pages;
}

host::Task<Result<SchemaPages>> CopySchemaPages(TaskScope& scope, SchemaPages pages,
                                                std::string folder) {
  SchemaPages copy = pages;
  copy.prefix = std::move(folder) + "schemas-";
  for (int32_t index = 0; index < pages.count; ++index) {
    const auto put = co_await CopyObject(scope.store(), pages.KeyOf(index), copy.KeyOf(index));
    if (!put) co_return std::unexpected(put.error());
  }
  co_return copy;
}

host::Task<Answer<void>> RestoreSchemas(TaskScope& scope, SchemaArchive& archive,
                                        const Backup& backup, int32_t restore_count,
                                        bool is_dry_run) {
  const SchemaArchive::RestoreOptions options{
      .is_dry_run = is_dry_run,
      .memory_bytes = backup.schemas.memory_bytes,
      .lost_cluster_count = std::max(restore_count - backup.image.bucket.restore_count, 1)};
  const auto sink = co_await scope.Detached(archive.BeginRestore(options));
  if (!sink) co_return SchemasNotRestored(sink.error().message);
  for (int32_t index = 0; index < backup.schemas.count; ++index) {
    const Result<Bytes> page = co_await ReadSchemaPage(scope, backup.schemas.KeyOf(index));
    if (!page) co_return SchemasNotRestored(page.error().message);
    const Answer<void> added = co_await scope.Detached((*sink)(*page));
    if (!added) co_return SchemasNotRestored(added.error().message);
  }
  co_return Answer<void>();
}

}  // namespace weir::tier
