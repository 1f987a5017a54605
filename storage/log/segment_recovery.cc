// SPDX-License-Identifier: Apache-2.0
#include "storage/log/segment_recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/codec/crc32c.h"
#include "storage/log/files.h"
#include "storage/log/format/names.h"
#include "storage/log/format/recovery_table.h"
#include "storage/log/segment_scan.h"

namespace weir::log {
namespace {

// Copies [from, to) of `source`, or as much as it has, to `position` of `target`.
host::Task<Result<void>> CopyRange(FilePointer source, uint64_t from, uint64_t to,
                                   FilePointer target, uint64_t position) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  while (from < to) {
    CO_ASSIGN_OR_RETURN(const Bytes piece,
                        co_await ReadFile(source, from, std::min(kPieceBytes, to - from)));
    if (piece.empty()) break;
    CO_RETURN_IF_ERROR(co_await WriteFile(target, position, Pieces(1, piece)));
    from += piece.size();
    position += piece.size();
  }
  co_return Result<void>();
}

// A batch's checksum omits its length, so it holds for fewer bytes if only the length is corrupt.
bool BeginsWithWholeBatch(std::string_view bytes) {
  const auto header = records::ParseHeader(bytes);
  uint32_t checksum = 0;
  for (size_t at = records::kChecksumCoversFrom; header && at < bytes.size(); ++at) {
    checksum = codec::Crc32c(bytes.substr(at, 1), checksum);
    if (checksum == header->checksum) return true;
  }
  return false;
}

class TailRecovery {
 public:
  TailRecovery(Recovery& log, SegmentPointer segment, Offset next_base)
      : log_(log), segment_(std::move(segment)), next_base_(next_base) {}

  host::Task<Result<uint64_t>> Run();

 private:
  bool is_last() const { return next_base_ == Offset::Max(); }
  void FindUnconfirmed();
  std::optional<Identifier> IdentifyByJournal(Boundary boundary) const;
  host::Task<bool> SearchJournal();
  host::Task<Result<void>> TakeBatches(SegmentScan* scan);
  void CheckContinuity(ScannedBatch& batch) const;
  // Returns the journal's copy of a batch that is bad, or that the segment does not identify.
  host::Task<Result<Bytes>> CompareWithJournal(ScannedBatch* batch) const;
  BatchEvidence EvidenceOf(const ScannedBatch& batch, const Bytes& copy) const;
  void Infer(ScannedBatch& batch, bool has_copy);
  void Take(const ScannedBatch& batch);
  host::Task<Result<void>> EndLog(BatchEvidence evidence, std::string fault);
  host::Task<Result<void>> MakeDurable(uint64_t first_slot);

