// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/prepender.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/host/sleep.h"
#include "common/records/batch.h"
#include "storage/log/files.h"
#include "storage/log/format/names.h"
#include "storage/log/store/replacer.h"

namespace weir::log {
namespace {

constexpr size_t kRestPieceBytes = 1 << 20;

// As with the records, no segment has this base, and recovery removes the file.
std::string PrefixIdentifiersName() {
  return FileName{Offset::Max(), FileKind::kIdentifiers, FileStage::kCleaned}.ToString();
}

// Nothing if the log's epochs do not go on from the prefix's.
std::optional<LeaderEpochs> JoinedEpochs(LeaderEpochs prefix, const LeaderEpochs& log) {
  for (const LeaderEpochs::Run& run : log.runs()) {
    if (run.epoch < prefix.latest()) return std::nullopt;
    prefix.Assign(run.epoch,
                  prefix.latest() ? std::max(run.start, prefix.runs().back().start) : run.start);
  }
  return prefix;
}

}  // namespace

host::Task<Result<void>> Prepender::Prepend(Prefix prefix, std::string path) {
  co_await host::Yield(log_.host.strand);
  Front front{.prefix = std::move(prefix), .path = std::move(path)};
  // The copy can take long, so it does without the turn that a roll needs.
  CO_RETURN_IF_ERROR(co_await Build(front));
  co_await log_.turns.BeforeArranging();
  CO_RETURN_IF_ERROR(CheckUnchanged(front));
  if (!JoinedEpochs(front.epochs, log_.folds.epochs)) {
    co_return weir::Fail(Error::Kind::kInvalid,
                         front.path + " has a later leader epoch than the log that follows it");
  }
  Turns::Busy busy(log_.turns, Work::kArrange);
  auto installed = co_await Install(front);
  if (!installed) log_.Fail(installed.error());
  busy.End();
  parts_.recovery_point.Start();
  co_return installed;
}

host::Task<Result<void>> Prepender::Build(Front& front) {
  auto done = co_await FindJoin(front);
  if (!done) co_return done;
  if (!log_.segments.empty() && log_.segments.front()->base() < front.join) {
    front.replaced = log_.segments.front();
  }
  std::ranges::sort(front.prefix.aborted, {}, &AbortedTransaction::marker);
  done = co_await AwaitRecoveryPoint(front);
  if (done) done = co_await CopyRest(front);
  if (done) done = co_await Fold(front);
  co_return done;
}

Result<void> Prepender::CheckUnchanged(const Front& front) const {
  if (log_.turns.IsOver()) return log_.Over();
  const Segments& segments = log_.segments;
  const SegmentPointer next = front.replaced     ? segments.After(front.replaced->base())
                              : segments.empty() ? nullptr
                                                 : segments.front();
  const bool has_same_front =
      !front.replaced || (!segments.empty() && segments.front() == front.replaced);
  const bool fits = log_.ends.start == front.prefix.end && front.prefix.start < front.prefix.end &&
                    has_same_front && (!next || next->base() >= front.join);
  if (!fits) {
    return weir::Fail(
        Error::Kind::kInvalid,
        "the log in " + log_.folder + " does not begin where the records to prepend end");
  }
  if (log_.ends.written >= front.join && !log_.turns.HasChanges()) return {};
  return weir::Fail(Error::Kind::kUnavailable, log_.folder + " has yet to catch up");
}

// An earlier attempt may have left the rest of the first segment in the file.
host::Task<Result<void>> Prepender::FindJoin(Front& front) {
  auto file = co_await OpenFile(log_.host.disk, front.path, host::OpenMode::kWrite);
  if (!file) co_return std::unexpected(file.error());
  front.file = std::move(*file);
  front.join = front.prefix.end;
  CO_ASSIGN_OR_RETURN(SegmentScan scan,
                      co_await ScanFile(&log_.host.disk, front.path, Offset::Max()));
  while (!scan.is_done()) {
    CO_ASSIGN_OR_RETURN(const ScannedBatch batch, co_await scan.ReadNext());
    if (!batch.is_intact()) co_return std::unexpected(ErrorOf(scan.DamageOf(batch)));
    if (batch.identifier.base >= front.prefix.end) break;
    front.join = std::max(front.join, batch.identifier.end);
    front.prefix_bytes = batch.identifier.back().position;
  }
  co_return Result<void>();
}

// The markers below it are in the index files, or have no entry at all.
Offset Prepender::IndexedEnd() const {
  const TransactionIndexes& indexes = log_.transaction_indexes;
  Offset end = indexes.end();
  if (indexes.from() == Offset::Max()) end = std::min(end, parts_.recovery_point.checkpoint()->end);
  return std::max(end, log_.ends.start);
}

// Recovery and the appender must have nothing more to do with what changes.
host::Task<Result<void>> Prepender::AwaitRecoveryPoint(const Front& front) {
  const std::vector<AbortedTransaction>& aborted = front.prefix.aborted;
  const auto is_past = [&] {
    const std::optional<Checkpoint>& checkpoint = parts_.recovery_point.checkpoint();
    if (!checkpoint || log_.segments.IsActive(front.replaced)) return false;
    if (checkpoint->end < (front.replaced ? front.replaced->end() : front.join)) return false;
    const auto& unindexed = log_.folds.transactions.facts().aborted;
    if (!unindexed.empty() && unindexed.front().marker < IndexedEnd()) return false;
    return aborted.empty() || aborted.back().marker < std::min(checkpoint->end, IndexedEnd());
  };
  co_await log_.turns.BeforeArranging();
  if (auto unchanged = CheckUnchanged(front); !unchanged || is_past()) co_return unchanged;
  if (auto closed = co_await parts_.appender.CloseSoon(); !closed || is_past()) co_return closed;
  co_return weir::Fail(Error::Kind::kUnavailable,
                       "the active segment of " + log_.folder + " is not closed yet");
}

host::Task<Result<void>> Prepender::CopyRest(Front& front) {
  uint64_t position = front.prefix_bytes;
  auto done = co_await TruncateFile(front.file, position);
  for (Offset next = front.join; done && front.replaced && next < front.replaced->end();) {
    const auto batches = co_await parts_.reader.Read(next, front.replaced->end(),
                                                     {kRestPieceBytes, LargeFirst::kWhole});
    if (!batches) co_return std::unexpected(batches.error());
    if (batches->empty()) break;
    records::BatchRun run(*batches, records::BatchRun::Check::kHeaders);
    while (const auto batch = *run.Next()) next = batch->header.end_offset();
    done =
        co_await WriteFile(front.file, position, Pieces(1, *batches), host::WriteHint::kBackground);
    position += batches->size();
  }
  if (done) done = co_await SyncFile(front.file);
  co_return done;
}

host::Task<Result<void>> Prepender::Fold(Front& front) {
  // Recovery removes the replaced file only if it lies below the start, or within this one.
  const bool keeps_name = front.replaced && front.replaced->base() >= front.prefix.start;
  const Offset base_max = keeps_name ? front.replaced->base() : Offset::Max();
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await ScanFile(&log_.host.disk, front.path, base_max));
  if (scan.is_done()) co_return Result<void>();
  front.segment = std::make_shared<Segment>(scan.base());
  SegmentFold& fold = front.segment->file.fold;
  const auto add = [&](const ScannedBatch& batch) -> Result<void> {
    if (!batch.is_intact()) return std::unexpected(ErrorOf(scan.DamageOf(batch)));
    const records::BatchHeader& header = batch.header;
    if (fold.bytes + header.size() > INT32_MAX) {
      return weir::Fail(Error::Kind::kCorrupt, front.path + " is too large");
    }
    front.has_gaps |= header.base_offset > (fold.bytes == 0 ? front.prefix.start : fold.end);
    if (header.base_offset < front.join && header.leader_epoch >= LeaderEpoch(0)) {
      front.epochs.Assign(header.leader_epoch, header.base_offset);
    }
    fold.Add(header, log_.options.index_interval_bytes, front.segment->indexes.get());
    return {};
  };
  CO_RETURN_IF_ERROR(co_await WriteIdentifiers(
      &log_.host.disk, &scan, log_.Path(PrefixIdentifiersName()), {log_.folder, scan.base()}, add));
  front.epochs.DropBefore(front.prefix.start);
  fold.Finish(*front.segment->indexes);
  front.has_gaps |= fold.end < front.join;
  fold.end = std::max(front.join, front.replaced ? front.replaced->end() : front.join);
  front.segment->created = front.segment->file.written_at = log_.host.clock.WallNow();
  SetChecksums(*front.segment->indexes, &front.segment->file);
  co_return Result<void>();
}

