// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/recovery_point.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <tuple>

#include "common/base/planted_bug.h"
#include "storage/log/format/partition_metadata.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/snapshot_files.h"

namespace weir::log {
namespace {

// Whether a snapshot at `end` cannot be left to be rebuilt from the records. That holds for routes,
// for a tiered log, whose batches still count after they are deleted here, and for inherited state.
bool OutlivesBatches(const LogState& log, const Producers& producers, Offset end) {
  const bool is_tiered = log.options.retention.end != Offset::Max();
  return producers.has_routes() || (!producers.empty() && (is_tiered || end == log.ends.start));
}

// Folds that were taken before the log grew at its front lack what came with that.
void AddPrefix(const LogState& log, Offset end, Folds& folds) {
  // The indexes count only in a log that has had a transaction, and a prefix is never folded.
  if (log.transaction_indexes.from() != Offset::Max()) folds.transactions.AssumeAny();
  const auto& live = log.folds.epochs.runs();
  if (live.empty() || folds.epochs.runs().empty()) return;
  if (live.front().start >= folds.epochs.runs().front().start) return;
  folds.epochs = log.folds.epochs;
  folds.epochs.TruncateTo(end);
}

}  // namespace

RecoveryPoint::RecoveryPoint(LogState& log, SegmentFiles& files, Syncer& syncer,
                             const Recovered& recovered)
    : log_(log),
      files_(files),
      syncer_(syncer),
      has_folder_(recovered.has_folder),
      has_topic_id_(recovered.has_topic_id),
      checkpoint_(recovered.checkpoint),
      checkpointed_at_(log.host.clock.Now()),
      saved_epochs_(recovered.saved_epochs),
      snapshots_(recovered.snapshots) {}

bool RecoveryPoint::IsCurrent() const {
  return !lagging_end_ && (checkpoint_ ? checkpoint_->end : log_.ends.start) >= log_.ends.written;
}

bool RecoveryPoint::IsYoung() const {
  return IsCurrent() || log_.host.clock.Now() - checkpointed_at_ < log_.options.recovery_age;
}

void RecoveryPoint::RenewIfCurrent() {
  if (IsCurrent()) checkpointed_at_ = log_.host.clock.Now();
}

void RecoveryPoint::Start() {
  if (mark_ && log_.turns.MayArrange()) log_.Spawn(Loop());
}

host::Task<void> RecoveryPoint::Loop() {
  Turns::Busy busy(log_.turns, Work::kArrange);
  while (mark_ && !log_.turns.failed() && !log_.turns.is_abandoned()) {
    Mark mark = *std::exchange(mark_, std::nullopt);
    auto advanced = co_await Advance(std::move(mark));
    if (advanced) continue;
    // Without room it stays where it is, and a crash leaves more to be scanned.
    if (advanced.error().kind != Error::Kind::kFull) log_.Fail(advanced.error());
    VLOG(1) << "the recovery point of " << log_.folder << " stays: " << advanced.error();
  }
  busy.End();
}

// Meanwhile the active segment stays the active one: a roll waits.
host::Task<Result<void>> RecoveryPoint::Advance(Mark mark) {
  const Offset end = mark.fold.end;
  SegmentPointer segment = log_.segments.back();
  CHECK_EQ(segment->base(), mark.fold.base);
  if (auto synced = co_await syncer_.SyncWritten(); !synced) co_return synced;
  Checkpoint::File file = segment->file;
  file.fold = mark.fold;
  if (auto loaded = co_await files_.Load(segment); !loaded) co_return loaded;
  std::optional<Checkpoint::File> saved;
  if (checkpoint_ && !checkpoint_->files.empty()) saved = checkpoint_->files.back();
  auto done = co_await SaveIndexes(log_.host.disk, log_.folder, segment->indexes, &file, saved);
  if (done) done = co_await WriteFolds(end, *mark.folds);
  if (!done) co_return done;
  Checkpoint checkpoint = CheckpointOf(end);
  checkpoint.files.back() = file;
  if (segment->file.fold == file.fold) segment->file = file;
  co_return co_await Write(std::move(checkpoint), Names::kLater);
}

host::Task<Result<void>> RecoveryPoint::SaveWritten(Folds folds) {
  DropMark();
  if (!PLANTED_BUG("log: a checkpoint before what it tells of")) {
    if (auto synced = co_await syncer_.SyncWritten(); !synced) co_return synced;
  }
  if (log_.segments.has_active()) {
    SegmentPointer segment = log_.segments.back();
    if (auto loaded = co_await files_.Load(segment); !loaded) co_return loaded;
    segment->file.fold.Finish(*segment->indexes);
    auto saved =
        co_await SaveIndexes(log_.host.disk, log_.folder, segment->indexes, &segment->file);
    if (!saved) co_return saved;
  }
  if (auto made = co_await EnsureFolder(); !made) co_return made;
  co_return co_await WriteFolds(log_.ends.written, std::move(folds));
}

host::Task<Result<void>> RecoveryPoint::Seal(Folds folds, bool stays_active) {
  CO_RETURN_IF_ERROR(co_await SaveWritten(std::move(folds)));
  auto wrote = co_await Write(CheckpointOf(log_.ends.written), Names::kSynced);
  if (wrote && log_.segments.has_active() && !stays_active) {
    log_.segments.CloseActive();
    files_.ActiveClosed();
  }
  co_return wrote;
}

// Recovery must learn from the records and their identifiers all that the checkpoint would tell it.
bool RecoveryPoint::MayDeferCheckpoint() const {
  const Segments& segments = log_.segments;
  if (mark_ || !checkpoint_ || !segments.has_active()) return false;
  if (segments.size() <= log_.options.eager_checkpoint_segments) return false;
  // If the recovery point is inside the segment, the roll drops the snapshot that belongs to it.
  const bool ends_at_active = checkpoint_->files.size() + 1 == segments.size() &&
                              checkpoint_->end == segments.back()->base();
  // Where offsets may be missing, only the checkpoint reveals a lost file.
  return ends_at_active && !log_.may_have_gaps && log_.damages.empty();
}

host::Task<Result<void>> RecoveryPoint::Roll(Folds folds) {
  if (!MayDeferCheckpoint()) co_return co_await Seal(std::move(folds), false);
  CO_RETURN_IF_ERROR(co_await SaveWritten(std::move(folds)));
  if (!lagging_end_) lagging_end_ = checkpoint_->end;
  checkpoint_->files.push_back(log_.segments.back()->file);
  checkpoint_->end = log_.ends.written;
  log_.segments.CloseActive();
  files_.ActiveClosed();
  co_return Result<void>();
}

host::Task<Result<void>> RecoveryPoint::CatchUp() {
  // What a power failure has taken from the end is fetched again, and needs no repair.
  log_.damages.Remove(log_.ends.end, Offset::Max());
  const auto placeholders = log_.segments.AddPlaceholders(log_.damages, log_.host.clock.WallNow());
  const bool lags =
      checkpoint_ && log_.segments.size() > 1 && checkpoint_->end < log_.segments.back()->base();
  if (!lags && placeholders.empty() && log_.end_doubt != EndDoubt::kMayLack)
    co_return Result<void>();
  auto sealed = co_await Seal(log_.folds, true);
  for (const Offset base : placeholders) {
    if (sealed) sealed = co_await CreatePlaceholderFile(base);
  }
  // A log on a full disk must open, so that retention can free space.
  if (!sealed && sealed.error().kind == Error::Kind::kFull) co_return Result<void>();
  co_return sealed;
}

host::Task<Result<void>> RecoveryPoint::CreatePlaceholderFile(Offset base) {
  host::Disk& disk = log_.host.disk;
  CO_RETURN_IF_ERROR(co_await OpenFile(disk, log_.RecordsPath(base), host::OpenMode::kCreate));
  co_return co_await SyncFolderNames(disk, log_.folder);
}

host::Task<Result<void>> RecoveryPoint::EnsureFolder() {
  if (has_folder_) co_return Result<void>();
  host::Disk& disk = log_.host.disk;
  if (auto made = co_await MakeFolder(disk, log_.folder); !made) co_return made;
  auto synced = co_await SyncNameOfFolder(disk, log_.folder);
  has_folder_ = synced.has_value();
  co_return synced;
}

// The folder's name has the id too, so a partition's first record need not wait for this file.
host::Task<Result<void>> RecoveryPoint::EnsureTopicId() {
  if (has_topic_id_ || !log_.options.topic) co_return Result<void>();
  auto wrote =
      co_await WriteWholeFile(log_.host.disk, log_.Path(kPartitionMetadataName),
                              EncodePartitionMetadata(*log_.options.topic), Durability::kSynced);
  has_topic_id_ = wrote.has_value();
  co_return wrote;
}

host::Task<Result<void>> RecoveryPoint::CompleteFolds() {
  const Transactions& transactions = log_.folds.transactions;
  const Offset end = log_.ends.end;
  const bool is_needed = transactions.has_any() || OutlivesBatches(log_, log_.folds.producers, end);
  if (!is_needed || !checkpoint_ || checkpoint_->end != end) co_return Result<void>();
  if (transactions.facts().aborted.empty() && snapshots_.contains(end)) co_return Result<void>();
  co_return co_await WriteFolds(end, log_.folds);
}

// Moves them from `transactions`, and from the log's own fold, into the indexes.
host::Task<Result<void>> RecoveryPoint::IndexAborted(Offset end, Transactions& transactions) {
  auto indexed = co_await log_.transaction_indexes.Extend(log_.segments.all(),
                                                          transactions.facts().aborted, end);
  if (!indexed) co_return indexed;
  transactions.DropAbortedBefore(end);
  log_.folds.transactions.DropAbortedBefore(end);
  co_return indexed;
}

host::Task<Result<void>> RecoveryPoint::WriteFolds(Offset end, Folds folds) {
  if (auto wrote = co_await EnsureTopicId(); !wrote) co_return wrote;
  AddPrefix(log_, end, folds);
  if (auto indexed = co_await IndexAborted(end, folds.transactions); !indexed) co_return indexed;
  if (folds.epochs != saved_epochs_) {
    if (auto wrote = co_await WriteEpochs(folds.epochs); !wrote) co_return wrote;
  }
  const std::string path = log_.Path(SnapshotName(end));
  std::string snapshot =
      EncodeProducerSnapshot(folds.producers, folds.transactions, log_.transaction_indexes.from(),
                             SaltOf(log_.folder, end));
  const bool is_only_copy = OutlivesBatches(log_, folds.producers, end);
  auto wrote = co_await WriteWholeFile(log_.host.disk, path, snapshot,
                                       is_only_copy ? Durability::kSynced : Durability::kCached);
  if (wrote && is_only_copy) {
    wrote = co_await WriteSnapshotCopy(&log_.host.disk, log_.folder, end, std::move(snapshot));
  }
  if (!wrote && !snapshots_.contains(end)) {
    // Nobody would find what is there of it, and it takes room.
    auto removed = co_await RemoveSnapshot(&log_.host.disk, log_.folder, end);
    co_return removed ? wrote : removed;
  }
  if (!wrote) co_return wrote;
  // The last one before each segment stays, for a cut to begin with; and so does the newest.
  std::optional<Offset> before;
  if (auto at = snapshots_.lower_bound(end); at != snapshots_.begin()) before = *std::prev(at);
  snapshots_.insert(end);
  const bool is_needed =
      before && std::ranges::any_of(log_.segments.all(), [&](const auto& segment) {
        return *before <= segment->base() && segment->base() < end;
      });
  // An inherited one may lie above the first segment's base, if the log starts within a batch.
  if (!before || is_needed || (is_only_copy && *before == *snapshots_.begin())) {
    co_return Result<void>();
  }
  co_return co_await DropSnapshots(*before, *before + 1);
}

// Synced before the checkpoint that relies on it.
host::Task<Result<void>> RecoveryPoint::WriteEpochs(LeaderEpochs epochs) {
  host::Disk& disk = log_.host.disk;
  std::string path = log_.Path(kEpochCheckpointName);
  auto wrote = co_await WriteWholeFile(disk, path + ".tmp", EncodeEpochCheckpoint(epochs),
                                       Durability::kSynced);
  if (wrote) wrote = co_await RenamePath(disk, path + ".tmp", path);
  if (wrote) wrote = co_await SyncFolderNames(disk, log_.folder);
  if (wrote) saved_epochs_ = std::move(epochs);
  co_return wrote;
}

host::Task<Result<void>> RecoveryPoint::CutEpochs(Offset cut) {
  LeaderEpochs less = saved_epochs_;
  less.TruncateTo(cut);
  if (less == saved_epochs_) co_return Result<void>();
  co_return co_await WriteEpochs(std::move(less));
}

Checkpoint RecoveryPoint::CheckpointOf(Offset end) const {
  Checkpoint checkpoint{log_.ends.start, end, {}, log_.damages.all()};
  for (const SegmentPointer& segment : log_.segments.all()) {
    checkpoint.files.push_back(segment->file);
  }
  checkpoint.facts = FactsOf(checkpoint);
  return checkpoint;
}

Checkpoint::Facts RecoveryPoint::FactsOf(const Checkpoint& checkpoint) const {
  LeaderEpochs epochs = log_.folds.epochs;
  // A log whose records are all deleted keeps its last epoch.
  epochs.TruncateTo(checkpoint.start < checkpoint.end ? checkpoint.end : checkpoint.end + 1);
  return {log_.options.topic.value_or(TopicId()), SaltOf(log_.folder), std::move(epochs),
          log_.may_have_gaps, log_.end_doubt};
}

// Where an older one may come back after a crash, it claims less, and does no harm.
host::Task<Result<void>> RecoveryPoint::Write(Checkpoint checkpoint, Names names) {
  host::Disk& disk = log_.host.disk;
  std::string path = log_.Path(kCheckpointName);
  checkpoint.damages = log_.damages.all();
  checkpoint.facts = FactsOf(checkpoint);
  auto wrote =
      co_await WriteWholeFile(disk, path + ".new", checkpoint.Encode(), Durability::kSynced);
  if (wrote) wrote = co_await RenamePath(disk, path + ".new", path);
  if (wrote && names == Names::kSynced) wrote = co_await SyncFolderNames(disk, log_.folder);
  if (wrote) {
    // A log that is trimmed all the time must still get a new recovery point.
    if (!checkpoint_ || checkpoint.end > lagging_end_.value_or(checkpoint_->end)) {
      checkpointed_at_ = log_.host.clock.Now();
    }
    checkpoint_ = std::move(checkpoint);
    lagging_end_.reset();
  }
  co_return wrote;
}

host::Task<void> RecoveryPoint::Refresh() {
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver() || !checkpoint_) co_return;
  const bool has_old_doubt = checkpoint_->facts && checkpoint_->facts->end_doubt != log_.end_doubt;
  if (!has_old_doubt && checkpoint_->damages == log_.damages.all()) co_return;
  Turns::Busy busy(log_.turns, Work::kArrange);
  // The next checkpoint makes up for a failure.
  std::ignore = co_await Write(*checkpoint_, Names::kSynced);
  busy.End();
  Start();
}

