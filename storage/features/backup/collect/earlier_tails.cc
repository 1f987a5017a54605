// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/earlier_tails.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

// The remote log that the previous tail continues. Nothing if the tail adds no valid records.
std::optional<metadata::RemoteLog> LogBeforeTail(const Backup& previous, const Backup& backup,
                                                 const PartitionId& id, bool may_go_back) {
  const LogCut cut = previous.CutOf(id);
  const metadata::RemoteLog* log = backup.image.remote_logs.Find(id);
  if (cut.tail.empty() || log == nullptr || !log->is_active || log->end >= cut.tail.back().end) {
    return std::nullopt;
  }
  const metadata::RemoteLog& earlier = *previous.image.remote_logs.Find(id);
  const LeaderEpoch epoch = previous.image.partitions.Find(id)->leader_epoch;
  if (backup.image.partitions.Find(id)->unclean_epoch > epoch || log->end < earlier.end) {
    return std::nullopt;
  }
  if (log->end == earlier.end || log->is_empty()) return *log;
  // The uploads end inside the tail, which may list their transactions as aborted. So the two
  // cannot be joined, and the partition stays as it was, without what has been deleted since.
  const auto root = DecodeRoot(earlier.root);
  if (!may_go_back || !root ||
      root->activated_at != DecodeRoot(log->root).value_or(Root()).activated_at)
    return std::nullopt;
  return ChangedLog(earlier, *root, {.start = log->start});
}

Result<BuiltObject> Trimmed(const ManifestEntry& entry, const Bytes& content, Offset start) {
  auto object = DecodeObject(entry, content);
  if (!object) return std::unexpected(object.error());
  return SliceObject(*object, start, entry.end, object->producers, entry.created_at);
}

// Copies the records from `start` on, and makes `entry` describe the copy.
host::Task<Result<void>> CopyTailObject(TaskScope& scope, std::string from, std::string to,
                                        ManifestEntry& entry, Offset start) {
  if (start == entry.base)
    co_return co_await CopyObject(scope.store(), std::move(from), std::move(to));
  const auto content = co_await GetObject(scope.store(), std::move(from));
  if (!content) co_return std::unexpected(content.error());
  auto trimmed = co_await host::Computed(
      scope.host().work, [entry, bytes = *content, start] { return Trimmed(entry, bytes, start); });
  if (!trimmed) co_return std::unexpected(trimmed.error());
  entry = trimmed->entry;
  co_return co_await PutObject(scope.store(), std::move(to), std::move(trimmed->content));
}

void TakeOverTail(LogCut cut, const PartitionId& id, metadata::RemoteLog log, Backup& backup) {
  const int64_t gained = cut.tail.back().end - backup.image.remote_logs.Find(id)->end;
  cut.missing_count = std::max<int64_t>(backup.CutOf(id).missing_count - gained, 0);
  cut.is_unavailable = cut.missing_count == 0;
  cut.misses_transactions = true;
  backup.cuts[id] = std::move(cut);
  backup.image.remote_logs.Set(id, std::move(log));
}

}  // namespace

host::Task<Result<void>> CarryOverTails(TaskScope& scope, const Backup& previous,
                                        BackupName previous_name, Backup& backup,
                                        std::string folder) {
  const std::string source = TailFolder(backup.image.bucket.origin, previous_name);
  for (const PartitionId& id : backup.ShortPartitions()) {
    // The sweep spares no remote log that is older than the one in the followed backup.
    auto log = LogBeforeTail(previous, backup, id, /*may_go_back=*/previous_name == backup.follows);
    if (!log) continue;
    LogCut cut = previous.CutOf(id);
    std::erase_if(cut.tail,
                  [end = log->end](const ManifestEntry& each) { return each.end <= end; });
    Result<void> step;
    for (size_t i = 0; step && i < cut.tail.size(); ++i) {
      const Offset start = std::max(cut.tail[i].base, log->end);
      step = co_await CopyTailObject(scope, TailKey(source, id, cut.tail[i].base),
                                     TailKey(folder, id, start), cut.tail[i], start);
    }
    if (!step && !step.error().is_missing_or_corrupt()) co_return step;
    if (step) TakeOverTail(std::move(cut), id, *std::move(log), backup);
  }
  co_return Result<void>();
}

}  // namespace weir::tier