// Whatever is written before the checkpoint does no harm to the log as it was.
host::Task<Result<void>> Prepender::Install(Front& front) {
  RecoveryPoint& recovery_point = parts_.recovery_point;
  Result<void> done;
  if (!front.segment && std::exchange(front.replaced, nullptr)) {
    done = co_await parts_.deleter.CarryOut({.segments = 1, .start = log_.ends.start});
  }
  log_.may_have_gaps |= front.has_gaps || !front.segment;
  if (done) done = co_await IndexAborted(front);
  if (done) {
    log_.folds.epochs = *JoinedEpochs(front.epochs, log_.folds.epochs);
    done = co_await recovery_point.WriteEpochs(log_.folds.epochs);
  }
  if (done) done = co_await SwapFiles(front);
  if (!done) co_return done;
  if (front.replaced) log_.segments.DropFront(1);
  if (front.segment) log_.segments.AddClosed(front.segment);
  parts_.files.Forget();
  if (front.segment) parts_.files.CountClosed(front.segment);
  // Batches from before the deletion may still be in memory, and differ from the prefix.
  log_.recent.DropBelow(front.join);
  log_.ends.start = front.prefix.start;
  if (log_.events != nullptr) log_.events->OnStartMoved(log_.ends.start);
  co_return done;
}