  Recovery& log_;
  const SegmentPointer segment_;
  const Offset next_base_;
  Recovered& found_ = log_.found;
  const std::string path_ = log_.folder.Path(RecordsName(segment_->base()));
  const uint64_t clean_bytes_ = segment_->bytes();
  const bool may_have_gaps_ = log_.may_have_gaps();
  // The highest leader epoch so far.
  LeaderEpoch epoch_ = found_.epochs.latest().value_or(kNoLeaderEpoch);
  const JournalCopies* journal_ = &log_.journal;
  std::optional<JournalCopies> searched_;
  FilePointer records_;
  uint64_t file_bytes_ = 0;
  IdentifiedEnd identified_;
  std::shared_ptr<IdentifierWriter> writer_;
};

host::Task<Result<uint64_t>> TailRecovery::Run() {
  const std::string& folder = log_.folder.path;
  CO_ASSIGN_OR_RETURN(records_, co_await OpenFile(log_.disk, path_, host::OpenMode::kCreate));
  CO_ASSIGN_OR_RETURN(file_bytes_, co_await SizeOfFile(records_));
  CO_ASSIGN_OR_RETURN(auto slots, co_await OpenIdentifiers(&log_.disk, folder, segment_->base()));
  SegmentScan scan = ScanOf(folder, *segment_, records_, slots,
                            {.identify = [this](Boundary at) { return IdentifyByJournal(at); },
                             .may_have_gaps = may_have_gaps_});
  CO_ASSIGN_OR_RETURN(identified_, co_await scan.identifiers().FindEnd(clean_bytes_));
  if (!log_.is_foreign()) FindUnconfirmed();
  const uint64_t end = std::min<uint64_t>(std::max(file_bytes_, identified_.position), INT32_MAX);
  // A clean stop leaves nothing to scan.
  if (end <= clean_bytes_) co_return file_bytes_;
  CO_ASSIGN_OR_RETURN(const Damages damages, co_await log_.PrepareScan(segment_));
  for (const Damage& damage : damages.all()) log_.AddDamage(damage);

  const Boundary clean{.position = clean_bytes_, .offset = found_.end};
  CO_RETURN_IF_ERROR(co_await scan.identifiers().Seek(found_.end, segment_->base(), found_.end));
  while (!scan.identifiers().AdvanceTo(clean)) CO_RETURN_IF_ERROR(co_await scan.Read());
  const uint64_t first_slot = scan.identifiers().passed_slots();
  scan.MoveTo(clean, first_slot);
  scan.SetEnd({.position = end, .offset = next_base_});
  writer_ = NewIdentifierWriter(log_.disk, folder, segment_->base(), first_slot);
  CO_RETURN_IF_ERROR(co_await TakeBatches(&scan));
  const auto synced = co_await MakeDurable(first_slot);
  if (!synced) co_return std::unexpected(synced.error().While("recovering " + path_));
  if (is_last()) segment_->identifiers = writer_;
  found_.scanned_bytes += end - clean_bytes_;
  if (log_.turns != nullptr) log_.turns->CountScanned(end - clean_bytes_);
  co_return file_bytes_;
}

// The checkpoint has no checksums of batches. So whatever follows the log's last confirmed
// identifier is unconfirmed, also below the recovery point.
void TailRecovery::FindUnconfirmed() {
  Offset& from = found_.unconfirmed_from;
  if (identified_.confirmed) from = Offset::Max();
  const Boundary confirmed = identified_.confirmed.value_or(Boundary{.offset = segment_->base()});
  const uint64_t clean = PLANTED_BUG("tails: a checkpoint confirms batches") ? 0 : clean_bytes_;
  if (confirmed.position < std::max(clean, identified_.position)) {
    from = std::min(from, confirmed.offset);
  }
}

std::optional<Identifier> TailRecovery::IdentifyByJournal(Boundary boundary) const {
  const journal::Extent* extent = journal_->At(boundary.offset);
  if (extent == nullptr || extent->end > next_base_ ||
      extent->end - segment_->base() > int64_t{INT32_MAX} ||
      boundary.position + extent->length > INT32_MAX) {
    return std::nullopt;
  }
  return Identifier{.base = boundary.offset,
                    .end = extent->end,
                    .position = boundary.position,
                    .size = extent->length,
                    .epoch = extent->epoch,
                    .checksum = extent->checksum};
}

// A log that is reopened in a running process has no tail, so the journal is searched before
// anything is cut. What the file has no room for was never written, as on a full disk.
host::Task<bool> TailRecovery::SearchJournal() {
  if (searched_ || !journal_->journal || !log_.options.flush || !log_.has_page_cache) {
    co_return false;
  }
  journal::Tail& tail = searched_.emplace(journal_->journal, journal_->partition).tail;
  co_await searched_->Search(found_.end);
  uint64_t position = segment_->bytes();
  auto extent = tail.begin();
  for (; extent != tail.end() && position + extent->length <= file_bytes_; ++extent) {
    position += extent->length;
  }
  tail.erase(extent, tail.end());
  if (!tail.empty()) journal_ = &*searched_;
  co_return !tail.empty();
}

host::Task<Result<void>> TailRecovery::TakeBatches(SegmentScan* scan) {
  while (!scan->is_done()) {
    std::optional<ScannedBatch> batch = scan->Next();
    if (!batch) {
      // Slots are overwritten only once none of them is needed any more.
      if (writer_->is_full() && segment_->bytes() >= identified_.position) {
        const auto wrote = co_await writer_->Write();
        if (!wrote && wrote.error().kind != Error::Kind::kFull) co_return wrote;
      }
      CO_RETURN_IF_ERROR(co_await scan->Read());
      continue;
    }
    CheckContinuity(*batch);
    const uint64_t position = batch->identifier.position;
    if (!log_.options.flush && batch->is_cut_short()) {
      CO_ASSIGN_OR_RETURN(const Bytes rest,
                          co_await scan->records().Read(position, log_.options.max_batch_bytes));
      if (BeginsWithWholeBatch(rest.view())) batch->fault = "the batch's length is corrupt";
    }
    Bytes copy;
    if (batch->is_identified && !(batch->is_intact() && batch->slot)) {
      CO_ASSIGN_OR_RETURN(copy, co_await CompareWithJournal(&*batch));
    }
    const BatchEvidence evidence = EvidenceOf(*batch, copy);
    const RecoveryDecision decision = Decide(evidence);
    if (decision == RecoveryDecision::kEndLog || decision == RecoveryDecision::kRestore) {
      // A bad sector may hold acknowledged records, and a write to part of it fails the directory.
      CO_RETURN_IF_ERROR(scan->records().status());
      CO_RETURN_IF_ERROR(scan->identifiers().file().status());
    }
    if (decision == RecoveryDecision::kEndLog) {
      if (!co_await SearchJournal()) co_return co_await EndLog(evidence, batch->fault);
      scan->MoveTo({segment_->bytes(), found_.end}, scan->identifiers().passed_slots());
      continue;
    }
    if (decision == RecoveryDecision::kRestore) {
      CO_RETURN_IF_ERROR(co_await WriteFile(records_, position, Pieces(1, copy)));
      batch->header = *records::ParseHeader(copy.view());
      batch->identifier = Identifier::Of(batch->header, position, copy.view());
      batch->bytes = copy.view();
      batch->fault.clear();
    }
    if (batch->is_intact() && !batch->slot) Infer(*batch, /*has_copy=*/!copy.empty());
    Take(*batch);
  }
  co_return Result<void>();
}

// A batch that begins a leader epoch or follows a gap gets its identifier first. If that is lost,
// only the next batch bounds its offset and epoch, which its checksum does not cover.
void TailRecovery::CheckContinuity(ScannedBatch& batch) const {
  if (!batch.is_intact() || batch.is_identified) return;
  if (PLANTED_BUG("log: offset and epoch are believed")) return;
  Identifier& own = batch.identifier;
  const bool adjoins = own.base == found_.end && (may_have_gaps_ || !IsCompacted(batch.header));
  if (adjoins && own.epoch == epoch_) return;
  const bool is_possible = (adjoins || may_have_gaps_) && own.epoch >= epoch_;
  const bool is_followed = !is_last() || own.position < identified_.position;
  const bool was_never_synced = !is_followed && identified_.looks_complete;
  const bool is_best_copy = log_.is_foreign() || !log_.options.has_other_replicas ||
                            PLANTED_BUG("recovery: an unbounded jump is believed");
  if (is_possible && !was_never_synced && (batch.is_bounded || is_best_copy)) return;
  batch.fault = "it does not continue the batch before it";
  own = {.base = found_.end,
         .end = is_followed ? own.end : Offset::Max(),
         .position = own.position,
         .size = own.size};
}

host::Task<Result<Bytes>> TailRecovery::CompareWithJournal(ScannedBatch* batch) const {
  Identifier wanted = batch->identifier;
  // A record with a copy lacks the batch's checksum, so only that copy tells it from another batch
  // with the same offsets and size.
  if (!batch->slot) wanted.checksum = 0;
  CO_ASSIGN_OR_RETURN(Bytes copy, co_await journal_->IntactCopyOf(wanted));
  if (batch->is_intact() && !copy.empty() && copy.view() != batch->bytes) {
    batch->fault = "it is not the batch that the journal has";
  }
  co_return copy;
}

BatchEvidence TailRecovery::EvidenceOf(const ScannedBatch& batch, const Bytes& copy) const {
  const Boundary back = batch.identifier.back();
  const bool is_journaled = !journal_->tail.empty() && journal_->tail.back().end >= back.offset;
  // A segment is synced before its successor is created. A `cache` log acknowledges a batch once
  // the file has all of it, and records nothing. After a power failure it promises nothing either.
  return {.is_intact = batch.is_intact(),
          .has_intact_copy = !copy.empty(),
          .was_durable = !is_last() || is_journaled || back.position <= identified_.synced_position,
          .lacks_evidence = log_.options.flush ? log_.journal.is_incomplete || log_.is_foreign()
                                               : log_.has_page_cache && !batch.is_cut_short(),
          .has_known_end = back.offset != Offset::Max(),
          .hides_epochs =
              is_last() && HidesEpochs(log_.options.has_other_replicas, epoch_, batch.next_epoch)};
}

// The batch has no identifier. If the journal cannot confirm it either, it may have been
// acknowledged, or be another partition's. It stays until another replica can tell.
void TailRecovery::Infer(ScannedBatch& batch, bool has_copy) {
  const journal::Extent* extent = journal_->At(batch.identifier.base);
  const bool is_confirmed = has_copy || (batch.is_identified && extent && extent->checksum != 0);
  if (!is_confirmed && is_last() && !log_.is_foreign()) {
    found_.unconfirmed_from = std::min(found_.unconfirmed_from, batch.identifier.base);
    found_.Doubt(EndDoubt::kUnverified);
  }
  batch.identifier.is_inferred = batch.identifier.base >= found_.unconfirmed_from &&
                                 !PLANTED_BUG("tails: a recovery confirms what it finds");
}

void TailRecovery::Take(const ScannedBatch& batch) {
  const Identifier& own = batch.identifier;
  Follow(batch, *writer_, /*is_essential=*/own.base != found_.end || own.epoch != epoch_);
  epoch_ = std::max(epoch_, own.epoch);
  AddToFold(batch, log_.options.index_interval_bytes, log_.now, segment_->file.fold,
            *segment_->indexes);
  log_.AddEpoch(own);
  if (batch.is_intact()) {
    found_.may_have_gaps |= own.base > found_.end || batch.header.count != own.end - own.base;
  } else {
    log_.AddDamage({path_, own.position, own.base, own.end, batch.fault});
  }
  found_.end = own.end;
  if (PLANTED_BUG("log: recovery forgets producers")) return;
  AddToProducers(batch, found_.start, found_.writers);
}

host::Task<Result<void>> TailRecovery::EndLog(BatchEvidence evidence, std::string fault) {
  LOG(WARNING) << path_ << " is cut at position " << segment_->bytes() << " of " << file_bytes_
               << ": " << fault;
  const bool may_lack = evidence.lacks_evidence || (evidence.was_durable && evidence.hides_epochs);
  found_.Doubt(may_lack ? EndDoubt::kMayLack : EndDoubt::kUnverified);
  if (!may_lack && (!log_.options.flush || identified_.looks_complete)) co_return Result<void>();
  // Nothing tells the rest from a torn write, but an operator may find acknowledged records in it.
  const std::string path = log_.folder.Path(SetAsideName(found_.end));
  LOG(WARNING) << "the rest of " << path_ << " is set aside in " << path;
  CO_ASSIGN_OR_RETURN(auto file, co_await OpenFile(log_.disk, path, host::OpenMode::kCreate));
  CO_RETURN_IF_ERROR(co_await CopyRange(records_, segment_->bytes(), file_bytes_, file, 0));
  CO_RETURN_IF_ERROR(co_await SyncFile(file));
  co_return co_await SyncFolderNames(log_.disk, log_.folder.path);
}

// After a failed sync, the page cache still shows what the disk lacks, and no later sync would
// store it. So all that may be unsynced is written again.
host::Task<Result<void>> TailRecovery::MakeDurable(uint64_t first_slot) {
  const uint64_t bytes = segment_->bytes();
  CO_RETURN_IF_ERROR(co_await TruncateFile(records_, bytes));
  if (!PLANTED_BUG("log: what is found counts as synced")) {
    const uint64_t synced = is_last() ? std::max(clean_bytes_, identified_.synced_position) : bytes;
    CO_RETURN_IF_ERROR(co_await CopyRange(records_, synced, bytes, records_, synced));
    CO_RETURN_IF_ERROR(co_await SyncFile(records_));
  }
  const auto slots = co_await OpenFile(
      log_.disk, log_.folder.Path(IdentifiersName(segment_->base())), host::OpenMode::kWrite);
  if (!slots && slots.error().kind != Error::Kind::kNotFound) CO_RETURN_IF_ERROR(slots);
  if (slots && is_last()) {
    const uint64_t from = first_slot * IdentifierCodec::kSlotBytes;
    const uint64_t to = writer_->buffer_slot() * IdentifierCodec::kSlotBytes;
    CO_RETURN_IF_ERROR(co_await CopyRange(*slots, from, to, *slots, from));
  }
  co_return co_await writer_->SyncAndTrim();
}

}  // namespace

