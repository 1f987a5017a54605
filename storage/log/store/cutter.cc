// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/cutter.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::log {

host::Task<Result<void>> Cutter::Cut(Offset end) {
  if (end >= log_.ends.end) co_return Result<void>();
  if (auto left = co_await syncer_.LeaveToFiles(); !left) co_return left;
  end = std::max(end, log_.ends.start);
  recovery_point_.DropMark();
  const Segments& segments = log_.segments;
  const size_t index = segments.empty() ? 0 : segments.IndexOf(end);
  // Where all files are lost, there is nothing to cut.
  Result<Part> kept = Part{.segment = std::make_shared<Segment>(end), .end = end};
  if (!segments.empty()) kept = co_await PartBelow(segments.all()[index], end);
  if (!kept) co_return std::unexpected(kept.error());
  const SegmentPointer part = kept->segment;
  // Of a batch that the start divides, nothing is left.
  const Offset cut = std::max(kept->end, log_.ends.start);
  ProducerSnapshot writers{log_.folds.producers, log_.folds.transactions};
  if (writers.producers.changed_end() > cut || log_.transaction_indexes.Reaches(cut)) {
    auto folded = co_await FoldProducers(cut, index, *kept);
    if (!folded) co_return std::unexpected(folded.error());
    // A snapshot without transactions does not say which batches it lacks.
    if (const Offset missed = writers.transactions.facts().unsure_from; missed < cut) {
      folded->transactions.Miss(missed);
    }
    writers = std::move(*folded);
  }
  if (writers.transactions.facts().unsure_from >= cut) writers.transactions.EndDoubt();
  if (!PLANTED_BUG("log: epochs outlive a cut")) log_.folds.epochs.TruncateTo(cut);
  log_.damages.Remove(cut, Offset::Max());
  if (auto less = co_await ClaimLess(part, cut); !less) co_return less;
  if (auto files = co_await CutFiles(index, part); !files) co_return files;
  log_.folds.producers = std::move(writers.producers);
  log_.folds.transactions = std::move(writers.transactions);
  EndAt(cut);
  co_return Result<void>();
}

void Cutter::EndAt(Offset end) {
  log_.recent.CutTo(end);
  log_.ends.EndAt(end);
  syncer_.EndsAt(end);
  appender_.PlanFromFiles();
}

host::Task<Result<Cutter::Part>> Cutter::PartBelow(SegmentPointer segment, Offset end) {
  CO_RETURN_IF_ERROR(co_await files_.Load(segment));
  Part part{.segment = std::make_shared<Segment>(*segment), .end = end};
  part.segment->indexes = std::make_shared<Indexes>(*segment->indexes);
  SegmentFold& fold = part.segment->file.fold;
  Indexes& indexes = *part.segment->indexes;
  uint64_t position = indexes.offsets.Floor(end);
  while (true) {
    position = fold.Rewind(position, indexes);
    CO_ASSIGN_OR_RETURN(const bool is_done, co_await Refold(segment, &part));
    if (is_done) co_return part;
  }
}

// Corrupt ranges below the end stay for a repair, because the batches behind them may be the last
// intact copies.
host::Task<Result<bool>> Cutter::Refold(SegmentPointer segment, Part* part) {
  SegmentFold& fold = part->segment->file.fold;
  Indexes& indexes = *part->segment->indexes;
  const uint64_t from = fold.bytes;
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await files_.Scan(segment, {}));
  CO_RETURN_IF_ERROR(co_await scan.MoveTo(from, indexes.offsets.LastOf(from).value_or(fold.base)));
  while (!scan.identifiers().AdvanceTo({from, fold.base})) CO_RETURN_IF_ERROR(co_await scan.Read());
  part->segment->identifiers = NewIdentifierWriter(log_.host.disk, log_.folder, fold.base,
                                                   scan.identifiers().passed_slots());
  bool has_begun = true;
  CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
    const Identifier& found = batch.identifier;
    // The time index already accounts for the batch at an index entry, so that must be intact.
    has_begun = batch.is_intact() || found.position != from || from == 0;
    if (!has_begun) return false;
    if (found.end > part->end) {
      part->end = std::min(part->end, found.base);
      return false;
    }
    if (!batch.is_intact()) log_.Report(scan.DamageOf(batch));
    AddToFold(batch, log_.options.index_interval_bytes, segment->file.fold.largest, fold, indexes);
    Follow(batch, *part->segment->identifiers, false);
    return true;
  }));
  co_return has_begun;
}

