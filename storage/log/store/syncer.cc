// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/syncer.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::log {

namespace {

// The journal could wait for much more. But whoever syncs much at once holds up the disk, and so
// the journal itself.
constexpr uint64_t kUnsyncedBytesMax = 1 << 20;
constexpr uint64_t kUnsyncedBytesMin = 256 << 10;
constexpr uint64_t kNearRollBytesMax = 64 << 20;

}  // namespace

std::unique_ptr<Journaled> Syncer::Attach(InDirectory journal) {
  auto told = [this](auto what) {
    return [this, weak = log_.owner, what](auto&&... args) {
      auto held = weak.lock();
      if (held && !log_.turns.is_abandoned()) what(args...);
    };
  };
  Journaled::Hooks hooks{
      .committed = told([this] { TellDurable(); }),
      .wants_sync = told([this] { Start(); }),
      .failed = told([this](const Error& error) { log_.Fail(error); }),
      .hold = [weak = log_.owner] { return weak.lock(); },
  };
  return std::make_unique<Journaled>(*journal.journal, journal.partition, log_.ends.end,
                                     std::move(hooks));
}

void Syncer::Append(Offset base, const records::BatchHeader& header, const Pieces& pieces) {
  if (journaled_) journaled_->Append(base, header, pieces);
  if (header.is_control() && journaled_ && !JournalsAll()) marker_end_ = header.end_offset();
}

void Syncer::Wrote(uint64_t bytes) {
  unsynced_bytes_ += bytes;
  // Partitions that fill at the same rate would otherwise all sync at the same moment.
  if (unsynced_bytes_ >= kUnsyncedBytesMin && !sync_at_bytes_) {
    sync_at_bytes_ =
        kUnsyncedBytesMin + (log_.host.random.Next() % (kUnsyncedBytesMax - kUnsyncedBytesMin));
  }
  if (journaled_) journaled_->Written(log_.ends.written);
}

void Syncer::Start() {
  if (log_.turns.MaySync() && WantsSync()) log_.Spawn(Loop());
}

bool Syncer::WantsSync() const {
  const Ends& ends = log_.ends;
  if (journaled_ && journaled_->wants_sync(ends.synced, ends.written)) return true;
  if (log_.turns.failed() || ends.synced == ends.written) return false;
  if (log_.options.flush && !journaled_) return true;
  return sync_at_bytes_ && unsynced_bytes_ >= *sync_at_bytes_ &&
         (log_.options.flush || IsNearRoll());
}

// Appends wait while a roll syncs the segment, so little may be left for it.
bool Syncer::IsNearRoll() const {
  const uint64_t full = log_.options.roll.bytes;
  return log_.segments.has_active() &&
         log_.segments.back()->bytes() + std::min(full / 4, kNearRollBytesMax) >= full;
}

host::Task<void> Syncer::Loop() {
  Turns::Busy busy(log_.turns, Work::kSync);
  while (log_.turns.CanSync() && WantsSync()) {
    const bool is_asked = journaled_ && journaled_->is_asked();
    // Only its identifier has a second copy of a bypassing marker's outcome.
    const bool has_marker = marker_end_.has_value();
    if (marker_end_ <= log_.ends.written) marker_end_.reset();
    auto synced = co_await (is_asked || has_marker ? SyncWritten() : SyncRecords());
    if (synced) continue;
    log_.Fail(synced.error());
    break;
  }
  busy.End();
}

std::shared_ptr<IdentifierWriter> Syncer::identifiers() const {
  return log_.segments.has_active() ? log_.segments.back()->identifiers : nullptr;
}

host::Task<Result<void>> Syncer::SyncWritten() {
  const journal::Ticket mark = journaled_ ? journaled_->Mark() : journal::Ticket();
  const std::shared_ptr<IdentifierWriter> writer = identifiers();
  const auto last = writer ? writer->last_written() : std::nullopt;
  CO_RETURN_IF_ERROR(co_await SyncRecords());
  if (writer && !PLANTED_BUG("log: identifiers are not synced")) {
    CO_RETURN_IF_ERROR(co_await writer->Sync(last));
  }
  if (journaled_) journaled_->Release(mark);
  co_return Result<void>();
}

host::Task<Result<void>> Syncer::SyncRecords() {
  // The file does not change meanwhile: a roll waits for the sync under way.
  const Offset target = log_.ends.written;
  if (log_.ends.synced < target) {
    auto file = co_await files_.Active();
    if (!file) co_return std::unexpected(file.error());
    unsynced_bytes_ = 0;
    sync_at_bytes_.reset();
    if (const auto writer = identifiers(); writer && writer->has_unsynced_essential()) {
      CO_RETURN_IF_ERROR(co_await writer->Sync(std::nullopt));
    }
    Result<void> synced;
    if (!PLANTED_BUG("log: durable before the sync")) synced = co_await SyncFile(*file);
    if (!synced) {
      const std::string path = log_.RecordsPath(log_.segments.back()->base());
      co_return std::unexpected(synced.error().While("syncing " + path));
    }
    log_.ends.synced = std::max(log_.ends.synced, target);
  }
  if (journaled_) journaled_->Synced(target);
  TellDurable();
  co_return Result<void>();
}

void Syncer::TellDurable() {
  Ends& ends = log_.ends;
  const Offset durable = journaled_ ? std::min(journaled_->committed(), ends.written) : ends.synced;
  if (durable <= ends.durable) return;
  ends.durable = durable;
  if (log_.options.flush && log_.events != nullptr) log_.events->OnDurable(durable);
}

host::Task<Result<void>> Syncer::LeaveToFiles() {
  if (auto synced = co_await SyncWritten(); !synced || !journaled_) co_return synced;
  journaled_->Forget();
  co_return co_await Committed();
}

host::Task<Result<void>> Syncer::Committed() {
  while (true) {
    auto has = journaled_->has_committed();
    if (!has) co_return std::unexpected(has.error());
    if (*has) co_return Result<void>();
    co_await journaled_->Moved();
  }
}

void Syncer::EndsAt(Offset end) {
  marker_end_.reset();
  if (journaled_) journaled_->EndsAt(end);
}

void Syncer::GiveUpUnwritten() {
  if (journaled_) journaled_->GiveUpUnwritten();
}

void Syncer::Leave() {
  if (journaled_) journaled_->Leave();
}

}  // namespace weir::log
