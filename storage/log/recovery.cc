// SPDX-License-Identifier: Apache-2.0
#include "storage/log/recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/log/batch_search.h"
#include "storage/log/corrupt_tail_marker.h"
#include "storage/log/files.h"
#include "storage/log/folder.h"
#include "storage/log/format/partition_metadata.h"
#include "storage/log/intact_batch.h"
#include "storage/log/journal_evidence.h"
#include "storage/log/offset_gaps.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/rot.h"
#include "storage/log/scan.h"
#include "storage/log/truncated_tail.h"

namespace weir::log {
namespace {

using records::BatchHeader;

std::string Number(int64_t value) { return std::to_string(value); }

std::unexpected<Error> Corrupt(std::string message) {
  return Fail(Error::Kind::kCorrupt, std::move(message));
}

// Where a sync has failed, the page cache still shows what it did not store, and the kernel does
// not try again: a later sync stores only what is written anew.
host::Task<Result<void>> WriteAgain(FilePointer file, uint64_t from, uint64_t to) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  while (from < to) {
    auto piece = co_await ReadFile(file, from, std::min(kPieceBytes, to - from));
    if (!piece) co_return std::unexpected(piece.error());
    if (piece->empty()) co_return Fail(Error::Kind::kIo, "the file has become shorter");
    const uint64_t size = piece->size();
    auto wrote = co_await WriteFile(file, from, Pieces(1, std::move(*piece)));
    if (!wrote) co_return wrote;
    from += size;
  }
  co_return Result<void>();
}

// One folder's recovery; lives in the frame of Recover.
class Recovery {
 public:
  Recovery(host::Disk& disk, WallTime now, LogOptions options, journal::Tail journaled,
           RecoveryTurns* turns)
      : disk_(disk),
        now_(now),
        options_(options),
        journaled_(std::move(journaled)),
        turns_(turns) {}

  host::Task<Result<Recovered>> Run(std::string path);

 private:
  std::string RecordsPath(Offset base) const { return folder_.Path(RecordsName(base)); }
  // Before records are read through; from the first time on until the log is recovered.
  host::Task<void> TakeTurn();
  void CountScanned(uint64_t bytes);
  host::Task<Result<void>> CheckTopic();
  host::Task<Result<void>> LoadEpochs();
  host::Task<Result<void>> LoadProducers();
  std::vector<SegmentPointer> ListedSegments() const;
  host::Task<Result<void>> TakeSegments();
  host::Task<Result<void>> TakeClean(Checkpoint::File file);
  host::Task<Result<void>> TakeGrown(Offset base, Offset next);
  // Brings folds that are not known up to the recovery point.
  host::Task<Result<void>> Refold(SegmentPointer segment);
  host::Task<Result<std::shared_ptr<const Indexes>>> IndexesOf(SegmentPointer segment);
  // The producer state does without the batches in [from, to).
  void Skip(Offset from, Offset to);
  void AddDamage(Damage damage);
  host::Task<Result<void>> TakeMissing(Checkpoint::File file);
  Result<void> TakeGap(Offset base);
  host::Task<Result<ScanEnd>> ScanGrown(FilePointer records, uint64_t size, SegmentPointer segment);
  // From where the segment is known to end.
  host::Task<Result<ScanEnd>> ScanOn(FilePointer records, uint64_t size, SegmentPointer segment);
  // Passes over what is damaged, for as long as it can be told from a torn tail.
  host::Task<Result<ScanEnd>> PassRot(FilePointer records, uint64_t size, SegmentPointer segment,
                                      ScanEnd end, Offset next);
  // Why the batch cannot come next above the recovery point; empty where it can.
  std::string WhyNotNext(const BatchHeader& header, const Segment& segment) const;
  void Take(const BatchHeader& header, std::string_view batch, Segment& segment);
  LeaderEpoch EpochBefore(Offset offset) const {
    return found_.epochs.EpochAt(offset - int64_t{1}).value_or(LeaderEpoch(0));
  }
  host::Task<Result<void>> NoteTruncatedTail(FilePointer records, uint64_t from, uint64_t to);
  host::Task<Result<void>> CutTail(SegmentPointer segment, uint64_t clean_bytes);
  host::Task<Result<void>> DropAll();
  host::Task<Result<void>> DropSnapshotsAbove(Offset end);
  host::Task<Result<void>> MarkGaps();
  // A folder without a checkpoint may be Kafka's, which has no marker.
  bool may_have_gaps() const {
    return folder_.has_gaps_marker || options_.compacted || !folder_.checkpoint;
  }
  // The journal takes a batch only once those before it are synced, journaled or deleted.
  bool was_next_batch_synced() const {
    return !journaled_.empty() && journaled_.front().base > found_.end &&
           found_.end >= found_.start;
  }
  Offset recovery_point() const {
    return folder_.checkpoint ? folder_.checkpoint->end : found_.start;
  }

