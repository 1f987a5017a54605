// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/replacer.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"
#include "common/records/marker.h"
#include "storage/log/store/aborted_search.h"

namespace weir::log {

// Recovery looks for the identifiers only while the records have yet to be renamed.
host::Task<Result<void>> FinishSwap(const LogState* log, Offset base) {
  for (const FileKind kind : {FileKind::kIdentifiers, FileKind::kRecords}) {
    const std::string swap = log->Path(FileName{base, kind, FileStage::kSwap}.ToString());
    CO_RETURN_IF_ERROR(
        co_await RenamePath(log->host.disk, swap, log->Path(FileName{base, kind}.ToString())));
    CO_RETURN_IF_ERROR(co_await SyncFolderNames(log->host.disk, log->folder));
  }
  co_return Result<void>();
}

host::Task<Result<void>> Replacer::Replace(std::vector<Offset> bases, Replacement fresh) {
  co_await host::Yield(log_.host.strand);
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver()) co_return log_.Over();
  Turns::Busy busy(log_.turns, Work::kArrange);
  std::string path = fresh.path;
  bool has_begun = false;
  auto swapped = co_await Swap(std::move(bases), std::move(fresh), &has_begun);
  // What is wrong with the file is no fault of the disk: the log stays as it was.
  const bool is_refused = !swapped && (swapped.error().kind == Error::Kind::kCorrupt ||
                                       (swapped.error().kind == Error::Kind::kFull && !has_begun) ||
                                       swapped.error().kind == Error::Kind::kInvalid ||
                                       swapped.error().kind == Error::Kind::kUnavailable);
  if (is_refused) {
    auto removed = co_await RemovePath(log_.host.disk, std::move(path));
    if (!removed) log_.Fail(removed.error());
  } else if (!swapped) {
    log_.Fail(swapped.error());
  }
  busy.End();
  recovery_point_.Start();
  co_return swapped;
}

// The index of the first of them.
Result<size_t> Replacer::FindReplaceable(const std::vector<Offset>& bases,
                                         const Replacement& fresh) const {
  auto found = log_.segments.FindClosed(bases);
  if (!found || (fresh.repaired && !log_.segments.Contains(fresh.repaired))) {
    return weir::Fail(Error::Kind::kInvalid,
                      "what is to be replaced from offset " +
                          std::to_string(bases.front().value()) +
                          " on are no closed segments of the log, or no longer");
  }
  const Offset end = log_.segments.all()[*found + bases.size() - 1]->end();
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  if (!checkpoint || end > checkpoint->end) {
    return weir::Fail(Error::Kind::kUnavailable, "the recovery point of " + log_.folder +
                                                     " is not past offset " +
                                                     std::to_string(end.value()) + " yet");
  }
  return *found;
}

host::Task<Result<void>> Replacer::Swap(std::vector<Offset> bases, Replacement fresh,
                                        bool* has_begun) {
  auto found = FindReplaceable(bases, fresh);
  if (!found) co_return std::unexpected(found.error());
  const Offset base = bases.front();
  const Offset end =
      fresh.rest ? fresh.rest->base() : log_.segments.all()[*found + bases.size() - 1]->end();
  std::vector<Offset> aborts;
  auto segment = co_await ReadFresh(fresh, base, end, &aborts);
  if (!segment) co_return std::unexpected(segment.error());
  *has_begun = true;
  const size_t count = bases.size();
  const bool is_repair = fresh.repaired != nullptr;
  if (is_repair) CO_RETURN_IF_ERROR(co_await TakeEpochs(fresh.epochs));
  auto done = co_await TakePlaceAndReindex(std::move(bases), *segment, fresh, std::move(aborts));
  if (done && is_repair) done = co_await recovery_point_.DropIncompleteSnapshots();
  if (!done) co_return done;
  log_.damages.Remove(base, end);
  for (const Identifier& lost : fresh.lost) {
    log_.damages.Add({log_.RecordsPath(base), lost.position, std::max(lost.base, log_.ends.start),
                      lost.end, "no replica has supplied it"});
  }
  (*segment)->file.is_swap = false;
  Checkpoint after = *recovery_point_.checkpoint();
  for (Checkpoint::File& file : after.files) file.is_swap = false;
  done = co_await recovery_point_.Write(std::move(after), RecoveryPoint::Names::kSynced);
  if (!done) co_return done;
  log_.segments.Replace(*found, count, *segment);
  if (fresh.rest) log_.segments.AddClosed(fresh.rest);
  log_.recent.DropBelow(end);
  files_.Forget();
  files_.CountClosed(*segment);
  co_return Result<void>();
}

host::Task<Result<void>> Replacer::TakePlaceAndReindex(std::vector<Offset> bases,
                                                       SegmentPointer segment, Replacement fresh,
                                                       std::vector<Offset> aborts) {
  if (!log_.folds.transactions.has_any()) {
    co_return co_await TakePlace(std::move(bases), segment, fresh);
  }
  TransactionIndexes& indexes = log_.transaction_indexes;
  auto entries = co_await indexes.BeginReplace(segment->base(), segment->end());
  if (!entries && IsIndexLost(entries.error())) ReopenToRebuildIndex(log_, entries.error());
  if (!entries) co_return std::unexpected(entries.error());
  // A marker may lie in what is still corrupt.
  std::erase_if(*entries, [&](const AbortedTransaction& entry) {
    return fresh.lost.empty() && !std::ranges::binary_search(aborts, entry.marker);
  });
  // A transaction that is open in one of these snapshots may lose its marker here. Folding from
  // such a snapshot would leave it open for ever.
  Offset stale_end = segment->end();
  if (fresh.has_new_transactions) {
    // Upkeep has the log folded again.
    log_.folds.transactions.Miss(segment->base());
    recovery_point_.DropMark();
    stale_end = Offset::Max();
  }
  auto done = co_await recovery_point_.DropSnapshots(Offset(0), stale_end);
  if (done) done = co_await TakePlace(std::move(bases), segment, fresh);
  if (!done) co_return done;
  co_return co_await indexes.FinishReplace(segment->base(), segment->end(), std::move(*entries));
}