host::Task<Result<void>> RecoveryPoint::DropIncompleteSnapshots() {
  Transactions& transactions = log_.folds.transactions;
  if (!transactions.has_missed()) co_return Result<void>();
  // This holds the last stable offset back, and makes later snapshots store the doubt.
  transactions.AssumeAny();
  DropMark();
  repaired_at_ = log_.host.clock.Now();
  // Those up to the log start lack only deleted batches, and cannot be rebuilt.
  const Offset kept = std::max(transactions.facts().unsure_from, log_.ends.start);
  CO_RETURN_IF_ERROR(co_await DropSnapshots(kept + 1, Offset::Max()));
  co_return co_await SyncFolderNames(log_.host.disk, log_.folder);
}

host::Task<Result<void>> RecoveryPoint::DropSnapshots(Offset from, Offset to) {
  while (true) {
    auto at = snapshots_.lower_bound(from);
    if (at == snapshots_.end() || *at >= to) co_return Result<void>();
    Offset snapshot = *at;
    auto removed = co_await RemoveSnapshot(&log_.host.disk, log_.folder, snapshot);
    if (!removed) co_return removed;
    snapshots_.erase(snapshot);
  }
}

host::Task<Result<void>> RecoveryPoint::IndexAllInSnapshots() {
  host::Disk& disk = log_.host.disk;
  log_.folds.transactions.AssumeAny();
  auto done = co_await DropSnapshots(Offset(0), Offset(1));
  for (const Offset end : std::set<Offset>(snapshots_)) {
    if (!done) co_return done;
    auto found = co_await SnapshotBefore(end);
    if (!found) co_return std::unexpected(found.error());
    if (found->second != end) continue;
    ProducerSnapshot& snapshot = found->first;
    snapshot.transactions.AssumeAny();
    const std::string fresh =
        log_.Path(FileName{end, FileKind::kProducers, FileStage::kCleaned}.ToString());
    const std::string encoded = EncodeProducerSnapshot(snapshot.producers, snapshot.transactions,
                                                       Offset(0), SaltOf(log_.folder, end));
    done = co_await WriteWholeFile(disk, fresh, encoded, Durability::kSynced);
    if (done) done = co_await WriteSnapshotCopy(&disk, log_.folder, end, encoded);
    if (done) done = co_await RenamePath(disk, fresh, log_.Path(SnapshotName(end)));
  }
  co_return done;
}

// The last one at or below the first segment's front says which producers were there.
host::Task<Result<void>> RecoveryPoint::DropSnapshotsBefore(Offset first) {
  if (snapshots_.empty()) co_return Result<void>();
  auto needed = snapshots_.upper_bound(first);
  if (needed != snapshots_.begin()) --needed;
  co_return co_await DropSnapshots(Offset(0), *needed);
}

host::Task<Result<std::pair<ProducerSnapshot, Offset>>> RecoveryPoint::SnapshotBefore(Offset cut) {
  for (auto at = snapshots_.upper_bound(cut); at != snapshots_.begin();) {
    const Offset snapshot = *--at;
    CO_ASSIGN_OR_RETURN(auto decoded,
                        co_await ReadSnapshot(&log_.host.disk, log_.folder, snapshot));
    if (decoded) co_return std::pair(std::move(*decoded), snapshot);
  }
  co_return std::pair(ProducerSnapshot(), Offset());
}

}  // namespace weir::log
