// SPDX-License-Identifier: Apache-2.0
#include "storage/log/recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/base/concat.h"
#include "storage/log/files.h"
#include "storage/log/format/partition_metadata.h"
#include "storage/log/segment_recovery.h"
#include "storage/log/segment_versions.h"
#include "storage/log/snapshot_files.h"

namespace weir::log {
namespace {

// What must be folded again from the records below the recovery point.
struct Refolds {
  bool epochs = false;
  Offset producers_from = {};
};

template <class... Parts>
std::unexpected<Error> Corrupt(const Parts&... parts) {
  return Fail(Error::Kind::kCorrupt, Concat(parts...));
}

// Takes over what the checkpoint says. Without one, the names of the files have to do.
Result<void> TakeCheckpoint(Recovery& log) {
  const Folder& folder = log.folder;
  Recovered& found = log.found;
  // A process may have died before it synced the folder's name. These files come only after that.
  found.has_folder = !folder.bases.empty() || folder.has_checkpoint_file;
  // Only the checkpoint would tell that the last segment is missing.
  found.has_lost_start = !folder.checkpoint && (folder.has_checkpoint_file || folder.has_epochs);
  if (found.has_lost_start || folder.has_corrupt_tail_marker) found.Doubt(EndDoubt::kUnverified);
  if (folder.facts()) found.Doubt(folder.facts()->end_doubt);
  if (folder.checkpoint) {
    found.start = folder.checkpoint->start;
    for (const Damage& damage : folder.checkpoint->damages) log.AddDamage(damage);
    for (const Checkpoint::File& file : folder.checkpoint->files) {
      found.segments.emplace_back(std::make_shared<Segment>(file))->created = file.written_at;
      found.end = std::max({found.end, file.fold.end, folder.checkpoint->end});
    }
  } else if (!folder.bases.empty()) {
    found.start = *folder.bases.begin();
  } else if (!folder.snapshots.empty()) {
    // All records were deleted: the producers as they were then have the log's end for a name.
    found.start = *folder.snapshots.rbegin();
  } else if (folder.has_checkpoint_file) {
    // Where an empty log begins is known from nothing else.
    return Corrupt(folder.Path(kCheckpointName), " is damaged");
  }
  return {};
}

host::Task<Result<void>> CheckTopic(Recovery& log) {
  const std::optional<TopicId>& wanted = log.options.topic;
  if (!wanted) co_return Result<void>();
  std::optional<TopicId> topic;
  if (log.folder.has_metadata) {
    CO_ASSIGN_OR_RETURN(const Bytes bytes,
                        co_await ReadWholeFile(log.disk, log.folder.Path(kPartitionMetadataName)));
    topic = DecodePartitionMetadata(bytes.view());
  }
  // Otherwise the file is written again.
  log.found.has_topic_id = topic == wanted;
  if (const auto* facts = log.folder.facts(); facts && facts->topic != TopicId()) {
    topic = facts->topic;
  }
  if (!topic || topic == wanted) co_return Result<void>();
  co_return Corrupt(log.folder.path, " holds records of topic ", topic->ToString(), ", not of ",
                    wanted->ToString());
}

host::Task<Result<std::optional<LeaderEpochs>>> ReadEpochFile(Recovery& log) {
  if (!log.folder.has_epochs) co_return std::optional<LeaderEpochs>();
  CO_ASSIGN_OR_RETURN(const Bytes bytes,
                      co_await ReadWholeFile(log.disk, log.folder.Path(kEpochCheckpointName)));
  co_return DecodeEpochCheckpoint(bytes.view());
}

// Returns whether the epochs have to come from the records instead.
host::Task<Result<bool>> LoadEpochs(Recovery& log) {
  Recovered& found = log.found;
  if (const auto* facts = log.folder.facts()) {
    found.epochs = facts->epochs;
    if (log.folder.has_epochs) found.saved_epochs = found.epochs;
    co_return false;
  }
  // Without a recovery point all is scanned anyway.
  if (!log.folder.checkpoint) co_return true;
  CO_ASSIGN_OR_RETURN(const auto saved, co_await ReadEpochFile(log));
  found.saved_epochs = found.epochs = saved.value_or(LeaderEpochs());
  // What it says of later offsets may have been cut.
  found.epochs.TruncateTo(log.recovery_point() + 1);
  if (saved || found.segments.empty()) co_return false;
  LOG(WARNING) << log.folder.Path(kEpochCheckpointName)
               << " is missing or damaged; making it from the records";
  co_return true;
}

// Kafka's file has no checksum, so it only fills the ranges of which nothing else is known. It is
// written before a segment is closed.
host::Task<Result<void>> AddHiddenEpochs(Recovery& log) {
  if (log.unidentified.empty()) co_return Result<void>();
  CO_ASSIGN_OR_RETURN(const auto saved, co_await ReadEpochFile(log));
  if (!saved) co_return Result<void>();
  std::vector<LeaderEpochs::Run> hidden = saved->runs();
  std::erase_if(hidden, [&](const LeaderEpochs::Run& run) {
    const Damage* range = log.unidentified.Find(run.start, run.start + 1);
    return range == nullptr || run.epoch > log.found.epochs.EpochAt(range->to);
  });
  log.found.epochs = WithRuns(log.found.epochs, std::move(hidden));
  co_return Result<void>();
}

host::Task<Result<void>> DropSnapshotsAbove(Recovery& log, Offset end) {
  std::set<Offset>& snapshots = log.folder.snapshots;
  while (!snapshots.empty() && *snapshots.rbegin() > end) {
    const Offset last = *snapshots.rbegin();
    CO_RETURN_IF_ERROR(co_await RemoveSnapshot(&log.disk, log.folder.path, last));
    snapshots.erase(last);
  }
  co_return Result<void>();
}

// Notes what the snapshot at `end` has never seen.
void DoubtSnapshot(Recovery& log, Offset end) {
  Transactions& transactions = log.found.writers.transactions;
  if (transactions.facts().unsure_from >= end) transactions.EndDoubt();
  const std::set<Offset>& bases = log.folder.bases;
  const bool lacks_segments = end < (bases.empty() ? log.recovery_point() : *bases.begin());
  if (end <= log.found.start && (transactions.has_missed() || lacks_segments)) {
    transactions.MissDeleted();
    transactions.EndDoubt();
  }
  // A snapshot without transactions does not say whether it lacks the corrupt batches.
  for (const Damage& damage : log.found.damages.all()) {
    if (!transactions.has_any() && damage.from < end) transactions.Miss(damage.from);
  }
}

// Takes the last snapshot below the recovery point whose transaction indexes are intact, and
// returns its end. Folding the records behind it rebuilds the other indexes.
host::Task<Result<Offset>> LoadProducers(Recovery& log) {
  Offset most = log.recovery_point();
  Offset loaded;
  for (const Offset end : std::views::reverse(log.folder.snapshots)) {
    if (end > most) continue;
    CO_ASSIGN_OR_RETURN(auto snapshot, co_await ReadSnapshot(&log.disk, log.folder.path, end));
    if (!snapshot) continue;
    CO_ASSIGN_OR_RETURN(const auto lost, co_await log.found.transaction_indexes.Load(
                                             log.found.segments, snapshot->indexed_from, end));
    if (!lost) {
      log.found.writers = *std::move(snapshot);
      DoubtSnapshot(log, end);
      loaded = end;
      break;
    }
    LOG(WARNING) << log.folder.Path(TransactionIndexName(*lost))
                 << " is missing or corrupt; rebuilding it from the records";
    most = *lost;
  }
  if (most == log.recovery_point()) co_return loaded;
  // They would vouch for an index that may be rebuilt from corrupt records.
  CO_RETURN_IF_ERROR(co_await DropSnapshotsAbove(log, most));
  CO_RETURN_IF_ERROR(co_await SyncFolderNames(log.disk, log.folder.path));
  co_return loaded;
}

// Reads a segment below the recovery point, and notes its corrupt ranges.
host::Task<Result<void>> Refold(Recovery& log, SegmentPointer segment, Refolds refolds) {
  // The indexes are loaded into a copy, so that the log does not open with them in memory.
  const auto copy = std::make_shared<Segment>(*segment);
  CO_RETURN_IF_ERROR(co_await log.PrepareScan(copy));
  ScanOptions options{.may_have_gaps = log.may_have_gaps(), .indexes = copy->indexes};
  CO_ASSIGN_OR_RETURN(auto scan, co_await OpenScan(&log.disk, log.folder.path, copy, options));
  co_return co_await scan.ForEach([&](const ScannedBatch& batch) {
    if (!batch.is_intact()) log.AddDamage(scan.DamageOf(batch));
    if (refolds.epochs) log.AddEpoch(batch.identifier);
    if (batch.identifier.end <= refolds.producers_from) return true;
    AddToProducers(batch, log.found.start, log.found.writers);
    return true;
  });
}

// What lies between two files may be compacted away, or lost.
Result<void> TakeGap(Recovery& log, Offset base) {
  Recovered& found = log.found;
  const std::string path = log.folder.Path(RecordsName(base));
  // Without a checkpoint, the log starts at its first file, which may have lost all its batches.
  if (found.segments.empty() && found.end <= found.start) {
    found.end = log.folder.checkpoint ? base : found.start;
  }
  if (base < found.end) {
    return Corrupt(path, " begins at offset ", base.value(), ", and the file before it ends at ",
                   found.end.value());
  }
  if (base > found.end && !log.may_have_gaps()) {
    log.AddDamage({path, 0, found.end, base, "the records before it are missing"});
    log.unidentified.Add({.from = found.end, .to = base});
    AddToProducers({.identifier = {found.end, base}, .fault = "lost"}, found.start, found.writers);
  } else {
    found.may_have_gaps |= base > found.end;
  }
  found.end = base;
  return {};
}

host::Task<Result<void>> RemoveLastSegment(Recovery& log) {
  const Offset base = log.found.segments.back()->base();
  log.found.segments.pop_back();
  for (const std::string& name :
       {IdentifiersName(base), RecordsName(base), IndexName(base), TimeIndexName(base)}) {
    CO_RETURN_IF_ERROR(co_await RemovePath(log.disk, log.folder.Path(name)));
  }
  co_return co_await SyncFolderNames(log.disk, log.folder.path);
}

// Takes what a segment has above the recovery point.
host::Task<Result<void>> TakeGrown(Recovery& log, Offset base, Offset next) {
  const bool is_listed = log.folder.Listed(base) != nullptr;
  if (!is_listed) {
    CO_RETURN_IF_ERROR(TakeGap(log, base));
    log.found.segments.push_back(std::make_shared<Segment>(base));
  }
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): it may leave the list.
  const SegmentPointer segment = log.found.segments.back();
  CHECK_EQ(segment->base(), base);
  const uint64_t clean_bytes = segment->bytes();
  CO_ASSIGN_OR_RETURN(const uint64_t file_bytes, co_await RecoverSegment(&log, segment, next));
  if (file_bytes < clean_bytes) {
    // Nothing says how far the last segment of a `cache` log had grown since its checkpoint.
    if (next == Offset::Max() && !log.options.flush) log.found.Doubt(EndDoubt::kMayLack);
    CO_RETURN_IF_ERROR(co_await Refold(log, segment, {.producers_from = Offset::Max()}));
  }
  if (next != Offset::Max() && segment->indexes) {
    segment->file.fold.Finish(*segment->indexes);
    // A log without a checkpoint would otherwise open with the indexes of all its segments.
    CO_RETURN_IF_ERROR(co_await SaveIndexes(
        log.disk, log.folder.path, std::exchange(segment->indexes, nullptr), &segment->file));
  }
  if (!is_listed && segment->bytes() == 0) co_return co_await RemoveLastSegment(log);
  co_return Result<void>();
}

host::Task<Result<void>> TakeSegments(Recovery& log, Refolds refolds) {
  Folder& folder = log.folder;
  Offset last(-1);
  for (const SegmentPointer& segment : log.found.segments) {
    last = segment->base();
    const bool is_lost = folder.bases.insert(last).second || folder.without_records.contains(last);
    if (is_lost || refolds.epochs || segment->end() > refolds.producers_from) {
      CO_RETURN_IF_ERROR(co_await Refold(log, segment, refolds));
    }
  }
  // The last of the listed files may have grown, and others may have come.
  for (const Offset base : folder.bases) {
    const auto after = folder.bases.upper_bound(base);
    const Offset next = after == folder.bases.end() ? Offset::Max() : *after;
    if (base >= last) {
      CO_RETURN_IF_ERROR(co_await TakeGrown(log, base, next));
    } else if (!folder.Listed(base) && !folder.without_records.contains(base)) {
      co_return Corrupt(folder.Path(RecordsName(base)), " is no part of the log, which has other ",
                        "files up to offset ", log.recovery_point().value());
    }
  }
  // No scan comes across records that are missing between two files.
  for (const Damage& damage : log.found.damages.all()) {
    if (damage.from >= refolds.producers_from) log.found.writers.transactions.Miss(damage.from);
  }
  co_return Result<void>();
}

// The log was deleted up to an offset that a crash has left unwritten: it begins there, empty.
host::Task<Result<void>> DropAll(Recovery& log) {
  while (!log.found.segments.empty()) CO_RETURN_IF_ERROR(co_await RemoveLastSegment(log));
  log.found.damages = {};
  log.found.epochs.TruncateTo(log.found.start);
  log.found.end = log.found.start;
  std::optional<Checkpoint>& checkpoint = log.folder.checkpoint;
  if (!checkpoint || checkpoint->files.empty()) co_return Result<void>();
  // Otherwise the next recovery would take the removed files for lost ones. This comes last, since
  // the removal may free the space for it. After a crash in between, the log is dropped again.
  checkpoint->files.clear();
  checkpoint->damages.clear();
  co_return co_await SaveCheckpoint(log.disk, &log.folder);
}

}  // namespace