  host::Disk& disk_;
  const WallTime now_;
  const LogOptions options_;
  const journal::Tail journaled_;
  RecoveryTurns* const turns_;
  std::shared_ptr<const void> turn_;
  Folder folder_;
  Recovered found_;
  // What is to be folded again from the records below the recovery point: epochs all, producers
  // from their snapshot on.
  bool refolds_epochs_ = false;
  Offset producers_from_;
  bool has_read_tail_index_ = false;
};

host::Task<Result<Recovered>> Recovery::Run(std::string path) {
  found_.transaction_indexes = TransactionIndexes(disk_, path);
  auto folder = co_await TidyFolder(disk_, std::move(path));
  if (!folder) co_return std::unexpected(folder.error());
  folder_ = std::move(*folder);
  if (!folder_.exists) co_return std::move(found_);
  // A process may have died before it synced the folder's name. These files come only after that.
  found_.has_folder = !folder_.bases.empty() || folder_.has_checkpoint_file;
  if (folder_.has_corrupt_tail_marker) found_.truncated_tail = TruncatedTail::kCorrupt;
  const auto& checkpoint = folder_.checkpoint;
  if (checkpoint) {
    found_.start = checkpoint->start;
    for (const Damage& damage : checkpoint->damages) AddDamage(damage);
  } else if (!folder_.bases.empty()) {
    found_.start = *folder_.bases.begin();
  } else if (!folder_.snapshots.empty()) {
    // All records were deleted: the producers as they were then have the log's end for a name.
    found_.start = *folder_.snapshots.rbegin();
  } else if (folder_.has_checkpoint_file) {
    // Where an empty log begins is known from nothing else.
    co_return Corrupt(folder_.Path(kCheckpointName) + " is damaged");
  }
  found_.gaps = OffsetGaps(recovery_point());
  auto done = co_await CheckTopic();
  if (done) done = co_await LoadEpochs();
  if (done) done = co_await LoadProducers();
  if (done) done = co_await TakeSegments();
  // No scan comes across records that are missing between two files.
  for (const Damage& damage : found_.damages) {
    if (damage.from >= producers_from_) Skip(damage.from, damage.to);
    // A repair may reveal gaps.
    found_.gaps.DropBefore(damage.to);
  }
  // Offsets may be given that no record has: where a log was cut within a gap.
  if (checkpoint) found_.end = std::max(found_.end, checkpoint->end);
  // What is cut off at the end, or never was below the recovery point, must not be found again.
  if (done) done = co_await DropSnapshotsAbove(recovery_point());
  if (done && found_.end < found_.start) done = co_await DropAll();
  if (done) done = co_await MarkGaps();
  if (!done) co_return std::unexpected(done.error());
  found_.epochs.DropBefore(found_.start);
  found_.checkpoint = folder_.checkpoint;
  found_.snapshots = folder_.snapshots;
  co_return std::move(found_);
}

// Kafka and earlier versions compact without the marker.
host::Task<Result<void>> Recovery::MarkGaps() {
  found_.has_gaps_marker = folder_.has_gaps_marker;
  if (folder_.has_gaps_marker || !options_.compacted) co_return Result<void>();
  auto marked = co_await WriteOffsetGapsMarker(disk_, folder_.path);
  found_.has_gaps_marker = marked.has_value();
  // A log on a full disk must open.
  if (!marked && marked.error().kind == Error::Kind::kFull) co_return Result<void>();
  co_return marked;
}

host::Task<void> Recovery::TakeTurn() {
  if (turns_ != nullptr && !turn_) turn_ = co_await turns_->Take();
}

void Recovery::CountScanned(uint64_t bytes) {
  found_.scanned_bytes += bytes;
  if (turns_ != nullptr) turns_->CountScanned(bytes);
}

host::Task<Result<void>> Recovery::CheckTopic() {
  if (!folder_.has_metadata || !options_.topic) co_return Result<void>();
  auto bytes = co_await ReadWholeFile(disk_, folder_.Path(kPartitionMetadataName));
  if (!bytes) co_return std::unexpected(bytes.error());
  auto topic = DecodePartitionMetadata(bytes->view());
  // Its first writing may have been cut short by a crash; then it is written again.
  found_.has_topic_id = topic.has_value();
  if (!topic || *topic == *options_.topic) co_return Result<void>();
  co_return Corrupt(folder_.path + " holds records of topic " + topic->ToString() + ", not of " +
                    options_.topic->ToString());
}

host::Task<Result<void>> Recovery::LoadEpochs() {
  refolds_epochs_ = true;
  // Without a recovery point all is scanned anyway.
  if (!folder_.checkpoint) co_return Result<void>();
  std::optional<LeaderEpochs> saved;
  if (folder_.has_epochs) {
    auto bytes = co_await ReadWholeFile(disk_, folder_.Path(kEpochCheckpointName));
    if (!bytes) co_return std::unexpected(bytes.error());
    saved = DecodeEpochCheckpoint(bytes->view());
  }
  if (!saved && !folder_.checkpoint->files.empty()) {
    LOG(WARNING) << folder_.Path(kEpochCheckpointName)
                 << " is missing or damaged; making it from the records";
    co_return Result<void>();
  }
  refolds_epochs_ = false;
  if (!saved) co_return Result<void>();
  found_.saved_epochs = *saved;
  found_.epochs = std::move(*saved);
  // What it says of later offsets may have been cut.
  found_.epochs.TruncateTo(recovery_point() + 1);
  co_return Result<void>();
}

// From the last snapshot that tells of no more than is below the recovery point, and whose
// transaction indexes are intact. Folding the records behind it rebuilds the others.
host::Task<Result<void>> Recovery::LoadProducers() {
  Offset most = recovery_point();
  for (auto at = folder_.snapshots.upper_bound(most); at != folder_.snapshots.begin();) {
    const Offset end = *--at;
    if (end > most) continue;
    auto bytes = co_await ReadWholeFile(disk_, folder_.Path(SnapshotName(end)));
    if (!bytes) co_return std::unexpected(bytes.error());
    auto producers = DecodeProducerSnapshot(bytes->view(), end);
    if (!producers) {
      LOG(WARNING) << folder_.Path(SnapshotName(end)) << " is damaged; taking an older one";
      continue;
    }
    auto lost =
        co_await found_.transaction_indexes.Load(ListedSegments(), producers->indexed_from, end);
    if (!lost) co_return std::unexpected(lost.error());
    if (*lost) {
      LOG(WARNING) << folder_.Path(TransactionIndexName(**lost))
                   << " is missing or corrupt; rebuilding it from the records";
      most = **lost;
      continue;
    }
    found_.writers = std::move(*producers);
    producers_from_ = end;
    Transactions& transactions = found_.writers.transactions;
    if (transactions.facts().unsure_from >= end) transactions.EndDoubt();
    const bool lacks_segments =
        folder_.bases.empty() ? end < recovery_point() : end < *folder_.bases.begin();
    if (end <= found_.start && (transactions.has_missed() || lacks_segments)) {
      transactions.MissDeleted();
      transactions.EndDoubt();
    }
    // A snapshot without transactions does not say whether it lacks the corrupt batches.
    for (const Damage& damage : found_.damages) {
      if (!transactions.has_any() && damage.from < end) transactions.Miss(damage.from);
    }
    break;
  }
  if (most == recovery_point()) co_return Result<void>();
  // They would vouch for an index that may be rebuilt from corrupt records.
  auto dropped = co_await DropSnapshotsAbove(most);
  if (dropped) dropped = co_await SyncFolderNames(disk_, folder_.path);
  co_return dropped;
}

std::vector<SegmentPointer> Recovery::ListedSegments() const {
  std::vector<SegmentPointer> listed;
  if (!folder_.checkpoint) return listed;
  for (const Checkpoint::File& file : folder_.checkpoint->files) {
    listed.push_back(std::make_shared<Segment>(file));
  }
  return listed;
}

host::Task<Result<void>> Recovery::TakeSegments() {
  std::vector<Checkpoint::File> listed;
  if (folder_.checkpoint) listed = folder_.checkpoint->files;
  for (const Checkpoint::File& file : listed) {
    if (!folder_.bases.contains(file.fold.base)) {
      if (auto made = co_await TakeMissing(file); !made) co_return made;
    }
    if (auto taken = co_await TakeClean(file); !taken) co_return taken;
  }
  if (!listed.empty()) found_.end = std::max(found_.end, recovery_point());
  // The last of the clean files may have grown, and others may have come.
  const Offset last = listed.empty() ? Offset(-1) : listed.back().fold.base;
  for (Offset base : std::set<Offset>(folder_.bases)) {
    if (base < last) {
      if (folder_.Listed(base)) continue;
      co_return Corrupt(RecordsPath(base) + " is no part of the log, which has other files up to " +
                        "offset " + Number(recovery_point().value()));
    }
    auto after = folder_.bases.upper_bound(base);
    Offset next = after == folder_.bases.end() ? Offset::Max() : *after;
    if (auto taken = co_await TakeGrown(base, next); !taken) co_return taken;
  }
  co_return Result<void>();
}

void Recovery::AddDamage(Damage damage) {
  // The diagnosis must find out that the range also holds deleted batches.
  if (damage.from < found_.start) damage.bytes = 0;
  damage.from = std::max(damage.from, found_.start);
  if (damage.from >= damage.to) return;
  for (const Damage& known : found_.damages) {
    if (known.from <= damage.from && damage.to <= known.to) return;
  }
  LOG(ERROR) << damage.file << " is damaged at position " << damage.position << ", offsets "
             << damage.from << " to " << damage.to << ": " << damage.what;
  found_.damages.push_back(std::move(damage));
}

// It is made again, empty: what it held has its place, for whoever has it elsewhere.
host::Task<Result<void>> Recovery::TakeMissing(Checkpoint::File file) {
  const SegmentFold fold = file.fold;
  std::string path = RecordsPath(fold.base);
  AddDamage(DamageAt(
      path, 0, fold.base, fold.end,
      "it is missing; it had " + std::to_string(fold.bytes) + " bytes when it was synced"));
  auto made = co_await OpenFile(disk_, std::move(path), host::OpenMode::kCreate);
  if (!made) co_return std::unexpected(made.error());
  folder_.bases.insert(fold.base);
  co_return co_await SyncFolderNames(disk_, folder_.path);
}

host::Task<Result<void>> Recovery::TakeClean(Checkpoint::File file) {
  auto segment = std::make_shared<Segment>(file);
  segment->created = file.written_at;
  if (auto refolded = co_await Refold(segment); !refolded) co_return refolded;
  found_.end = std::max(found_.end, file.fold.end);
  found_.segments.push_back(std::move(segment));
  co_return Result<void>();
}

host::Task<Result<void>> Recovery::Refold(SegmentPointer segment) {
  const SegmentFold fold = segment->file.fold;
  if (fold.bytes == 0 || (!refolds_epochs_ && fold.end <= producers_from_)) {
    co_return Result<void>();
  }
  co_await TakeTurn();
  std::string path = RecordsPath(fold.base);
  auto records = co_await OpenFile(disk_, path, host::OpenMode::kRead);
  if (!records) co_return std::unexpected(records.error());
  IntactScan scan{.from = {0, fold.base}, .end = {fold.bytes, fold.end}};
  scan.may_have_gaps = may_have_gaps();
  if (refolds_epochs_) scan.epoch = found_.epochs.latest().value_or(LeaderEpoch(INT32_MIN));
  // The indexes are loaded into a copy, so that the log does not open with them in memory.
  scan.load_indexes = [this, copy = std::make_shared<Segment>(*segment)] {
    return IndexesOf(copy);
  };
  scan.taken = [&](const BatchHeader& header, std::string_view batch) {
    if (refolds_epochs_ && header.leader_epoch >= LeaderEpoch(0)) {
      found_.epochs.Assign(header.leader_epoch, header.base_offset);
    }
    if (header.base_offset >= producers_from_) found_.writers.Apply(header, batch);
  };
  scan.skipped = [&](Damage damage) {
    if (damage.to > producers_from_) Skip(damage.from, damage.to);
    if (damage.to <= found_.start) return;
    damage.to = fold.end;
    AddDamage(std::move(damage));
  };
  co_return co_await ScanIntact(*records, path, fold.base, std::move(scan));
}

host::Task<Result<std::shared_ptr<const Indexes>>> Recovery::IndexesOf(SegmentPointer segment) {
  auto loaded = co_await LoadIndexes(disk_, folder_.path, segment, options_.index_interval_bytes);
  if (!loaded) co_return std::unexpected(loaded.error());
  co_return segment->indexes;
}

void Recovery::Skip(Offset from, Offset to) {
  if (to > found_.start) return found_.writers.transactions.Miss(from);
  found_.writers.transactions.MissDeleted();
}

// What lies between may be compacted away, or lost.
Result<void> Recovery::TakeGap(Offset base) {
  if (found_.segments.empty() && found_.end <= found_.start) {
    found_.end = base;
    return {};
  }
  if (base < found_.end) {
    return Corrupt(RecordsPath(base) + " begins at offset " + Number(base.value()) +
                   ", and the file before it ends at " + Number(found_.end.value()));
  }
  if (base > found_.end && !may_have_gaps()) {
    AddDamage(
        DamageAt(RecordsPath(base), 0, found_.end, base, "the records before it are missing"));
    Skip(found_.end, base);
  }
  found_.end = base;
  return {};
}

// What lies above the recovery point.
host::Task<Result<void>> Recovery::TakeGrown(Offset base, Offset next) {
  const bool is_last = next == Offset::Max();
  found_.gaps.DropBefore(base);
  SegmentPointer segment;
  if (folder_.Listed(base)) {
    segment = found_.segments.back();
    CHECK_EQ(segment->base(), base);
  } else {
    if (auto gap = TakeGap(base); !gap) co_return gap;
    segment = std::make_shared<Segment>(base);
  }
  std::string path = RecordsPath(base);
  auto records = co_await OpenFile(disk_, path, host::OpenMode::kRead);
  if (!records) co_return std::unexpected(records.error());
  auto size = co_await SizeOfFile(*records);
  if (!size) co_return std::unexpected(size.error().While("reading " + path));
  const uint64_t clean_bytes = segment->bytes();
  if (*size < clean_bytes) {
    found_.last_is_closed = is_last;
    AddDamage(DamageAt(path, *size, segment->base(), segment->end(),
                       "the file ends there; it had " + std::to_string(clean_bytes) +
                           " bytes when it was synced"));
    co_return Result<void>();
  }
  // A clean stop leaves nothing to scan.
  if (*size == clean_bytes && clean_bytes > 0) co_return Result<void>();
  co_await TakeTurn();
  // It describes all that follows the checkpoint. Without one, earlier segments may be Kafka's.
  if ((is_last || folder_.checkpoint) && !std::exchange(has_read_tail_index_, true)) {
    auto index = co_await TailIndexFile(disk_, folder_.path).Recover();
    if (!index) co_return std::unexpected(index.error());
    found_.tail_index = std::move(*index).value_or(found_.tail_index);
  }
  const size_t known_damages = found_.damages.size();
  auto end = co_await ScanGrown(*records, *size, segment);
  if (end) end = co_await PassRot(*records, *size, segment, std::move(*end), next);
  if (!end) co_return std::unexpected(end.error());
  CountScanned(*size - clean_bytes);
  const bool is_new = !folder_.Listed(base);
  if (!is_last) {
    // A file is synced before its successor is made: this is no torn tail.
    if (!end->fault.empty()) {
      AddDamage(DamageAt(path, end->position, found_.end, next, end->fault));
      found_.tail_index.CopyEpochs(found_.end, next, found_.epochs);
      Skip(found_.end, next);
      AssumeTimestamp(segment->file.fold, next, now_);
      segment->file.fold.bytes = *size;
      segment->file.fold.end = found_.end = std::max(found_.end, next);
    }
    segment->file.fold.Finish(*segment->indexes);
    auto saved = co_await SaveIndexes(disk_, folder_.path, segment->indexes, &segment->file);
    if (!saved) co_return saved;
    // A log without a checkpoint would otherwise open with the indexes of all its segments.
    segment->indexes = nullptr;
  } else if (*size > clean_bytes || segment->bytes() == 0) {
    if (!end->fault.empty()) {
      LOG(WARNING) << path << " is cut at position " << segment->bytes() << " of " << *size << ": "
                   << end->fault;
      CO_RETURN_IF_ERROR(co_await NoteTruncatedTail(*records, segment->bytes(), *size));
    }
    if (auto cut = co_await CutTail(segment, clean_bytes); !cut) co_return cut;
    if (segment->bytes() == 0) {
      if (!is_new) found_.segments.pop_back();
      co_return Result<void>();
    }
    if (found_.damages.size() > known_damages) {
      // Nothing is written behind it. Its indexes cannot be made anew from what is damaged.
      segment->file.fold.Finish(*segment->indexes);
      auto saved = co_await SaveIndexes(disk_, folder_.path, segment->indexes, &segment->file);
      if (!saved) co_return saved;
    }
  }
  if (is_new) found_.segments.push_back(std::move(segment));
  co_return Result<void>();
}

host::Task<Result<ScanEnd>> Recovery::ScanGrown(FilePointer records, uint64_t size,
                                                SegmentPointer segment) {
  auto loaded = co_await LoadIndexes(disk_, folder_.path, segment, options_.index_interval_bytes);
  if (!loaded) co_return std::unexpected(loaded.error());
  if (*loaded) AddDamage(std::move(**loaded));
  co_return co_await ScanOn(std::move(records), size, std::move(segment));
}

host::Task<Result<ScanEnd>> Recovery::ScanOn(FilePointer records, uint64_t size,
                                             SegmentPointer segment) {
  co_return co_await ScanConfirmed(
      records, RecordsPath(segment->base()), segment->bytes(), size,
      {found_.end, EpochBefore(found_.end)},
      [&](const BatchHeader& header, uint64_t) { return WhyNotNext(header, *segment); },
      [&](const BatchHeader& header, std::string_view batch) { Take(header, batch, *segment); });
}

host::Task<Result<ScanEnd>> Recovery::PassRot(FilePointer records, uint64_t size,
                                              SegmentPointer segment, ScanEnd end, Offset next) {
  const bool is_last = next == Offset::Max();
  // Kafka's indexes have 32 bits for an offset.
  const Offset most = std::min(next, segment->base() + (int64_t{1} << 31));
  const std::string path = RecordsPath(segment->base());
  SegmentFold& fold = segment->file.fold;
  while (!end.fault.empty()) {
    if (is_last && Restores(journaled_, found_.end, size - end.position)) break;
    BrokenBatch broken{end.position, size, found_.end, most, SizesFrom(journaled_, found_.end)};
    if (is_last && was_next_batch_synced()) broken.synced_end = journaled_.front().base;
    auto behind = co_await BehindRot(records, path, std::move(broken), &found_.tail_index);
    if (!behind) co_return std::unexpected(behind.error());
    if (!*behind) break;
    const bool is_journaled =
        Restores(journaled_, found_.end, 1) && journaled_.back().end >= (*behind)->offset;
    // The journal or the next segment says more exactly where such a range ends.
    if (!(*behind)->is_followed && (is_journaled || !is_last)) break;
    Damage damage = DamageAt(path, end.position, found_.end, (*behind)->offset, end.fault);
    damage.bytes = (*behind)->position - end.position;
    const SegmentFold fold_before = fold;
    const Offset end_before = found_.end;
    LeaderEpochs epochs_before = found_.epochs;
    found_.tail_index.CopyEpochs(damage.from, damage.to, found_.epochs);
    AssumeTimestamp(fold, damage.to, now_);
    fold.bytes = (*behind)->position;
    fold.end = found_.end = (*behind)->offset;
    Skip(end_before, damage.to);
    auto scanned = co_await ScanOn(records, size, segment);
    if (!scanned) co_return scanned;
    if ((*behind)->is_followed && scanned->position == (*behind)->position) {
      // It is whole, and no batch of this log.
      fold = fold_before;
      found_.end = end_before;
      found_.epochs = std::move(epochs_before);
      Transactions& transactions = found_.writers.transactions;
      if (transactions.facts().unsure_from >= end_before) transactions.EndDoubt();
      break;
    }
    AddDamage(std::move(damage));
    end = std::move(*scanned);
  }
  co_return end;
}

std::string Recovery::WhyNotNext(const BatchHeader& header, const Segment& segment) const {
  if (header.base_offset < found_.end || (header.base_offset > found_.end && !may_have_gaps())) {
    return "a batch begins at offset " + Number(header.base_offset.value()) + ", and the next is " +
           Number(found_.end.value());
  }
  if (std::string fault = OutOfPlace(header, segment.base(), segment.end()); !fault.empty()) {
    return fault;
  }
  if (segment.bytes() + header.size() > INT32_MAX) return "the file is larger than any may be";
  if (header.leader_epoch < EpochBefore(header.base_offset)) {
    return "a batch has leader epoch " + Number(header.leader_epoch.value()) +
           ", which is below that of the batch before it";
  }
  if (Contradicts(journaled_, found_.end, header)) {
    return "a batch has another offset or leader epoch than in the journal";
  }
  if (found_.tail_index.Contradicts(found_.end, header)) {
    return "a batch has another offset or leader epoch than in the tail index";
  }
  return "";
}

void Recovery::Take(const BatchHeader& header, std::string_view batch, Segment& segment) {
  segment.file.fold.Add(header, options_.index_interval_bytes, segment.indexes.get());
  // An epoch that begins here was of a log that is empty, or that was cut.
  found_.epochs.TruncateTo(header.base_offset);
  found_.epochs.Assign(header.leader_epoch, header.base_offset);
  found_.gaps.Add(found_.end, header.base_offset);
  found_.end = header.end_offset();
  if (!PLANTED_BUG("log: recovery forgets producers")) found_.writers.Apply(header, batch);
}

host::Task<Result<void>> Recovery::NoteTruncatedTail(FilePointer records, uint64_t from,
                                                     uint64_t to) {
  found_.truncated_epoch = found_.tail_index.epochs.EpochAt(found_.end).value_or(kNoLeaderEpoch);
  if (folder_.has_corrupt_tail_marker) co_return Result<void>();
  found_.truncated_tail = TruncatedTail::kTorn;
  const bool adjoins_corruption =
      from > 0 && std::ranges::count(found_.damages, found_.end, &Damage::to) > 0;
  // The journal restores these batches, but others may follow that have bypassed it.
  for (const uint32_t size : SizesFrom(journaled_, found_.end)) from += size;
  if (from >= to) co_return Result<void>();
  if (!adjoins_corruption && !was_next_batch_synced()) {
    const auto bytes = co_await ReadFile(records, from, std::min(kSearchBytes, to - from));
    if (!bytes) co_return std::unexpected(bytes.error().While("reading " + folder_.path));
    if (ClassifyTail(bytes->view(), from) == TruncatedTail::kTorn) co_return Result<void>();
  }
  found_.truncated_tail = TruncatedTail::kCorrupt;
  const auto marked = co_await MarkCorruptTail(&disk_, folder_.path);
  if (!marked) co_return std::unexpected(marked.error().While("marking " + folder_.path));
  co_return Result<void>();
}

// What was found may be in the page cache alone, and what is cut must not come back.
host::Task<Result<void>> Recovery::CutTail(SegmentPointer segment, uint64_t clean_bytes) {
  const Offset base = segment->base();
  std::string path = RecordsPath(base);
  if (segment->bytes() == 0) {
    auto removed = co_await RemovePath(disk_, path);
    if (removed) removed = co_await RemovePath(disk_, folder_.Path(IndexName(base)));
    if (removed) removed = co_await RemovePath(disk_, folder_.Path(TimeIndexName(base)));
    if (removed) removed = co_await SyncFolderNames(disk_, folder_.path);
    co_return removed;
  }
  auto file = co_await OpenFile(disk_, path, host::OpenMode::kWrite);
  if (!file) co_return std::unexpected(file.error());
  auto cut = co_await TruncateFile(*file, segment->bytes());
  if (cut && PLANTED_BUG("log: what is found counts as synced")) co_return cut;
  if (cut) cut = co_await WriteAgain(*file, clean_bytes, segment->bytes());
  if (cut) cut = co_await SyncFile(*file);
  if (!cut) co_return std::unexpected(cut.error().While("cutting the torn tail of " + path));
  co_return Result<void>();
}

host::Task<Result<void>> Recovery::DropSnapshotsAbove(Offset end) {
  while (!folder_.snapshots.empty() && *folder_.snapshots.rbegin() > end) {
    auto at = std::prev(folder_.snapshots.end());
    auto removed = co_await RemovePath(disk_, folder_.Path(SnapshotName(*at)));
    if (!removed) co_return removed;
    folder_.snapshots.erase(at);
  }
  co_return Result<void>();
}

// The log was deleted up to an offset that a crash has left unwritten: it begins there, empty.
host::Task<Result<void>> Recovery::DropAll() {
  while (!found_.segments.empty()) {
    auto empty = std::make_shared<Segment>(found_.segments.back()->base());
    if (auto removed = co_await CutTail(empty, 0); !removed) co_return removed;
    found_.segments.pop_back();
  }
  found_.damages.clear();
  found_.epochs.TruncateTo(found_.start);
  found_.end = found_.start;
  if (!folder_.checkpoint || folder_.checkpoint->files.empty()) co_return Result<void>();
  // Otherwise the next recovery would take the removed files for lost ones. This comes last, since
  // the removal may free the space for it. After a crash in between, the log is dropped again.
  folder_.checkpoint->files.clear();
  folder_.checkpoint->damages.clear();
  co_return co_await SaveCheckpoint(disk_, &folder_);
}

}  // namespace

host::Task<Result<Recovered>> Recover(host::Disk& disk, WallTime now, std::string folder,
                                      LogOptions options, journal::Tail journaled,
                                      RecoveryTurns* turns) {
  Recovery recovery(disk, now, options, std::move(journaled), turns);
  auto recovered = co_await recovery.Run(folder);
  if (!recovered) co_return std::unexpected(recovered.error());
  co_return std::move(recovered);
}

}  // namespace weir::log
