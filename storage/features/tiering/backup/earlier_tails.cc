// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/backup/earlier_tails.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "storage/features/tiering/backup/backup_objects.h"
#include "storage/features/tiering/core/root.h"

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
  metadata::RemoteLog earlier = *previous.image.remote_logs.Find(id);
  const auto discards = [](const metadata::RemoteLog& each) {
    return DecodeRoot(each.root).value_or(Root()).discard_count;
  };
  const LeaderEpoch epoch = previous.image.partitions.Find(id)->leader_epoch;
  if (backup.image.partitions.Find(id)->unclean_epoch > epoch ||
      discards(*log) != discards(earlier)) {
    return std::nullopt;
  }
  if (log->end == earlier.end) return *log;
  // The uploads end inside the tail, which may list their transactions as aborted. So the two
  // cannot be joined, and the partition stays as it was, without what has been deleted since.
  if (!may_go_back || (log->start != earlier.start && log->start >= earlier.end))
    return std::nullopt;
  earlier.start = log->start;
  return earlier;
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
    Result<void> step;
    for (size_t i = 0; step && i < cut.tail.size(); ++i) {
      const Offset base = cut.tail[i].base;
      step =
          co_await CopyObject(scope.store(), TailKey(source, id, base), TailKey(folder, id, base));
    }
    if (!step && !step.error().is_missing_or_corrupt()) co_return step;
    if (step) TakeOverTail(std::move(cut), id, *std::move(log), backup);
  }
  co_return Result<void>();
}

}  // namespace weir::tier