// The checkpoint says that what goes now is there.
host::Task<Result<void>> Cutter::ClaimLess(SegmentPointer part, Offset cut) {
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  if (checkpoint && checkpoint->end > cut) {
    Checkpoint less{log_.ends.start, cut, {}, {}};
    for (const Checkpoint::File& file : checkpoint->files) {
      if (file.fold.base < part->base()) less.files.push_back(file);
    }
    if (part->bytes() > 0) {
      // Of the indexes' files, what is left is the front.
      SetChecksums(*part->indexes, &part->file);
      less.files.push_back(part->file);
    }
    auto wrote = co_await recovery_point_.Write(std::move(less), RecoveryPoint::Names::kSynced);
    if (!wrote) co_return wrote;
  }
  if (auto wrote = co_await recovery_point_.CutEpochs(cut); !wrote) co_return wrote;
  // Those that were removed before are gone for certain only now.
  auto dropped = co_await recovery_point_.DropSnapshots(cut + 1, Offset::Max());
  if (dropped) dropped = co_await SyncFolderNames(log_.host.disk, log_.folder);
  co_return dropped;
}

// Leaves what `part` says of the segment, and nothing after it; synced.
host::Task<Result<void>> Cutter::CutFiles(size_t segment, SegmentPointer part) {
  Segments& segments = log_.segments;
  files_.Forget();
  const bool is_kept = part->bytes() > 0;
  const size_t kept = is_kept ? segment + 1 : segment;
  while (segments.size() > kept) {
    if (auto removed = co_await RemoveLastSegment(); !removed) co_return removed;
  }
  segments.Rewritten();
  if (!is_kept) {
    files_.SetActive(nullptr);
    segments.CloseActive();
    co_return Result<void>();
  }
  // The identifiers go first. Otherwise they would say that the truncated batches are lost.
  if (!PLANTED_BUG("log: identifiers outlive a truncation")) {
    CO_RETURN_IF_ERROR(co_await part->identifiers->SyncAndTrim());
  }
  if (part->bytes() < segments.back()->bytes()) {
    const std::string path = log_.RecordsPath(part->base());
    auto file = co_await OpenFile(log_.host.disk, path, host::OpenMode::kCreate);
    if (!file) co_return std::unexpected(file.error());
    auto cut = co_await TruncateFile(*file, part->bytes());
    if (cut) cut = co_await SyncFile(*file);
    if (!cut) co_return std::unexpected(cut.error().While("cutting " + path));
    files_.SetActive(std::move(*file));
  }
  segments.LastWasCut(std::move(part));
  co_return Result<void>();
}

// Synced one by one, the last one first, so that a crash leaves no gap.
host::Task<Result<void>> Cutter::RemoveLastSegment() {
  host::Disk& disk = log_.host.disk;
  Offset base = log_.segments.back()->base();
  files_.SetActive(nullptr);
  auto removed = co_await RemovePath(disk, log_.Path(IdentifiersName(base)));
  if (removed) removed = co_await SyncFolderNames(disk, log_.folder);
  if (removed) removed = co_await RemovePath(disk, log_.RecordsPath(base));
  if (removed) removed = co_await RemovePath(disk, log_.Path(IndexName(base)));
  if (removed) removed = co_await RemovePath(disk, log_.Path(TimeIndexName(base)));
  if (removed && log_.folds.transactions.has_any()) {
    removed = co_await RemovePath(disk, log_.Path(TransactionIndexName(base)));
  }
  if (removed) removed = co_await SyncFolderNames(disk, log_.folder);
  if (removed) log_.segments.DropLast();
  co_return removed;
}