void Recovery::AddDamage(Damage damage) {
  damage.from = std::max(damage.from, found.start);
  const auto& known = found.damages.all();
  const bool continues = !known.empty() && known.back().to == damage.from;
  if (found.damages.Add(damage) && !continues) LOG(ERROR) << ErrorOf(damage).message;
}

void Recovery::AddEpoch(const Identifier& batch) {
  if (batch.epoch == kNoLeaderEpoch) unidentified.Add({.from = batch.base, .to = batch.end});
  // An epoch that begins here was of a log that is empty, or that was cut.
  found.epochs.TruncateTo(batch.base);
  if (batch.epoch >= found.epochs.latest().value_or(LeaderEpoch(0))) {
    found.epochs.Assign(batch.epoch, batch.base);
  }
}

host::Task<Result<Damages>> Recovery::PrepareScan(SegmentPointer segment) {
  if (turns != nullptr && !turn) turn = co_await turns->Take();
  co_return co_await LoadIndexes(disk, folder.path, segment, options.index_interval_bytes);
}

host::Task<Result<uint64_t>> RecoverSegment(Recovery* log, SegmentPointer segment,
                                            Offset next_base) {
  TailRecovery tail(*log, std::move(segment), next_base);
  co_return co_await tail.Run();
}

}  // namespace weir::log
