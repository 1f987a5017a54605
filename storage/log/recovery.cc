// SPDX-License-Identifier: Apache-2.0
#include "storage/log/recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/log/files.h"
#include "storage/log/folder.h"
#include "storage/log/format/partition_metadata.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/segment_versions.h"
#include "storage/log/snapshot_files.h"

namespace weir::log {
namespace {

std::string Number(int64_t value) { return std::to_string(value); }

std::unexpected<Error> Corrupt(std::string message) {
  return Fail(Error::Kind::kCorrupt, std::move(message));
}

// One folder's recovery; lives in the frame of Recover.
class Recovery {
 public:
  Recovery(host::Disk& disk, WallTime now, LogOptions options, JournalCopies journal,
           RecoveryTurns* turns, bool has_page_cache)
      : disk_(disk),
        now_(now),
        options_(options),
        journal_(std::move(journal)),
        turns_(turns),
        has_page_cache_(has_page_cache) {}

  host::Task<Result<Recovered>> Run(std::string path);

 private:
  std::string RecordsPath(Offset base) const { return folder_.Path(RecordsName(base)); }
  // Before records are read through; from the first time on until the log is recovered.
  host::Task<void> TakeTurn();
  host::Task<Result<void>> CheckTopic();
  host::Task<Result<std::optional<LeaderEpochs>>> ReadEpochFile();
  host::Task<Result<void>> LoadEpochs();
  host::Task<Result<void>> AddHiddenEpochs();
  host::Task<Result<void>> LoadProducers();
  std::vector<SegmentPointer> ListedSegments() const;
  host::Task<Result<void>> TakeSegments();
  // Reads a segment below the recovery point, if it is short or some state must be rebuilt.
  host::Task<Result<void>> Refold(SegmentPointer segment, bool is_short);
  Result<void> TakeGap(Offset base);
  host::Task<Result<void>> TakeGrown(Offset base, Offset next);
  host::Task<Result<void>> PrepareScan(SegmentPointer segment);
  void Take(const ScannedBatch& batch, Segment& segment);
  void AddEpoch(const Identifier& batch);
  void AddDamage(Damage damage);
  host::Task<Result<void>> RemoveSegment(Offset base);
  host::Task<Result<void>> DropAll();
  host::Task<Result<void>> DropSnapshotsAbove(Offset end);
  const Checkpoint::Facts* facts() const { return folder_.facts(); }
  // Kafka or an earlier version wrote the folder, so no batch has ever had an identifier.
  bool is_foreign() const {
    return !folder_.has_identifiers && !facts() &&
           (folder_.has_checkpoint_file || folder_.has_epochs || journal_.is_first_start);
  }
  // Kafka's folders do not say.
  bool may_have_gaps() const {
    return found_.may_have_gaps || (is_foreign() && !folder_.checkpoint);
  }
  Offset recovery_point() const {
    return folder_.checkpoint ? folder_.checkpoint->end : found_.start;
  }

