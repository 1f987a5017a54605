// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/cutter.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/log/scan.h"
#include "storage/log/store/damage_search.h"

namespace weir::log {

using records::BatchHeader;
using records::BatchRun;

namespace {

struct BatchVisitor {
  EachBatch each;
  TakenBatch taken;
  std::function<void(const Damage&)> skipped;
};

// As Scan, but it passes over the file's diagnosed damage.
host::Task<Result<ScanEnd>> ScanAround(FilePointer file, std::string path, uint64_t from,
                                       uint64_t to, std::vector<Damage> damages,
                                       BatchVisitor visitor) {
  const auto scan_to = [&](uint64_t end) {
    return Scan(file, path, from, end, BatchRun::Check::kHeaders, visitor.each, visitor.taken);
  };
  for (const Damage& damage : damages) {
    if (damage.file != path || damage.position + damage.bytes <= from) continue;
    auto scanned = co_await scan_to(damage.position);
    if (!scanned || !scanned->fault.empty()) co_return scanned;
    visitor.skipped(damage);
    from = damage.position + damage.bytes;
  }
  co_return co_await scan_to(to);
}

host::Task<Result<std::shared_ptr<const Indexes>>> Loaded(std::shared_ptr<const Indexes> indexes) {
  co_return indexes;
}

// Where to scan from for `offset`. The batch's offset comes from the index, so that a scan can
// verify the one in its header.
host::Task<Result<WholeBatch>> IndexedBatchBefore(FilePointer file,
                                                  std::shared_ptr<const Indexes> indexes,
                                                  Offset base, Offset offset) {
  const uint64_t position = base < offset ? indexes->offsets.Floor(offset) : 0;
  const std::optional<Offset> last = indexes->offsets.LastOf(position);
  if (!last) co_return WholeBatch{position, base};
  const auto bytes = co_await ReadFile(file, position, records::kHeaderBytes);
  if (!bytes) co_return std::unexpected(bytes.error());
  const auto header = records::ParseHeader(bytes->view());
  if (!header) co_return WholeBatch{position, base};
  co_return WholeBatch{position, std::max(base, *last - int64_t{header->last_offset_delta})};
}

bool IsDamaged(const std::vector<Damage>& damages, uint64_t position) {
  return std::ranges::any_of(damages, [&](const Damage& damage) {
    return damage.position <= position && position < damage.position + damage.bytes;
  });
}

}  // namespace

host::Task<Result<void>> Cutter::Cut(Offset end) {
  if (end >= log_.ends.end) co_return Result<void>();
  if (auto left = co_await syncer_.LeaveToFiles(); !left) co_return left;
  end = std::max(end, log_.ends.start);
  recovery_point_.DropMark();
  const Segments& segments = log_.segments;
  const size_t index = segments.empty() ? 0 : segments.IndexOf(end);
  // Where all files are lost, there is nothing to cut.
  Result<Part> kept = Part{.segment = std::make_shared<Segment>(end), .end = end};
  if (!segments.empty()) kept = co_await VerifiedPartBelow(segments.all()[index], end);
  if (!kept) co_return std::unexpected(kept.error());
  LOG_IF(WARNING, kept->end < end && kept->unverified_from)
      << log_.folder << " is cut at offset " << kept->end << ": no intact batch ends at " << end;
  for (const Damage& damage : kept->damages) log_.Report(damage);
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
  log_.damages.CutTo(cut);
  if (auto less = co_await ClaimLess(part, cut); !less) co_return less;
  CO_RETURN_IF_ERROR(co_await log_.tail_index.Sync());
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

// A corrupt header looks like a gap, and nothing would reveal it once the next batch is gone.
host::Task<Result<Cutter::Part>> Cutter::VerifiedPartBelow(SegmentPointer segment, Offset end) {
  auto part = co_await PartBelow(segment, end, {});
  if (!part || !part->unverified_from) co_return part;
  DamageSearch search(log_, files_, recovery_point_);
  auto damages = co_await search.FindIn(segment, *part->unverified_from);
  if (damages && damages->empty()) co_return part;
  // The next scan may begin earlier.
  if (damages) damages = co_await search.FindIn(segment, segment->base());
  if (!damages) co_return std::unexpected(damages.error());
  co_return co_await PartBelow(segment, end, *std::move(damages));
}

host::Task<Result<Cutter::Part>> Cutter::PartBelow(SegmentPointer segment, Offset end,
                                                   std::vector<Damage> damages) {
  if (auto loaded = co_await files_.Load(segment); !loaded)
    co_return std::unexpected(loaded.error());
  uint64_t limit = segment->bytes();
  for (; !damages.empty() && damages.back().to > end; damages.pop_back()) {
    limit = damages.back().position;
    end = std::min(end, damages.back().from);
  }
  Part part{.segment = std::make_shared<Segment>(*segment), .end = end, .damages = damages};
  part.segment->indexes = std::make_shared<Indexes>(*segment->indexes);
  auto reader = co_await files_.Reader(segment);
  if (!reader) co_return std::unexpected(reader.error());
  SegmentFold& fold = part.segment->file.fold;
  Indexes& indexes = *part.segment->indexes;
  uint64_t from = fold.Rewind(indexes.offsets.Floor(end), indexes);
  while (from > 0 && IsDamaged(damages, from)) from = fold.Rewind(from, indexes);
  const std::optional<Offset> indexed = indexes.offsets.LastOf(from);
  const WallTime largest = segment->file.fold.largest;
  const Offset log_end = log_.ends.end;
  // The boundary is the front of the batch that holds `end`, or the end of what is whole.
  bool is_found = false;
  bool is_contiguous = true;
  auto scanned = co_await ScanAround(
      *reader, log_.RecordsPath(segment->base()), from, limit, std::move(damages),
      {.each = [&](const BatchHeader& header, uint64_t position) -> std::string {
         const bool is_indexed = indexed && position == from;
         is_contiguous &=
             is_indexed ? header.last_offset() == *indexed : header.base_offset == fold.end;
         if (header.end_offset() <= end) return OutOfPlace(header, fold.base, fold.end);
         // No successor confirms the offset of the last batch, so a gap before it may be false.
         const bool is_last = position + header.size() == limit && header.end_offset() == log_end;
         part.end = std::min(end, is_last && !is_indexed ? fold.end : header.base_offset);
         is_found = true;
         return "the boundary";
       },
       .taken =
           [&](BatchHeader header, std::string_view batch) {
             // The time index already accounts for the batch at which the scan begins.
             const WallTime assumed = indexed && fold.bytes == from ? fold.largest : largest;
             if (!records::ParseBatch(batch)) header.max_timestamp = assumed;
             fold.Add(header, log_.options.index_interval_bytes, &indexes);
           },
       .skipped =
           [&](const Damage& damage) {
             AssumeTimestamp(fold, damage.to, largest);
             fold.bytes += damage.bytes;
             fold.bytes_since_entry += damage.bytes;
             fold.end = damage.to;
           }});
  if (!scanned) co_return std::unexpected(scanned.error());
  if (!is_found || !is_contiguous || part.end < end)
    part.unverified_from = indexed.value_or(fold.base);
  if (!is_found && !scanned->fault.empty()) part.end = std::min(end, fold.end);
  co_return std::move(part);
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
  if (part->bytes() < segments.back()->bytes()) {
    const std::string path = log_.RecordsPath(part->base());
    auto file = co_await OpenFile(log_.host.disk, path, host::OpenMode::kWrite);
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
  auto removed = co_await RemovePath(disk, log_.RecordsPath(base));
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
    if (auto loaded = co_await files_.Load(at); !loaded) co_return std::unexpected(loaded.error());
    const std::shared_ptr<const Indexes> indexes = at->indexes;
    auto reader = co_await files_.Reader(at);
    if (!reader) co_return std::unexpected(reader.error());
    const auto first = co_await IndexedBatchBefore(*reader, indexes, at->base(), from);
    if (!first) co_return std::unexpected(first.error());
    const Segment& last = i == segment ? *kept.segment : *at;
    IntactScan scan{.from = *first, .end = {last.bytes(), last.end()}};
    scan.may_have_gaps = recovery_point_.has_gaps_marker();
    scan.load_indexes = [indexes] { return Loaded(indexes); };
    scan.taken = [&](const BatchHeader& header, std::string_view batch) {
      if (header.base_offset >= from) writers.Apply(header, batch);
    };
    scan.skipped = [&](Damage damage) {
      if (damage.to <= from) return;
      if (damage.to <= log_.ends.start) return writers.transactions.MissDeleted();
      damage.from = std::max(damage.from, from);
      writers.transactions.Miss(damage.from);
      damage.from = std::max(damage.from, log_.ends.start);
      log_.Report(damage);
    };
    CO_RETURN_IF_ERROR(
        co_await ScanIntact(*reader, log_.RecordsPath(at->base()), at->base(), std::move(scan)));
  }
  co_return std::move(writers);
}

host::Task<Result<void>> Cutter::Empty(Offset start, Producers inherited) {
  if (auto left = co_await syncer_.LeaveToFiles(); !left) co_return left;
  recovery_point_.DropMark();
  log_.damages.Clear();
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
                                   : log_.segments.empty();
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