host::Task<Result<Recovered>> Recover(host::Disk& disk, WallTime now, std::string path,
                                      LogOptions options, JournalCopies journal,
                                      RecoveryTurns* turns, bool has_page_cache) {
  Recovery log{disk, now, options, std::move(journal), turns, has_page_cache};
  Folder& folder = log.folder;
  Recovered& found = log.found;
  found.transaction_indexes = TransactionIndexes(disk, path);
  found.may_have_gaps = options.compacted;
  CO_ASSIGN_OR_RETURN(folder, co_await TidyFolder(disk, path));
  if (!folder.exists) co_return std::move(found);
  if (folder.has_saved_journal && !log.journal.is_saved) {
    co_return Fail(Error::Kind::kInUse, folder.Path(kSavedJournalName) + " is not replayed yet");
  }
  found.may_have_gaps |= folder.facts() ? folder.facts()->may_have_gaps : folder.has_gaps_marker;
  if (found.may_have_gaps) {
    CO_ASSIGN_OR_RETURN(const bool is_outdated, co_await ReconcileSegmentVersions(&disk, &folder));
    if (is_outdated) found.Doubt(EndDoubt::kUnverified);
  }
  CO_RETURN_IF_ERROR(TakeCheckpoint(log));
  CO_RETURN_IF_ERROR(co_await CheckTopic(log));
  Refolds refolds;
  CO_ASSIGN_OR_RETURN(refolds.epochs, co_await LoadEpochs(log));
  CO_ASSIGN_OR_RETURN(refolds.producers_from, co_await LoadProducers(log));
  CO_RETURN_IF_ERROR(co_await TakeSegments(log, refolds));
  CO_RETURN_IF_ERROR(co_await AddHiddenEpochs(log));
  // Offsets may be given that no record has: where a log was cut within a gap.
  if (folder.checkpoint) found.end = std::max(found.end, folder.checkpoint->end);
  // What is cut off at the end, or never was below the recovery point, must not be found again.
  CO_RETURN_IF_ERROR(co_await DropSnapshotsAbove(log, log.recovery_point()));
  if (found.end < found.start) CO_RETURN_IF_ERROR(co_await DropAll(log));
  found.epochs.DropBefore(found.start);
  found.checkpoint = folder.checkpoint;
  found.snapshots = folder.snapshots;
  co_return std::move(found);
}

}  // namespace weir::log
