// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/mender.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"

namespace weir::log {
namespace {

using records::BatchRun;

std::unexpected<Error> NotIt(const std::string& why) {
  return Fail(Error::Kind::kInvalid, "not what was damaged: " + why);
}

std::unexpected<Error> StillWriting() {
  return Fail(Error::Kind::kUnavailable, "an earlier attempt at the repair is still running");
}

// Of batches that were checked.
bool HasEveryOffset(const Bytes& batches, Offset next) {
  BatchRun run(batches, BatchRun::Check::kHeaders);
  while (auto batch = *run.Next()) {
    const records::BatchHeader& header = batch->header;
    if (header.base_offset != next || header.count != header.end_offset() - next) return false;
    next = header.end_offset();
  }
  return true;
}

// If the file has this header where the batches would end, its own had their size.
bool IsContinuedBy(const Bytes& batches, std::string_view next) {
  const auto header = records::ParseHeader(next);
  BatchRun run(batches, BatchRun::Check::kHeaders);
  std::optional<Offset> end;
  while (auto batch = run.Next().value_or(std::nullopt)) end = batch->header.end_offset();
  return header && header->base_offset == end;
}

bool HasTransactionalRecords(const Bytes& batches) {
  BatchRun run(batches, BatchRun::Check::kHeaders);
  while (auto batch = *run.Next()) {
    const records::BatchHeader& header = batch->header;
    if (header.is_transactional() && !header.is_control() && header.count > 0) return true;
  }
  return false;
}

// Recovery cannot know the timestamps of corrupt batches, and may have assumed earlier ones.
bool CoversTimestamps(const Segment& segment, const Bytes& batches) {
  const TimeIndex& times = segment.indexes->times;
  BatchRun run(batches, BatchRun::Check::kHeaders);
  while (auto batch = run.Next().value_or(std::nullopt)) {
    const records::BatchHeader& header = batch->header;
    if (header.max_timestamp > segment.file.fold.largest ||
        times.LastBefore(header.max_timestamp) > header.last_offset())
      return false;
  }
  return true;
}

// Adds the first offset of each leader epoch.
void AddEpochs(const Bytes& batches, std::vector<LeaderEpochs::Run>& epochs) {
  BatchRun run(batches, BatchRun::Check::kHeaders);
  while (auto batch = run.Next().value_or(std::nullopt)) {
    const records::BatchHeader& header = batch->header;
    if (!epochs.empty() && epochs.back().epoch == header.leader_epoch) continue;
    epochs.push_back({header.leader_epoch, header.base_offset});
  }
}

// Copies [from, to) of one file to `position` of another.
host::Task<Result<void>> CopyTo(FilePointer target, uint64_t position, FilePointer source,
                                uint64_t from, uint64_t to) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  while (from < to) {
    const uint64_t length = std::min(kPieceBytes, to - from);
    auto piece = co_await ReadFile(source, from, length);
    if (!piece) co_return std::unexpected(piece.error());
    // The lost end of a file is a damaged range of its own. Zeros keep its place until its repair.
    if (piece->empty()) *piece = Bytes::FromString(std::string(length, '\0'));
    const uint64_t size = piece->size();
    auto wrote = co_await WriteFile(target, position, Pieces(1, std::move(*piece)),
                                    host::WriteHint::kBackground);
    if (!wrote) co_return wrote;
    from += size;
    position += size;
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<std::optional<Damage>>> Mender::Diagnose() {
  auto found = co_await search_.Diagnose();
  if (!found && found.error().kind == Error::Kind::kNotFound) {
    if (auto made = co_await RecreateFile(); !made) co_return std::unexpected(made.error());
    found = co_await search_.Diagnose();
  }
  co_await SaveDamages();
  // The log may have changed meanwhile. If it has not, this reads nothing.
  if (found) found = co_await search_.Diagnose();
  if (!found) co_return found;
  if (is_writing_) co_return StillWriting();
  const bool goes_on =
      gathered_ && *found == gathered_->damage && FrontOf(**found) == gathered_->front;
  if (!goes_on) co_await DropGathered();
  if (*found) **found = Lacking(**found);
  co_return found;
}

// Once it exists again, a lost file is repaired like one that was cut short.
host::Task<Result<void>> Mender::RecreateFile() {
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver()) co_return log_.Over();
  if (log_.damages.empty() || log_.segments.empty()) co_return Result<void>();
  const SegmentPointer segment = log_.segments.Of(log_.damages.first().from);
  Turns::Busy busy(log_.turns, Work::kArrange);
  auto made =
      co_await OpenFile(log_.host.disk, log_.RecordsPath(segment->base()), host::OpenMode::kCreate);
  Result<void> done;
  if (!made) done = std::unexpected(made.error());
  if (done) done = co_await SyncFolderNames(log_.host.disk, log_.folder);
  files_.Forget(segment);
  busy.End();
  recovery_point_.Start();
  co_return done;
}

// Recovery does not look below the recovery point, so a crash would hide the damage there again.
host::Task<void> Mender::SaveDamages() {
  co_await log_.turns.BeforeArranging();
  const std::optional<Checkpoint>& saved = recovery_point_.checkpoint();
  if (log_.turns.IsOver() || !saved || saved->damages == log_.damages.all()) co_return;
  const auto is_below = [&](const Damage& damage) { return damage.from < saved->end; };
  if (std::ranges::none_of(log_.damages.all(), is_below)) co_return;
  Turns::Busy busy(log_.turns, Work::kArrange);
  // A full disk must not prevent a repair in place. The next diagnosis tries again.
  std::ignore = co_await recovery_point_.Write(*saved, RecoveryPoint::Names::kSynced);
  busy.End();
  recovery_point_.Start();
}

host::Task<Result<void>> Mender::Mend(Bytes batches) {
  co_await host::Yield(log_.host.strand);
  bool needs_new_indexes = false;
  std::optional<Damage> uncompacted;
  const SegmentPointer closed = log_.damages.empty() ? nullptr : ClosedWith(log_.damages.first());
  if (closed && !log_.turns.IsOver()) {
    const Damage damage = log_.damages.first();
    // A file that has vanished since its diagnosis is created again by the write.
    auto loaded = co_await files_.Load(closed);
    needs_new_indexes = loaded && !CoversTimestamps(*closed, batches);
    // Batches of the range's own size are the ones that were there.
    if (loaded && damage.bytes > 0 && batches.size() != damage.bytes) {
      loaded = co_await VerifyEnd(closed, damage, batches);
    }
    if (loaded && log_.options.compacted && batches.size() < damage.bytes) {
      const auto next = co_await HeaderAt(closed, damage.position + batches.size());
      if (!next) co_return std::unexpected(next.error());
      if (IsContinuedBy(batches, next->view())) uncompacted = damage;
    }
    if (!loaded && loaded.error().kind != Error::Kind::kNotFound) co_return loaded;
  }
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver()) co_return log_.Over();
  if (is_writing_) co_return StillWriting();
  auto end = EndOfMending(batches);
  if (!end) co_return std::unexpected(end.error());
  const Damage& damage = log_.damages.first();
  const bool may_be_compacted = log_.options.compacted && uncompacted != damage;
  const bool fits = FitsInPlace(batches, *end, may_be_compacted);
  // Whatever the policy is now, either replica may have been compacted. An empty response is no
  // evidence of that by itself.
  const bool differs = !fits && (!batches.empty() || recovery_point_.has_gaps_marker());
  const bool is_gathering = gathered_ && gathered_->damage == damage;
  if ((may_be_compacted || differs || is_gathering || needs_new_indexes) && ClosedWith(damage)) {
    is_writing_ = true;
    auto gathered = co_await Gather(std::move(batches), *end);
    // There may be no room for it.
    if (!gathered) co_await DropGathered();
    is_writing_ = false;
    co_return gathered;
  }
  if (!fits) {
    co_return NotIt(std::to_string(batches.size()) + " bytes up to offset " +
                    std::to_string(end->value()) + " do not fit into " +
                    std::to_string(damage.bytes) + " up to " + std::to_string(damage.to.value()));
  }
  Turns::Busy busy(log_.turns, Work::kArrange);
  auto mended = co_await WriteMended(std::move(batches), *end);
  if (!mended) log_.Fail(mended.error());
  busy.End();
  recovery_point_.Start();
  co_return mended;
}

host::Task<Result<Bytes>> Mender::HeaderAt(SegmentPointer segment, uint64_t position) {
  auto file = co_await files_.Reader(std::move(segment));
  if (!file) co_return std::unexpected(file.error());
  co_return co_await ReadFile(*file, position, records::kHeaderBytes);
}

// If the batches contain the one that follows the range, that one is a part of a record.
host::Task<Result<void>> Mender::VerifyEnd(SegmentPointer segment, Damage damage, Bytes batches) {
  const auto next = co_await HeaderAt(std::move(segment), damage.position + damage.bytes);
  if (!next) co_return std::unexpected(next.error());
  const auto header = records::ParseHeader(next->view());
  if (!header || !batches.view().contains(next->view())) co_return Result<void>();
  co_return NotIt("a record contains the batch that follows the corrupt range, at offset " +
                  std::to_string(header->base_offset.value()) + "; reassign this replica");
}

bool Mender::FitsInPlace(const Bytes& batches, Offset end, bool may_be_compacted) const {
  const Damage& damage = log_.damages.first();
  if (batches.empty() || batches.size() > damage.bytes) return false;
  if (batches.size() == damage.bytes) return end == damage.to;
  // After compaction, only all of it may be the very bytes that were there.
  return end != damage.to && !may_be_compacted && HasEveryOffset(batches, damage.from);
}

Damage Mender::Lacking(Damage damage) const {
  if (gathered_ && gathered_->damage == damage) damage.from = gathered_->next;
  return damage;
}

Result<Offset> Mender::EndOfMending(const Bytes& batches) const {
  if (log_.damages.empty() || log_.damages.first().bytes == 0)
    return NotIt("nothing is known to be");
  const Damage damage = Lacking(log_.damages.first());
  Offset next = damage.from;
  const LeaderEpochs& epochs = log_.folds.epochs;
  // Where an epoch began with a batch that was lost, the history may say that it began later.
  LeaderEpoch least = epochs.EpochAt(damage.from).value_or(LeaderEpoch(-1));
  const LeaderEpoch most = epochs.EpochAt(damage.to).value_or(LeaderEpoch::Max());
  BatchRun run(batches);
  while (true) {
    auto batch = run.Next();
    if (!batch) return NotIt(batch.error().message);
    if (!*batch) return next;
    const records::BatchHeader& header = (*batch)->header;
    if (header.base_offset < next || header.end_offset() > damage.to) {
      return NotIt("a batch begins at offset " + std::to_string(header.base_offset.value()) +
                   ", where " + std::to_string(next.value()) + " is the next");
    }
    least = std::max(least, epochs.EpochAt(header.base_offset).value_or(least));
    if (header.leader_epoch < least || header.leader_epoch > most) {
      return NotIt("leader epoch " + std::to_string(header.leader_epoch.value()) +
                   " is not of that place");
    }
    least = header.leader_epoch;
    next = header.end_offset();
  }
}

// As much of the first damage as the batches make up for, which end at `end`. Synced before it is
// forgotten that there was any.
host::Task<Result<void>> Mender::WriteMended(Bytes batches, Offset end) {
  host::Disk& disk = log_.host.disk;
  const Damage damage = log_.damages.first();
  CO_RETURN_IF_ERROR(co_await recovery_point_.DropIncompleteSnapshots());
  auto file = co_await OpenFile(disk, damage.file, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  const size_t size = batches.size();
  Pieces pieces = {batches};
  Result<void> wrote;
  if (!PLANTED_BUG("log: damage is forgotten, not mended")) {
    wrote = co_await WriteFile(*file, damage.position, std::move(pieces));
  }
  if (wrote) wrote = co_await SyncFile(*file);
  if (wrote && damage.position == 0) wrote = co_await SyncFolderNames(disk, log_.folder);
  if (!wrote) co_return std::unexpected(wrote.error().While("mending " + damage.file));
  // What was read meanwhile is read again.
  log_.segments.Rewritten();
  log_.damages.Mended(damage, size, end);
  std::vector<LeaderEpochs::Run> epochs;
  AddEpochs(batches, epochs);
  CO_RETURN_IF_ERROR(co_await replacer_.TakeEpochs(std::move(epochs)));
  if (!recovery_point_.checkpoint()) co_return Result<void>();
  co_return co_await recovery_point_.Write(*recovery_point_.checkpoint(),
                                           RecoveryPoint::Names::kLater);
}

// No replica sends deleted batches. One may have been a marker, so the batches before them go too.
uint64_t Mender::FrontOf(const Damage& damage) const {
  const bool drops_front = damage.from < log_.ends.start && log_.folds.transactions.has_any();
  return drops_front ? 0 : damage.position;
}

host::Task<Result<void>> Mender::Gather(Bytes batches, Offset end) {
  const Damage damage = log_.damages.first();
  if (!gathered_ || gathered_->damage != damage) {
    const FileName name{ClosedWith(damage)->base(), FileKind::kRecords, FileStage::kMended};
    gathered_ = Gathered{.damage = damage,
                         .fresh = {.path = log_.Path(name.ToString())},
                         .front = FrontOf(damage),
                         .next = damage.from};
  }
  if (gathered_->front + gathered_->bytes + batches.size() > INT32_MAX) {
    co_return weir::Fail(Error::Kind::kInvalid, "the batches do not fit into a segment of 2 GiB");
  }
  const bool is_last = batches.empty() || end == damage.to;
  CO_RETURN_IF_ERROR(co_await WriteGathered(std::move(batches)));
  gathered_->next = end;
  if (!is_last) co_return Result<void>();
  co_return co_await Splice();
}

host::Task<Result<void>> Mender::WriteGathered(Bytes batches) {
  Replacement& fresh = gathered_->fresh;
  const bool is_first = gathered_->bytes == 0;
  auto file = co_await OpenFile(log_.host.disk, fresh.path,
                                is_first ? host::OpenMode::kCreate : host::OpenMode::kWrite);
  if (!file) co_return std::unexpected(file.error());
  Result<void> done;
  if (is_first) done = co_await TruncateFile(*file, 0);
  if (done && !batches.empty()) {
    done = co_await WriteFile(*file, gathered_->front + gathered_->bytes, Pieces(1, batches),
                              host::WriteHint::kBackground);
  }
  if (!done) co_return std::unexpected(done.error().While("writing " + fresh.path));
  gathered_->bytes += batches.size();
  fresh.has_new_transactions |= HasTransactionalRecords(batches);
  AddEpochs(batches, fresh.mended_epochs);
  co_return done;
}

host::Task<void> Mender::DropGathered() {
  if (!gathered_) co_return;
  std::string path = gathered_->fresh.path;
  gathered_.reset();
  // Recovery removes it otherwise.
  std::ignore = co_await RemovePath(log_.host.disk, std::move(path));
}

SegmentPointer Mender::ClosedWith(const Damage& damage) const {
  const auto& all = log_.segments.all();
  auto found = std::ranges::find(
      all, damage.file, [this](const auto& segment) { return log_.RecordsPath(segment->base()); });
  return found == all.end() || log_.segments.IsActive(*found) ? nullptr : *found;
}

// Nothing else is held up while the segment, which changes no more, is copied.
host::Task<Result<void>> Mender::Splice() {
  const Damage damage = gathered_->damage;
  const SegmentPointer segment = ClosedWith(damage);
  if (!segment || log_.damages.empty() || log_.damages.first() != damage) {
    co_return weir::Fail(Error::Kind::kUnavailable, "the log has changed during the repair");
  }
  Replacement fresh = gathered_->fresh;
  fresh.layout = log_.segments.seen().layout;
  fresh.has_new_transactions &= gathered_->bytes != damage.bytes;
  for (Damage other : log_.damages.all()) {
    if (other == damage || other.file != damage.file) continue;
    if (other.position > damage.position) {
      other.position += gathered_->front + gathered_->bytes - damage.position - damage.bytes;
    }
    fresh.damages.push_back(std::move(other));
  }
  if (auto wrote = co_await WriteSpliced(segment); !wrote) {
    co_return std::unexpected(wrote.error().While("writing " + fresh.path));
  }
  gathered_.reset();
  std::vector<Offset> itself(1, segment->base());
  auto replaced = co_await replacer_.Replace(std::move(itself), std::move(fresh));
  // There is more than was known: all of it is looked at again.
  if (!replaced && replaced.error().kind == Error::Kind::kCorrupt) log_.damages.LookAgain();
  co_return replaced;
}

host::Task<Result<void>> Mender::WriteSpliced(SegmentPointer segment) {
  const Gathered& all = *gathered_;
  auto source = co_await files_.Reader(segment);
  if (!source) co_return std::unexpected(source.error());
  auto target = co_await OpenFile(log_.host.disk, all.fresh.path, host::OpenMode::kWrite);
  if (!target) co_return std::unexpected(target.error());
  CO_RETURN_IF_ERROR(co_await CopyTo(*target, 0, *source, 0, all.front));
  const uint64_t behind = all.damage.position + all.damage.bytes;
  CO_RETURN_IF_ERROR(
      co_await CopyTo(*target, all.front + all.bytes, *source, behind, segment->bytes()));
  co_return co_await SyncFile(*target);
}

}  // namespace weir::log
