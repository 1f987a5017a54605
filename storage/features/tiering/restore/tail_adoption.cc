// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore/tail_adoption.h"

#include <glog/logging.h>

#include <memory>
#include <utility>
#include <vector>

#include "storage/features/tiering/config.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/plan/object_names.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/upload/manifest_writer.h"

namespace weir::tier {
namespace {

// Each holds one object in memory.
constexpr size_t kConcurrentAdoptions = 4;

host::Task<Result<void>> CopyVerified(host::Host host, std::string from, ManifestEntry entry,
                                      std::string to) {
  const auto content = co_await GetObject(*host.objects, from);
  if (!content) co_return std::unexpected(content.error());
  const auto object = co_await host::Computed(
      host.work, [entry, bytes = *content] { return DecodeObject(entry, bytes); });
  if (!object) co_return std::unexpected(object.error().While("verifying " + from));
  Pieces pieces{*content};
  co_return co_await PutObject(*host.objects, std::move(to), std::move(pieces));
}

// The objects get a leader epoch between the old cluster's and the new one's, so the sweep deletes
// those of a restore that was interrupted.
host::Task<Result<metadata::RemoteLog>> WithTail(host::Host host, std::string folder,
                                                 const Backup& backup, PartitionId id) {
  const metadata::RemoteLog log = *backup.image.remote_logs.Find(id);
  const LogCut& cut = backup.cuts.at(id);
  const auto root = DecodeRoot(log.root);
  if (!root) co_return std::unexpected(root.error());
  const PartitionKeys keys{backup.image.bucket.origin, id};
  ManifestRequest request{
      .partition = id,
      .names = std::make_shared<ObjectNames>(backup.image.partitions.Find(id)->leader_epoch + 1),
      .current = root->manifest,
      .end = log.end,
      .edit = {.appended = cut.tail, .clean_end = log.clean_end}};
  for (ManifestEntry& entry : request.edit.appended) {
    entry.id = request.names->Next(host.random.Next());
    const auto copied =
        co_await CopyVerified(host, TailKey(folder, id, entry.base), entry, KeyOf(keys, entry));
    if (!copied) co_return std::unexpected(copied.error());
  }
  auto manifest = co_await StoreManifest(host, keys, std::move(request), TierConfig().page_entries);
  if (!manifest) co_return std::unexpected(manifest.error());
  co_return ChangedLog(
      log, *root,
      {.end = cut.tail.back().end, .last_epoch = cut.tail_epoch, .manifest = *std::move(manifest)});
}

host::Task<Result<void>> AdoptTail(host::Host host, std::string folder, Backup& backup,
                                   PartitionId id) {
  const auto log = co_await WithTail(host, std::move(folder), backup, id);
  if (!log && !log.error().is_missing_or_corrupt()) co_return std::unexpected(log.error());
  LogCut& cut = backup.cuts.at(id);
  if (log) {
    backup.image.remote_logs.Set(id, *log);
  } else {
    LOG(ERROR) << "the restore leaves out a partition's tail: " << log.error();
    cut.missing_count = cut.tail.back().end - cut.tail.front().base;
    cut.misses_transactions = true;
    backup.fully_uploaded.erase(id);
  }
  cut.tail.clear();
  co_return Result<void>();
}

host::Task<Result<void>> AdoptEach(host::Host host, std::string folder, Backup& backup,
                                   std::vector<PartitionId> partitions) {
  for (const PartitionId& id : partitions) {
    if (auto adopted = co_await AdoptTail(host, folder, backup, id); !adopted) co_return adopted;
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> AdoptTails(host::Host host, std::string folder, Backup& backup) {
  std::vector<std::vector<PartitionId>> shares(kConcurrentAdoptions);
  size_t count = 0;
  for (const auto& [id, cut] : backup.cuts) {
    if (!cut.tail.empty()) shares[count++ % shares.size()].push_back(id);
  }
  std::vector<host::Task<Result<void>>> workers;
  for (std::vector<PartitionId>& share : shares) {
    if (!share.empty()) workers.push_back(AdoptEach(host, folder, backup, std::move(share)));
  }
  for (const Result<void>& adopted : co_await host::All(std::move(workers))) {
    if (!adopted) co_return std::unexpected(adopted.error().While("copying the backup's tails"));
  }
  co_return Result<void>();
}

}  // namespace weir::tier