host::Task<Result<void>> Prepender::IndexAborted(const Front& front) {
  TransactionIndexes& indexes = log_.transaction_indexes;
  const std::vector<AbortedTransaction>& aborted = front.prefix.aborted;
  if (aborted.empty() && indexes.from() == Offset::Max()) co_return Result<void>();
  Result<void> done;
  for (const AbortedTransaction& each : aborted) {
    // A snapshot from within the transaction may not know where it began.
    if (done) done = co_await parts_.recovery_point.DropSnapshots(each.first + 1, each.marker + 1);
  }
  const bool covers_all = indexes.from() == Offset(0);
  if (done) done = co_await indexes.Merge(log_.segments.all(), aborted, IndexedEnd());
  if (done && front.segment) {
    const auto replaced = front.replaced ? std::optional(front.replaced->base()) : std::nullopt;
    done = co_await indexes.AddFront(*front.segment, front.join, replaced, aborted);
  }
  if (done) done = co_await SyncFolderNames(log_.host.disk, log_.folder);
  if (done && !covers_all) done = co_await parts_.recovery_point.IndexAllInSnapshots();
  co_return done;
}

host::Task<Result<void>> Prepender::SwapFiles(const Front& front) {
  host::Disk& disk = log_.host.disk;
  const Offset base = front.segment ? front.segment->base() : front.prefix.start;
  const std::string swap =
      log_.Path(FileName{base, FileKind::kRecords, FileStage::kSwap}.ToString());
  if (front.segment) {
    const FileName identifiers{base, FileKind::kIdentifiers, FileStage::kSwap};
    CO_RETURN_IF_ERROR(co_await RenamePath(disk, log_.Path(PrefixIdentifiersName()),
                                           log_.Path(identifiers.ToString())));
  }
  auto done =
      co_await (front.segment ? RenamePath(disk, front.path, swap) : RemovePath(disk, front.path));
  // This also keeps segments that were deleted before from coming back above the new start.
  if (done) done = co_await SyncFolderNames(disk, log_.folder);
  if (!done) co_return done;
  Checkpoint after = *parts_.recovery_point.checkpoint();
  after.start = front.prefix.start;
  std::erase_if(after.files, [&](const auto& file) { return file.fold.base < front.join; });
  if (front.segment) after.files.insert(after.files.begin(), front.segment->file)->is_swap = true;
  done = co_await parts_.recovery_point.Write(after, RecoveryPoint::Names::kSynced);
  if (!done || !front.segment) co_return done;
  if (front.replaced && front.replaced->base() != base) {
    done = co_await parts_.retired.Retire(front.replaced->base());
  }
  if (done) done = co_await FinishSwap(&log_, base);
  if (done) {
    done = co_await SaveIndexes(disk, log_.folder, front.segment->indexes, &front.segment->file);
  }
  after.files.front() = front.segment->file;
  if (done) done = co_await parts_.recovery_point.Write(after, RecoveryPoint::Names::kSynced);
  co_return done;
}

}  // namespace weir::log
