// SPDX-License-Identifier: Apache-2.0
#include "storage/log/segment_recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/codec/crc32c.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/journal/tail.h"
#include "storage/log/end_doubt.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/format/recovery_table.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/identifier_writer.h"
#include "storage/log/journal_copies.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"

namespace weir::log {
namespace {

// Copies [from, to) of `source`, or as much as it has, to `position` of `target`.
host::Task<Result<void>> CopyRange(FilePointer source, uint64_t from, uint64_t to,
                                   FilePointer target, uint64_t position) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  while (from < to) {
    CO_ASSIGN_OR_RETURN(Bytes piece,
                        co_await ReadFile(source, from, std::min(kPieceBytes, to - from)));
    const uint64_t size = piece.size();
    if (size == 0) break;
    CO_RETURN_IF_ERROR(co_await WriteFile(target, position, Pieces(1, std::move(piece))));
    from += size;
    position += size;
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
  TailRecovery(host::Disk* disk, const JournalCopies* journal, SegmentRecovery recovery)
      : disk_(disk),
        journal_(journal),
        recovery_(std::move(recovery)),
        segment_(recovery_.segment),
        path_(recovery_.folder + "/" + RecordsName(segment_->base())),
        clean_bytes_(segment_->bytes()) {}

  host::Task<Result<RecoveredSegment>> Run();

 private:
  bool is_last() const { return recovery_.next_base == Offset::Max(); }
  bool LacksEvidence(const ScannedBatch& batch) const;
  std::optional<Identifier> IdentifyByJournal(Boundary boundary) const;
  host::Task<bool> SearchJournal();
  host::Task<Result<void>> TakeBatches(SegmentScan* scan);
  void CheckContinuity(ScannedBatch& batch) const;
  BatchEvidence EvidenceOf(const ScannedBatch& batch, const Bytes& copy) const;
  void Infer(ScannedBatch& batch, bool has_copy);
  void Take(const ScannedBatch& batch);
  host::Task<Result<void>> SetAside();
  host::Task<Result<void>> MakeDurable(uint64_t first_slot);

  host::Disk* disk_;
  const JournalCopies* journal_;
  std::optional<JournalCopies> searched_;
  SegmentRecovery recovery_;
  SegmentPointer segment_;
  std::string path_;
  uint64_t clean_bytes_;
  FilePointer records_;
  uint64_t file_bytes_ = 0;
  IdentifiedEnd identified_;
  std::shared_ptr<IdentifierWriter> writer_;
  RecoveredSegment recovered_;
};

host::Task<Result<RecoveredSegment>> TailRecovery::Run() {
  CO_ASSIGN_OR_RETURN(records_, co_await OpenFile(*disk_, path_, host::OpenMode::kCreate));
  CO_ASSIGN_OR_RETURN(file_bytes_, co_await SizeOfFile(records_));
  recovered_.is_short = file_bytes_ < clean_bytes_;
  CO_ASSIGN_OR_RETURN(FilePointer slots,
                      co_await OpenIdentifiers(disk_, recovery_.folder, segment_->base()));
  ScanOptions options{.identify = [this](Boundary at) { return IdentifyByJournal(at); },
                      .may_have_gaps = recovery_.may_have_gaps};
  SegmentScan scan = ScanOf(recovery_.folder, *segment_, records_, slots, std::move(options));
  CO_ASSIGN_OR_RETURN(identified_, co_await scan.identifiers().FindEnd(clean_bytes_));
  recovered_.unconfirmed_from = identified_.inferred_from;
  const uint64_t end = std::min<uint64_t>(std::max(file_bytes_, identified_.position), INT32_MAX);
  // A clean stop leaves nothing to scan.
  if (end <= clean_bytes_) co_return recovered_;
  CO_RETURN_IF_ERROR(co_await recovery_.prepare());
  recovered_.scanned_bytes = end - clean_bytes_;

  const Boundary clean{.position = clean_bytes_, .offset = recovery_.log_end};
  CO_RETURN_IF_ERROR(
      co_await scan.identifiers().Seek(clean.offset, segment_->base(), clean.offset));
  while (!scan.identifiers().AdvanceTo(clean)) CO_RETURN_IF_ERROR(co_await scan.Read());
  const uint64_t first_slot = scan.identifiers().passed_slots();
  scan.MoveTo(clean, first_slot);
  scan.SetEnd({.position = end, .offset = recovery_.next_base});
  writer_ = NewIdentifierWriter(*disk_, recovery_.folder, segment_->base(), first_slot);
  CO_RETURN_IF_ERROR(co_await TakeBatches(&scan));
  const auto synced = co_await MakeDurable(first_slot);
  if (!synced) co_return std::unexpected(synced.error().While("recovering " + path_));
  if (is_last()) segment_->identifiers = writer_;
  co_return recovered_;
}

std::optional<Identifier> TailRecovery::IdentifyByJournal(Boundary boundary) const {
  const journal::Extent* extent = journal_->At(boundary.offset);
  if (extent == nullptr || extent->end > recovery_.next_base ||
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
  if (searched_ || journal_->journal == nullptr || !recovery_.options->flush ||
      !recovery_.has_page_cache) {
    co_return false;
  }
  searched_ = {.journal = journal_->journal,
               .partition = journal_->partition,
               .is_incomplete = journal_->is_incomplete};
  const auto found = co_await host::Await<Result<journal::Tail>>(
      [&](auto done) { journal_->journal->Search(journal_->partition, std::move(done)); });
  uint64_t position = segment_->bytes();
  for (const journal::Extent& extent : found.value_or(journal::Tail())) {
    if (extent.end <= recovery_.log_end) continue;
    position += extent.length;
    if (position > file_bytes_) break;
    searched_->tail.push_back(extent);
  }
  if (searched_->tail.empty()) co_return false;
  journal_ = &*searched_;
  co_return true;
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
    if (!recovery_.options->flush && batch->is_cut_short()) {
      CO_ASSIGN_OR_RETURN(const Bytes rest,
                          co_await scan->records().Read(batch->identifier.position,
                                                        recovery_.options->max_batch_bytes));
      if (BeginsWithWholeBatch(rest.view())) batch->fault = "the batch's length is corrupt";
    }
    Bytes copy;
    if (batch->is_identified && !(batch->is_intact() && batch->slot)) {
      Identifier wanted = batch->identifier;
      // A record with a copy lacks the batch's checksum, so only that copy tells it from another
      // batch with the same offsets and size.
      if (!batch->slot) wanted.checksum = 0;
      CO_ASSIGN_OR_RETURN(copy, co_await journal_->IntactCopyOf(wanted));
      if (batch->is_intact() && !copy.empty() && copy.view() != batch->bytes) {
        batch->fault = "it is not the batch that the journal has";
      }
    }
    const BatchEvidence evidence = EvidenceOf(*batch, copy);
    const RecoveryDecision decision = Decide(evidence);
    if (decision == RecoveryDecision::kEndLog || decision == RecoveryDecision::kRestore) {
      // A bad sector may hold acknowledged records, and a write to part of it fails the directory.
      CO_RETURN_IF_ERROR(scan->records().status());
      CO_RETURN_IF_ERROR(scan->identifiers().file().status());
    }
    if (decision == RecoveryDecision::kEndLog && co_await SearchJournal()) {
      scan->MoveTo({segment_->bytes(), recovery_.log_end}, scan->identifiers().passed_slots());
      continue;
    }
    if (decision == RecoveryDecision::kEndLog) {
      LOG(WARNING) << path_ << " is cut at position " << segment_->bytes() << " of " << file_bytes_
                   << ": " << batch->fault;
      const bool lacks_evidence =
          evidence.lacks_evidence || (evidence.was_durable && evidence.hides_epochs);
      recovered_.end_doubt = lacks_evidence ? EndDoubt::kMayLack : EndDoubt::kUnverified;
      const bool lacks_identifiers = recovery_.options->flush && !identified_.looks_complete;
      if (lacks_evidence || lacks_identifiers) CO_RETURN_IF_ERROR(co_await SetAside());
      break;
    }
    if (decision == RecoveryDecision::kRestore) {
      const uint64_t position = batch->identifier.position;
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
  Identifier& found = batch.identifier;
  const bool adjoins =
      found.base == recovery_.log_end && (recovery_.may_have_gaps || !IsCompacted(batch.header));
  if (adjoins && found.epoch == recovery_.epoch) return;
  const bool is_possible = (adjoins || recovery_.may_have_gaps) && found.epoch >= recovery_.epoch;
  const bool was_never_synced =
      is_last() && identified_.looks_complete && found.position >= identified_.position;
  const bool is_best_copy = recovery_.is_foreign || !recovery_.options->has_other_replicas ||
                            PLANTED_BUG("recovery: an unbounded jump is believed");
  if (is_possible && !was_never_synced && (batch.is_bounded || is_best_copy)) return;
  batch.fault = "it does not continue the batch before it";
  const bool is_followed = !is_last() || found.position < identified_.position;
  found = {.base = recovery_.log_end,
           .end = is_followed ? found.end : Offset::Max(),
           .position = found.position,
           .size = found.size};
}

// Whether nothing can say if the batch was acknowledged, so that it may have been.
bool TailRecovery::LacksEvidence(const ScannedBatch& batch) const {
  if (recovery_.options->flush) return journal_->is_incomplete || recovery_.is_foreign;
  // A `cache` log acknowledges a batch once the file has all of it, and records nothing. After a
  // power failure it promises nothing either.
  return recovery_.has_page_cache && !batch.is_cut_short();
}

BatchEvidence TailRecovery::EvidenceOf(const ScannedBatch& batch, const Bytes& copy) const {
  const Boundary back = batch.identifier.back();
  const bool is_journaled = !journal_->tail.empty() && journal_->tail.back().end >= back.offset;
  // A segment is synced before its successor is created.
  return {.is_intact = batch.is_intact(),
          .has_intact_copy = !copy.empty(),
          .was_durable = !is_last() || is_journaled || back.position <= identified_.synced_position,
          .lacks_evidence = LacksEvidence(batch),
          .has_known_end = back.offset != Offset::Max(),
          .hides_epochs = is_last() && HidesEpochs(recovery_.options->has_other_replicas,
                                                   recovery_.epoch, batch.next_epoch)};
}

// The batch has no identifier. If the journal cannot confirm it either, it may have been
// acknowledged, or be another partition's. It stays until another replica can tell.
void TailRecovery::Infer(ScannedBatch& batch, bool has_copy) {
  const journal::Extent* extent = journal_->At(batch.identifier.base);
  const bool is_confirmed = has_copy || (batch.is_identified && extent && extent->checksum != 0);
  Offset& from = recovered_.unconfirmed_from;
  if (!is_confirmed && is_last() && !recovery_.is_foreign) {
    from = std::min(from, batch.identifier.base);
    recovered_.end_doubt = EndDoubt::kUnverified;
  }
  batch.identifier.is_inferred =
      batch.identifier.base >= from && !PLANTED_BUG("tails: a recovery confirms what it finds");
}

void TailRecovery::Take(const ScannedBatch& batch) {
  const Identifier& identifier = batch.identifier;
  const bool jumps = identifier.base != recovery_.log_end || identifier.epoch != recovery_.epoch;
  Follow(batch, *writer_, jumps);
  recovery_.log_end = identifier.end;
  recovery_.epoch = std::max(recovery_.epoch, identifier.epoch);
  recovery_.take(batch);
}

// Nothing tells this from a torn write, but an operator may find acknowledged records in it.
host::Task<Result<void>> TailRecovery::SetAside() {
  const std::string path = recovery_.folder + "/" + SetAsideName(recovery_.log_end);
  LOG(WARNING) << "the rest of " << path_ << " is set aside in " << path;
  CO_ASSIGN_OR_RETURN(FilePointer file, co_await OpenFile(*disk_, path, host::OpenMode::kCreate));
  CO_RETURN_IF_ERROR(co_await CopyRange(records_, segment_->bytes(), file_bytes_, file, 0));
  CO_RETURN_IF_ERROR(co_await SyncFile(file));
  co_return co_await SyncFolderNames(*disk_, recovery_.folder);
}

// After a failed sync, the page cache still shows what the disk lacks, and no later sync would
// store it. So all that may be unsynced is written again.
host::Task<Result<void>> TailRecovery::MakeDurable(uint64_t first_slot) {
  const uint64_t bytes = segment_->bytes();
  CO_RETURN_IF_ERROR(co_await TruncateFile(records_, bytes));
  if (!PLANTED_BUG("log: what is found counts as synced")) {
    const uint64_t synced = std::max(clean_bytes_, identified_.synced_position);
    if (is_last())
      CO_RETURN_IF_ERROR(co_await CopyRange(records_, synced, bytes, records_, synced));
    CO_RETURN_IF_ERROR(co_await SyncFile(records_));
  }
  auto slots = co_await OpenFile(*disk_, recovery_.folder + "/" + IdentifiersName(segment_->base()),
                                 host::OpenMode::kWrite);
  if (!slots && slots.error().kind != Error::Kind::kNotFound) {
    co_return std::unexpected(slots.error());
  }
  if (slots && is_last()) {
    constexpr uint64_t kSlotBytes = IdentifierCodec::kSlotBytes;
    const uint64_t from = first_slot * kSlotBytes;
    CO_RETURN_IF_ERROR(
        co_await CopyRange(*slots, from, writer_->buffer_slot() * kSlotBytes, *slots, from));
  }
  co_return co_await writer_->SyncAndTrim();
}

}  // namespace

host::Task<Result<RecoveredSegment>> RecoverSegment(host::Disk* disk, const JournalCopies* journal,
                                                    SegmentRecovery recovery) {
  TailRecovery tail(disk, journal, std::move(recovery));
  co_return co_await tail.Run();
}

}  // namespace weir::log
