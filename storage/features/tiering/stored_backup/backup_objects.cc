// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/stored_backup/backup_objects.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {

host::Task<Result<std::vector<BackupName>>> ListBackups(host::ObjectStore& store,
                                                        ClusterId origin) {
  std::vector<BackupName> names;
  ListingPages pages(store, {.prefix = BackupsFolder(origin)});
  while (pages.has_more()) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error().While("listing the backups"));
    for (const host::ListedObject& object : page->objects) {
      if (const auto name = ParseBackupKey(origin, object.key)) names.push_back(*name);
    }
  }
  std::ranges::sort(names);
  co_return names;
}

host::Task<Result<std::vector<std::string>>> ListTailsBefore(host::ObjectStore& store,
                                                             ClusterId origin, BackupName name) {
  std::vector<std::string> keys;
  ListingPages pages(store, {.prefix = TailsFolder(origin)});
  while (pages.has_more()) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error().While("listing the tails"));
    for (const host::ListedObject& object : page->objects) {
      const auto backup = BackupOfTail(origin, object.key);
      if (backup && *backup < name) keys.push_back(object.key);
    }
  }
  co_return keys;
}

host::Task<Result<Backup>> LoadBackup(host::Host host, ClusterId origin, BackupName name) {
  const std::string key = BackupKey(origin, name);
  const auto bytes = co_await GetObject(*host.objects, key);
  if (!bytes) co_return std::unexpected(bytes.error().While("reading " + key));
  auto decode = [content = *bytes] { return DecodeBackup(content.view()); };
  auto backup = co_await host::Computed(host.work, std::move(decode));
  if (!backup) co_return std::unexpected(backup.error().While("reading " + key));
  co_return backup;
}

host::Task<Result<BackupName>> StoreBackup(host::Host host, ClusterId origin, BackupName name,
                                           Bytes content) {
  if (!name.is_registered()) name.nonce = static_cast<uint32_t>(host.random.Next());
  const std::string key = BackupKey(origin, name);
  Pieces pieces{content};
  const auto stored = co_await PutObject(*host.objects, key, std::move(pieces));
  if (!stored) co_return std::unexpected(stored.error().While("writing a backup"));
  const auto read = co_await GetObject(*host.objects, key);
  if (!read) co_return std::unexpected(read.error().While("reading a new backup back"));
  auto compare = [content, bytes = *read] { return content.view() == bytes.view(); };
  if (!co_await host::Computed(host.work, std::move(compare))) {
    std::ignore = co_await DeleteObject(*host.objects, key);
    co_return Fail(Error::Kind::kCorrupt, "the bucket returns other bytes than were put in " + key);
  }
  co_return name;
}

host::Task<Result<void>> CopyObject(host::ObjectStore& store, std::string from, std::string to) {
  const auto bytes = co_await GetObject(store, std::move(from));
  if (!bytes) co_return std::unexpected(bytes.error());
  Pieces content{*bytes};
  co_return co_await PutObject(store, std::move(to), std::move(content));
}

}  // namespace weir::tier