// Step by step, on the disk alone.
host::Task<Result<void>> Replacer::TakePlace(std::vector<Offset> bases, SegmentPointer segment,
                                             Replacement fresh) {
  host::Disk& disk = log_.host.disk;
  const Offset base = segment->base();
  std::string swap = log_.Path(FileName{base, FileKind::kRecords, FileStage::kSwap}.ToString());
  auto done = co_await RenamePath(disk, fresh.path, swap);
  if (done) done = co_await SyncFolderNames(disk, log_.folder);
  if (!done) co_return done;
  SetChecksums(*segment->indexes, &segment->file);
  Checkpoint after = *recovery_point_.checkpoint();
  std::erase_if(after.files, [&](const Checkpoint::File& file) {
    return file.fold.base >= base && file.fold.base < segment->end();
  });
  segment->file.is_swap = true;
  after.files.push_back(segment->file);
  if (fresh.rest) after.files.push_back(fresh.rest->file);
  std::ranges::sort(after.files, {}, [](const Checkpoint::File& file) { return file.fold.base; });
  done = co_await recovery_point_.Write(std::move(after), RecoveryPoint::Names::kSynced);
  if (!done) co_return done;
  // From here on it is done, also after a crash.
  for (Offset old : bases) {
    if (old != base) done = co_await retired_.Retire(old);
    if (!done) co_return done;
  }
  done = co_await FinishSwap(&log_, base);
  if (done && fresh.rest) done = co_await recovery_point_.CreatePlaceholderFile(fresh.rest->base());
  // Until then the checksums say that the indexes are those of the old file.
  if (done) done = co_await SaveIndexes(disk, log_.folder, segment->indexes, &segment->file);
  co_return done;
}

host::Task<Result<SegmentPointer>> Replacer::ReadFresh(Replacement fresh, Offset base, Offset end,
                                                       std::vector<Offset>* aborts) {
  const std::string& path = fresh.path;
  auto file = co_await OpenFile(log_.host.disk, path, host::OpenMode::kRead);
  if (!file && file.error().kind == Error::Kind::kNotFound) {
    co_return weir::Fail(Error::Kind::kInvalid, path + " is not there");
  }
  if (!file) co_return std::unexpected(file.error());
  auto size = co_await SizeOfFile(*file);
  if (!size) co_return std::unexpected(size.error().While("reading " + path));
  auto segment = std::make_shared<Segment>(base);
  SegmentFold& fold = segment->file.fold;
  if (*size > INT32_MAX) co_return weir::Fail(Error::Kind::kInvalid, path + " is too large");
  const IdentifierCodec codec(log_.folder, base);
  IdentifierReader lost(codec);
  std::string slots;
  for (size_t i = 0; i < fresh.lost.size(); ++i) codec.Encode(fresh.lost[i], i, &slots);
  lost.AddBuffer(0, Bytes::FromString(std::move(slots)));
  SegmentScan scan(path, *file, std::move(lost), base, {*size, end}, {});
  const WallTime latest = log_.segments.Of(base)->file.fold.largest;
  const auto add = [&](const ScannedBatch& batch) -> Result<void> {
    if (!batch.is_intact() && !batch.is_identified) {
      return std::unexpected(ErrorOf(scan.DamageOf(batch)));
    }
    log_.may_have_gaps |= batch.identifier.base > std::max(fold.end, log_.ends.start);
    AddToFold(batch, log_.options.index_interval_bytes, latest, fold, *segment->indexes);
    if (!batch.is_intact()) return {};
    log_.may_have_gaps |= batch.header.count == 0;
    const auto marker = records::MarkerIn(batch.header, batch.bytes.substr(records::kHeaderBytes));
    if (marker && !marker->commits) aborts->push_back(batch.header.base_offset);
    return {};
  };
  const std::string identifiers =
      log_.Path(FileName{base, FileKind::kIdentifiers, FileStage::kSwap}.ToString());
  auto identified = co_await WriteIdentifiers(&log_.host.disk, &scan, identifiers, codec, add);
  if (!identified) {
    CO_RETURN_IF_ERROR(co_await RemovePath(log_.host.disk, identifiers));
    co_return std::unexpected(identified.error());
  }
  log_.may_have_gaps |= std::max(fold.end, log_.ends.start) < end;
  fold.Finish(*segment->indexes);
  // It stands for all that it replaces.
  fold.end = end;
  segment->file.written_at = log_.host.clock.WallNow();
  co_return std::move(segment);
}

// The history may lack some of these runs, because it was made while they could not be read.
host::Task<Result<void>> Replacer::TakeEpochs(std::vector<LeaderEpochs::Run> runs) {
  for (LeaderEpochs::Run& run : runs) run.start = std::max(run.start, log_.ends.start);
  LeaderEpochs epochs = WithRuns(log_.folds.epochs, std::move(runs));
  if (epochs == log_.folds.epochs) co_return Result<void>();
  log_.folds.epochs = std::move(epochs);
  co_return co_await recovery_point_.WriteEpochs(log_.folds.epochs);
}

}  // namespace weir::log