  host::Disk& disk_;
  const WallTime now_;
  const LogOptions options_;
  const JournalCopies journal_;
  RecoveryTurns* const turns_;
  const bool has_page_cache_;
  std::shared_ptr<const void> turn_;
  Folder folder_;
  Recovered found_;
  // What is to be folded again from the records below the recovery point: epochs all, producers
  // from their snapshot on.
  bool refolds_epochs_ = false;
  Offset producers_from_;
  // Corrupt ranges whose leader epochs the scan has not found.
  Damages unidentified_;
};

host::Task<Result<Recovered>> Recovery::Run(std::string path) {
  found_.transaction_indexes = TransactionIndexes(disk_, path);
  found_.may_have_gaps = options_.compacted;
  auto folder = co_await TidyFolder(disk_, std::move(path));
  if (!folder) co_return std::unexpected(folder.error());
  folder_ = std::move(*folder);
  if (!folder_.exists) co_return std::move(found_);
  if (folder_.has_saved_journal && !journal_.is_saved) {
    co_return Fail(Error::Kind::kInUse, folder_.Path(kSavedJournalName) + " is not replayed yet");
  }
  // A process may have died before it synced the folder's name. These files come only after that.
  found_.has_folder = !folder_.bases.empty() || folder_.has_checkpoint_file;
  const auto& checkpoint = folder_.checkpoint;
  found_.may_have_gaps |= facts() ? facts()->may_have_gaps : folder_.has_gaps_marker;
  if (found_.may_have_gaps) {
    CO_ASSIGN_OR_RETURN(const bool is_outdated,
                        co_await ReconcileSegmentVersions(&disk_, &folder_));
    if (is_outdated) found_.Doubt(EndDoubt::kUnverified);
  }
  // Only the checkpoint would tell that the last segment is missing.
  const bool lacks_checkpoint = !checkpoint && (folder_.has_checkpoint_file || folder_.has_epochs);
  found_.has_lost_start = lacks_checkpoint;
  if (lacks_checkpoint || folder_.has_corrupt_tail_marker) found_.Doubt(EndDoubt::kUnverified);
  if (facts()) found_.Doubt(facts()->end_doubt);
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
  auto done = co_await CheckTopic();
  if (done) done = co_await LoadEpochs();
  if (done) done = co_await LoadProducers();
  if (done) done = co_await TakeSegments();
  if (done) done = co_await AddHiddenEpochs();
  // No scan comes across records that are missing between two files.
  for (const Damage& damage : found_.damages.all()) {
    if (damage.from >= producers_from_) found_.writers.transactions.Miss(damage.from);
  }
  // Offsets may be given that no record has: where a log was cut within a gap.
  if (checkpoint) found_.end = std::max(found_.end, checkpoint->end);
  // What is cut off at the end, or never was below the recovery point, must not be found again.
  if (done) done = co_await DropSnapshotsAbove(recovery_point());
  if (done && found_.end < found_.start) done = co_await DropAll();
  if (!done) co_return std::unexpected(done.error());
  found_.epochs.DropBefore(found_.start);
  found_.checkpoint = folder_.checkpoint;
  found_.snapshots = folder_.snapshots;
  co_return std::move(found_);
}

host::Task<void> Recovery::TakeTurn() {
  if (turns_ != nullptr && !turn_) turn_ = co_await turns_->Take();
}

host::Task<Result<void>> Recovery::CheckTopic() {
  if (!options_.topic) co_return Result<void>();
  std::optional<TopicId> topic;
  if (folder_.has_metadata) {
    CO_ASSIGN_OR_RETURN(const Bytes bytes,
                        co_await ReadWholeFile(disk_, folder_.Path(kPartitionMetadataName)));
    topic = DecodePartitionMetadata(bytes.view());
  }
  // Otherwise the file is written again.
  found_.has_topic_id = topic == options_.topic;
  if (facts() && facts()->topic != TopicId()) topic = facts()->topic;
  if (!topic || *topic == *options_.topic) co_return Result<void>();
  co_return Corrupt(folder_.path + " holds records of topic " + topic->ToString() + ", not of " +
                    options_.topic->ToString());
}

host::Task<Result<std::optional<LeaderEpochs>>> Recovery::ReadEpochFile() {
  if (!folder_.has_epochs) co_return std::optional<LeaderEpochs>();
  CO_ASSIGN_OR_RETURN(const Bytes bytes,
                      co_await ReadWholeFile(disk_, folder_.Path(kEpochCheckpointName)));
  co_return DecodeEpochCheckpoint(bytes.view());
}

// Kafka's file has no checksum, so it only fills the ranges of which nothing else is known. It is
// written before a segment is closed.
host::Task<Result<void>> Recovery::AddHiddenEpochs() {
  if (unidentified_.empty()) co_return Result<void>();
  CO_ASSIGN_OR_RETURN(const auto saved, co_await ReadEpochFile());
  if (!saved) co_return Result<void>();
  std::vector<LeaderEpochs::Run> hidden = saved->runs();
  std::erase_if(hidden, [&](const LeaderEpochs::Run& run) {
    const Damage* range = unidentified_.Find(run.start, run.start + 1);
    return range == nullptr || run.epoch > found_.epochs.EpochAt(range->to);
  });
  found_.epochs = WithRuns(found_.epochs, std::move(hidden));
  co_return Result<void>();
}

host::Task<Result<void>> Recovery::LoadEpochs() {
  if (facts()) {
    found_.saved_epochs = found_.epochs = facts()->epochs;
    if (!folder_.has_epochs) found_.saved_epochs = {};
    co_return Result<void>();
  }
  refolds_epochs_ = true;
  // Without a recovery point all is scanned anyway.
  if (!folder_.checkpoint) co_return Result<void>();
  CO_ASSIGN_OR_RETURN(std::optional<LeaderEpochs> saved, co_await ReadEpochFile());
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
    CO_ASSIGN_OR_RETURN(auto producers, co_await ReadSnapshot(&disk_, folder_.path, end));
    if (!producers) continue;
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
    for (const Damage& damage : found_.damages.all()) {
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
    const Offset base = file.fold.base;
    auto segment = std::make_shared<Segment>(file);
    segment->created = file.written_at;
    const bool is_missing =
        folder_.bases.insert(base).second || folder_.without_records.contains(base);
    CO_RETURN_IF_ERROR(co_await Refold(segment, is_missing));
    found_.end = std::max(found_.end, file.fold.end);
    found_.segments.push_back(std::move(segment));
  }
  if (!listed.empty()) found_.end = std::max(found_.end, recovery_point());
  // The last of the clean files may have grown, and others may have come.
  const Offset last = listed.empty() ? Offset(-1) : listed.back().fold.base;
  for (Offset base : std::set<Offset>(folder_.bases)) {
    if (base < last) {
      if (folder_.Listed(base) || folder_.without_records.contains(base)) continue;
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
  damage.from = std::max(damage.from, found_.start);
  const auto& known = found_.damages.all();
  const bool continues = !known.empty() && known.back().to == damage.from;
  if (found_.damages.Add(damage) && !continues) LOG(ERROR) << ErrorOf(damage).message;
}

void Recovery::AddEpoch(const Identifier& batch) {
  if (batch.epoch == kNoLeaderEpoch) unidentified_.Add({.from = batch.base, .to = batch.end});
  // An epoch that begins here was of a log that is empty, or that was cut.
  found_.epochs.TruncateTo(batch.base);
  if (batch.epoch >= found_.epochs.latest().value_or(LeaderEpoch(0))) {
    found_.epochs.Assign(batch.epoch, batch.base);
  }
}

host::Task<Result<void>> Recovery::Refold(SegmentPointer segment, bool is_short) {
  if (!is_short && !refolds_epochs_ && segment->end() <= producers_from_) co_return Result<void>();
  co_await TakeTurn();
  // The indexes are loaded into a copy, so that the log does not open with them in memory.
  const auto copy = std::make_shared<Segment>(*segment);
  CO_RETURN_IF_ERROR(
      co_await LoadIndexes(disk_, folder_.path, copy, options_.index_interval_bytes));
  ScanOptions options{.may_have_gaps = may_have_gaps(), .indexes = copy->indexes};
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await OpenScan(&disk_, folder_.path, copy, options));
  const bool has_folded = !found_.segments.empty() && found_.segments.back() == segment;
  co_return co_await scan.ForEach([&](const ScannedBatch& batch) {
    if (!batch.is_intact()) AddDamage(scan.DamageOf(batch));
    if (has_folded) return true;
    if (refolds_epochs_) AddEpoch(batch.identifier);
    if (batch.identifier.end > producers_from_) AddToProducers(batch, found_.start, found_.writers);
    return true;
  });
}

// What lies between may be compacted away, or lost.
Result<void> Recovery::TakeGap(Offset base) {
  // Without a checkpoint, the log starts at its first file, which may have lost all its batches.
  if (found_.segments.empty() && found_.end <= found_.start) {
    found_.end = folder_.checkpoint ? base : found_.start;
  }
  if (base < found_.end) {
    return Corrupt(RecordsPath(base) + " begins at offset " + Number(base.value()) +
                   ", and the file before it ends at " + Number(found_.end.value()));
  }
  if (base > found_.end && !may_have_gaps()) {
    AddDamage({RecordsPath(base), 0, found_.end, base, "the records before it are missing"});
    unidentified_.Add({.from = found_.end, .to = base});
    AddToProducers({.identifier = {found_.end, base}, .fault = "missing"}, found_.start,
                   found_.writers);
  } else {
    found_.may_have_gaps |= base > found_.end;
  }
  found_.end = base;
  return {};
}

// What lies above the recovery point.
host::Task<Result<void>> Recovery::TakeGrown(Offset base, Offset next) {
  const bool is_listed = folder_.Listed(base) != nullptr;
  if (!is_listed) CO_RETURN_IF_ERROR(TakeGap(base));
  const auto segment = is_listed ? found_.segments.back() : std::make_shared<Segment>(base);
  CHECK_EQ(segment->base(), base);
  SegmentRecovery recovery{.folder = folder_.path,
                           .segment = segment,
                           .log_end = found_.end,
                           .epoch = found_.epochs.latest().value_or(kNoLeaderEpoch),
                           .next_base = next,
                           .may_have_gaps = may_have_gaps(),
                           .is_foreign = is_foreign(),
                           .has_page_cache = has_page_cache_,
                           .options = &options_,
                           .prepare = [this, segment] { return PrepareScan(segment); },
                           .take = [&](const ScannedBatch& batch) { Take(batch, *segment); }};
  CO_ASSIGN_OR_RETURN(const RecoveredSegment recovered,
                      co_await RecoverSegment(&disk_, &journal_, std::move(recovery)));
  found_.scanned_bytes += recovered.scanned_bytes;
  if (turns_ != nullptr) turns_->CountScanned(recovered.scanned_bytes);
  found_.Doubt(recovered.end_doubt);
  found_.unconfirmed_from = recovered.unconfirmed_from;
  // Nothing says how far the last segment of a `cache` log had grown since its checkpoint.
  if (recovered.is_short && next == Offset::Max() && !options_.flush) {
    found_.Doubt(EndDoubt::kMayLack);
  }
  if (recovered.is_short) CO_RETURN_IF_ERROR(co_await Refold(segment, true));
  if (next != Offset::Max() && segment->indexes) {
    segment->file.fold.Finish(*segment->indexes);
    CO_RETURN_IF_ERROR(co_await SaveIndexes(disk_, folder_.path, segment->indexes, &segment->file));
    // A log without a checkpoint would otherwise open with the indexes of all its segments.
    segment->indexes = nullptr;
  }
  if (is_listed) co_return Result<void>();
  if (segment->bytes() == 0) co_return co_await RemoveSegment(base);
  found_.segments.push_back(segment);
  co_return Result<void>();
}

host::Task<Result<void>> Recovery::PrepareScan(SegmentPointer segment) {
  co_await TakeTurn();
  CO_ASSIGN_OR_RETURN(const Damages damages, co_await LoadIndexes(disk_, folder_.path, segment,
                                                                  options_.index_interval_bytes));
  for (const Damage& damage : damages.all()) AddDamage(damage);
  co_return Result<void>();
}

void Recovery::Take(const ScannedBatch& batch, Segment& segment) {
  const Identifier& found = batch.identifier;
  AddToFold(batch, options_.index_interval_bytes, now_, segment.file.fold, *segment.indexes);
  AddEpoch(found);
  if (batch.is_intact()) {
    found_.may_have_gaps |= found.base > found_.end || batch.header.count != found.end - found.base;
  } else {
    AddDamage({RecordsPath(segment.base()), found.position, found.base, found.end, batch.fault});
  }
  found_.end = found.end;
  if (PLANTED_BUG("log: recovery forgets producers")) return;
  AddToProducers(batch, found_.start, found_.writers);
}

host::Task<Result<void>> Recovery::RemoveSegment(Offset base) {
  for (const std::string& name :
       {IdentifiersName(base), RecordsName(base), IndexName(base), TimeIndexName(base)}) {
    CO_RETURN_IF_ERROR(co_await RemovePath(disk_, folder_.Path(name)));
  }
  co_return co_await SyncFolderNames(disk_, folder_.path);
}

host::Task<Result<void>> Recovery::DropSnapshotsAbove(Offset end) {
  while (!folder_.snapshots.empty() && *folder_.snapshots.rbegin() > end) {
    auto at = std::prev(folder_.snapshots.end());
    CO_RETURN_IF_ERROR(co_await RemoveSnapshot(&disk_, folder_.path, *at));
    folder_.snapshots.erase(at);
  }
  co_return Result<void>();
}

// The log was deleted up to an offset that a crash has left unwritten: it begins there, empty.
host::Task<Result<void>> Recovery::DropAll() {
  while (!found_.segments.empty()) {
    CO_RETURN_IF_ERROR(co_await RemoveSegment(found_.segments.back()->base()));
    found_.segments.pop_back();
  }
  found_.damages = {};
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
                                      LogOptions options, JournalCopies journal,
                                      RecoveryTurns* turns, bool has_page_cache) {
  Recovery recovery(disk, now, options, std::move(journal), turns, has_page_cache);
  auto recovered = co_await recovery.Run(folder);
  if (!recovered) co_return std::unexpected(recovered.error());
  co_return std::move(recovered);
}

}  // namespace weir::log
