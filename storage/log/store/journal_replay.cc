// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/journal_replay.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/host/sleep.h"
#include "storage/log/format/recovery_table.h"

namespace weir::log {
namespace {

host::Task<Result<void>> DropBehindUnknownEpochs(JournalReplay& replay) {
  LogState& log = replay.log;
  journal::Tail& tail = replay.copies.tail;
  Offset end = log.ends.end;
  LeaderEpoch epoch = log.folds.epochs.latest().value_or(kNoLeaderEpoch);
  auto next = std::ranges::upper_bound(tail, end, {}, &journal::Extent::end);
  for (; next != tail.end(); ++next) {
    if (next->base > end && HidesEpochs(log.options.has_other_replicas, epoch, next->epoch)) break;
    end = next->end;
    epoch = next->epoch;
  }
  if (next == tail.end()) co_return Result<void>();
  LOG(WARNING) << log.folder << " is cut at offset " << end << ": the records up to offset "
               << next->base << " are gone with their leader epochs";
  tail.erase(next, tail.end());
  // The journal will forget those records, so the checkpoint must remember the doubt.
  log.end_doubt = EndDoubt::kMayLack;
  co_return co_await replay.recovery_point.Seal(log.folds, true);
}

Result<void> Append(LogState& log, Appender& appender, const records::BatchHeader& header,
                    Bytes batch) {
  const Ends& ends = log.ends;
  LeaderEpochs& epochs = log.folds.epochs;
  if (header.end_offset() <= ends.end) return {};
  const bool is_empty = ends.start == ends.end && log.segments.empty() && appender.is_empty();
  const LeaderEpoch latest = epochs.latest().value_or(LeaderEpoch(0));
  if ((header.base_offset < ends.end && !is_empty) || header.leader_epoch < latest) {
    return Fail(Error::Kind::kCorrupt,
                Concat("the journal's batch at offset ", header.base_offset, " in leader epoch ",
                       header.leader_epoch, " does not continue ", log.folder,
                       ", which ends at offset ", ends.end, " in leader epoch ", latest));
  }
  if (header.base_offset < ends.end) appender.BeginBelowStart(header.base_offset);
  appender.Add(header, {std::move(batch)}, log.host.clock.WallNow());
  if (header.base_offset < ends.start) epochs.DropBefore(ends.start);
  return {};
}

// What lies between was synced, and is not there any more. The journal names these leader epochs.
host::Task<Result<void>> SkipTo(JournalReplay& replay, Offset next,
                                std::vector<LeaderEpochs::Run> epochs) {
  LogState& log = replay.log;
  RecoveryPoint& point = replay.recovery_point;
  CO_RETURN_IF_ERROR(co_await replay.appender.WritePending());
  const Segments& segments = log.segments;
  const Offset lost = log.ends.end;
  if (!segments.empty()) CO_RETURN_IF_ERROR(co_await point.Seal(log.folds, false));
  const std::string path = log.RecordsPath(segments.empty() ? next : segments.back()->base());
  const uint64_t position = segments.empty() ? 0 : segments.back()->bytes();
  log.Report({path, position, lost, next, "the journal says that it was durable, and it is gone"});
  log.folds.transactions.Miss(lost);
  log.ends.EndAt(next);
  replay.appender.PlanFromFiles();
  CO_RETURN_IF_ERROR(co_await point.EnsureFolder());
  for (const auto& [epoch, start] : epochs) {
    if (epoch > log.folds.epochs.latest()) log.folds.epochs.Assign(epoch, start);
  }
  co_return co_await point.Write(point.CheckpointOf(next), RecoveryPoint::Names::kSynced);
}

host::Task<Result<void>> PutBack(JournalReplay& replay, Journaled& journaled) {
  constexpr size_t kWrittenAtOnce = 256;
  auto& [log, syncer, recovery_point, appender, copies] = replay;
  const Offset before = log.ends.end;
  CO_RETURN_IF_ERROR(co_await DropBehindUnknownEpochs(replay));
  std::vector<LeaderEpochs::Run> lost;
  for (const journal::Extent& extent : copies.tail) {
    if (extent.end <= log.ends.end) continue;
    CO_ASSIGN_OR_RETURN(Bytes batch, co_await copies.IntactCopyAt(extent.base));
    const auto header = records::ParseHeader(batch.view());
    if (!header) {
      lost.push_back({extent.epoch, std::max(extent.base, log.ends.end)});
      continue;
    }
    if (extent.base > log.ends.end) {
      CO_RETURN_IF_ERROR(co_await SkipTo(replay, extent.base, std::exchange(lost, {})));
    }
    CO_RETURN_IF_ERROR(Append(log, appender, *header, std::move(batch)));
    if (appender.pending() >= kWrittenAtOnce) CO_RETURN_IF_ERROR(co_await appender.WritePending());
  }
  if (!copies.tail.empty() && copies.tail.back().end > log.ends.end) {
    CO_RETURN_IF_ERROR(co_await SkipTo(replay, copies.tail.back().end, lost));
  }
  CO_RETURN_IF_ERROR(co_await appender.WritePending());
  CO_RETURN_IF_ERROR(co_await syncer.SyncWritten());
  LOG_IF(INFO, before < log.ends.end) << log.folder << " had lost what was appended from offset "
                                      << before << " to " << log.ends.end << ": the journal had it";
  // All that it was told of this log is over.
  journaled.Forget();
  journaled.EndsAt(log.ends.end);
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> ReplayJournal(JournalReplay replay, InDirectory journal) {
  LogState& log = replay.log;
  const bool is_known = journal.journal->Knows(journal.partition);
  if (!log.options.flush && !is_known) co_return Result<void>();
  // Nobody has the log yet who could be told anything of it.
  LogEvents* events = std::exchange(log.events, nullptr);
  // Until all is put back, no sync of the files is one that the journal may rely on.
  auto journaled = replay.syncer.Attach(journal);
  Result<void> joined;
  if (is_known) joined = co_await PutBack(replay, *journaled);
  replay.syncer.Rely(std::move(journaled));
  if (joined && is_known) {
    // Offsets are given anew from here on: a start must not find what they were given to before.
    joined = co_await replay.syncer.Committed();
    co_await host::Yield(log.host.strand);
  }
  // What happens in `cache` is not told to the journal.
  if (joined && !log.options.flush) replay.syncer.RelyOnFiles();
  if (joined && log.turns.failed()) joined = std::unexpected(*log.turns.failed());
  log.events = events;
  co_return joined;
}

}  // namespace weir::log