// To the range of a snapshot. Aborted transactions behind it are folded again.
host::Task<Result<void>> Cutter::RewindTransactionIndexes(Offset from, Offset end) {
  auto lost = co_await log_.transaction_indexes.Load(log_.segments.all(), from, end);
  if (!lost) co_return std::unexpected(lost.error());
  if (!*lost) co_return Result<void>();
  co_return Fail(Error::Kind::kUnavailable,
                 log_.Path(TransactionIndexName(**lost)) +
                     " is missing or corrupt; the log is opened again to rebuild it");
}

// The producers of all that is below `cut`, which ends the part that is kept of the segment.
host::Task<Result<ProducerSnapshot>> Cutter::FoldProducers(Offset cut, size_t segment, Part kept) {
  auto snapshot = co_await recovery_point_.SnapshotBefore(cut);
  if (!snapshot) co_return std::unexpected(snapshot.error());
  auto& [writers, from] = *snapshot;
  auto rewound = co_await RewindTransactionIndexes(writers.indexed_from, from);
  if (!rewound) co_return std::unexpected(rewound.error());
  const std::vector<SegmentPointer>& all = log_.segments.all();
  for (size_t i = 0; i <= segment && i < all.size(); ++i) {
    SegmentPointer at = all[i];
    if (at->end() <= from) continue;
    CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await files_.Scan(at, {}));
    CO_RETURN_IF_ERROR(co_await scan.Seek(from));
    CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
      if (batch.identifier.end > kept.end) return false;
      if (batch.identifier.end <= from) return true;
      if (!batch.is_intact()) log_.Report(scan.DamageOf(batch));
      AddToProducers(batch, log_.ends.start, writers);
      return true;
    }));
  }
  co_return std::move(writers);
}

host::Task<Result<void>> Cutter::Empty(Offset start, Producers inherited) {
  if (auto left = co_await syncer_.LeaveToFiles(); !left) co_return left;
  recovery_point_.DropMark();
  log_.damages = {};
  if (!log_.segments.empty()) {
    // From the last to the first: what is left at any time is the front of a log.
    const Offset base = log_.segments.front()->base();
    auto wrote = co_await recovery_point_.Write(Checkpoint{log_.ends.start, base, {}, {}},
                                                RecoveryPoint::Names::kSynced);
    if (!wrote) co_return wrote;
    auto dropped = co_await recovery_point_.DropSnapshots(base + 1, Offset::Max());
    if (!dropped) co_return dropped;
    auto nothing = std::make_shared<Segment>(base);
    if (auto cut = co_await CutFiles(0, nothing); !cut) co_return cut;
  }
  if (auto made = co_await recovery_point_.EnsureFolder(); !made) co_return made;
  if (auto wrote = co_await recovery_point_.WriteEpochs({}); !wrote) co_return wrote;
  auto dropped = co_await recovery_point_.DropSnapshots(Offset(0), Offset::Max());
  if (!dropped) co_return dropped;
  log_.folds = {};
  log_.transaction_indexes.Clear();
  log_.recent.CutTo(Offset(0));
  log_.ends.start = start;
  EndAt(start);
  if (!inherited.empty()) {
    // No batch is left to rebuild them from, so they need a snapshot.
    log_.folds.producers = std::move(inherited);
    co_return co_await recovery_point_.Seal(log_.folds, false);
  }
  // An empty folder would begin at 0.
  co_return co_await recovery_point_.Write(recovery_point_.CheckpointOf(start),
                                           RecoveryPoint::Names::kSynced);
}

host::Task<Result<void>> Cutter::CloseCleanly() {
  log_.turns.Close();
  const std::optional<Checkpoint>& checkpoint = recovery_point_.checkpoint();
  const bool has_nothing_new = checkpoint
                                   ? *checkpoint == recovery_point_.CheckpointOf(log_.ends.end)
                                   : log_.segments.empty() && log_.end_doubt == EndDoubt::kNone;
  if (!has_nothing_new || recovery_point_.lagging_end()) {
    auto sealed = co_await recovery_point_.Seal(log_.folds, true);
    if (!sealed) co_return sealed;
  }
  // All is in its files: the journal may forget it.
  if (auto synced = co_await syncer_.SyncWritten(); !synced) co_return synced;
  files_.Close();
  co_return Result<void>();
}

}  // namespace weir::log
