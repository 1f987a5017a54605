// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/write_behind.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/base/time.h"
#include "common/host/disk.h"
#include "common/host/sleep.h"
#include "storage/log/store/turns.h"

namespace weir::log {
namespace {

constexpr uint64_t kDeferredBytesMax = 64 << 10;
constexpr Duration kDelayMax = std::chrono::seconds(1);
// Timers fall on multiples of this, so that many logs wake the writing thread together.
constexpr Duration kTick = std::chrono::milliseconds(20);
constexpr Duration kRetryPause = std::chrono::milliseconds(100);

// A log reserves more at a time while its reservations last less than a few seconds, and less
// when they last long. So a busy log makes few calls, and a quiet one holds little space.
constexpr Duration kShortReservation = std::chrono::seconds(5);
constexpr Duration kLongReservation = std::chrono::minutes(5);
constexpr uint64_t kAheadBytesMin = 4 << 10;
constexpr uint64_t kAheadBytesMax = 256 << 10;

}  // namespace

bool WriteBehind::HasRoomFor(uint64_t bytes, size_t batches) const {
  const bool has_space = log_->segments.back()->bytes() + bytes <= reserved_end_ ||
                         PLANTED_BUG("log: a write is deferred without reserved space");
  return log_->options.has_other_replicas && has_space && log_->recent.CanDefer(bytes, batches);
}

void WriteBehind::Add(const FilePointer& file, Pieces batch) {
  if (is_empty()) {
    file_ = file;
    position_ = log_->segments.back()->bytes();
  }
  log_->recent.Defer(batch, &memory_);
  added_bytes_ += SizeOf(batch);
  std::ranges::move(batch, std::back_inserter(batches_));
}

void WriteBehind::Schedule(const FilePointer& file) {
  const uint64_t wanted_end = log_->segments.back()->bytes() + (ahead_bytes_ / 2) + 1;
  const bool runs_out = reserved_end_ < std::min(wanted_end, log_->options.roll.bytes);
  if (runs_out && log_->options.has_other_replicas && log_->turns.MayReserve()) {
    log_->Spawn(Reserve(file));
  }
  if (is_empty()) return;
  SetTimer();
  const bool is_due =
      added_bytes_ - written_bytes_ >= kDeferredBytesMax || log_->recent.IsShortOfDeferredMemory();
  if (is_due && log_->turns.MayWriteBack()) log_->Spawn(WriteInBackground());
}

void WriteBehind::SetTimer() {
  if (std::exchange(is_timer_set_, true)) return;
  const Instant latest = log_->host.clock.Now() + kDelayMax;
  log_->host.strand.RunAt(latest - ((latest - Instant{}) % kTick), [this, owner = log_->owner] {
    const auto held = owner.lock();
    if (!held) return;
    is_timer_set_ = false;
    if (!log_->turns.IsOver()) log_->Spawn(WriteInBackground());
  });
}

host::Task<void> WriteBehind::WriteInBackground() {
  if (!co_await Drain()) co_return;
  const Turns& turns = log_->turns;
  if (turns.IsOver() || turns.HasChanges() || !log_->segments.has_active()) co_return;
  const auto identifiers = log_->segments.back()->identifiers;
  if (!identifiers || !identifiers->is_full()) co_return;
  if (auto wrote = co_await identifiers->Write(); !wrote) log_->Fail(wrote.error());
}

host::Task<Result<void>> WriteBehind::Drain() {
  const uint64_t target = added_bytes_;
  while (written_bytes_ < target) {
    if (log_->turns.is_abandoned()) co_return log_->Over();
    if (log_->turns.MayWriteBack()) {
      CO_RETURN_IF_ERROR(co_await WriteBatches());
    } else {
      co_await log_->turns.After(Work::kWriteBack);
    }
  }
  co_return Result<void>();
}

host::Task<Result<void>> WriteBehind::DrainAfterFailure() {
  while (true) {
    auto drained = co_await Drain();
    const bool may_pass = !drained && drained.error().kind == Error::Kind::kUnavailable;
    if (!may_pass || log_->turns.is_abandoned()) co_return drained;
    co_await host::Sleep(log_->host, kRetryPause);
  }
}

// The batches stay here until the write has succeeded, so that it can be repeated.
host::Task<Result<void>> WriteBehind::WriteBatches() {
  Turns::Busy busy(log_->turns, Work::kWriteBack);
  const auto pieces = std::ssize(batches_);
  const uint64_t bytes = added_bytes_ - written_bytes_;
  const size_t memory = memory_.bytes();
  auto wrote = co_await WriteFile(file_, position_, batches_, host::WriteHint::kAcknowledged);
  if (wrote) {
    batches_ = Pieces(batches_.begin() + pieces, batches_.end());
    position_ += bytes;
    written_bytes_ += bytes;
    memory_.Release(memory);
    if (is_empty()) file_ = nullptr;
  } else {
    wrote = std::unexpected(wrote.error().While("writing a segment of " + log_->folder));
    log_->Fail(wrote.error());
  }
  busy.End();
  co_return wrote;
}

// Without the space, batches are written before they are acknowledged.
host::Task<void> WriteBehind::Reserve(FilePointer file) {
  const Instant now = log_->host.clock.Now();
  const Duration lasted = now - std::exchange(reserved_at_, now);
  if (lasted < kShortReservation) ahead_bytes_ *= 4;
  if (lasted > kLongReservation) ahead_bytes_ /= 4;
  ahead_bytes_ = std::clamp(ahead_bytes_, kAheadBytesMin, kAheadBytesMax);
  const uint64_t size = log_->segments.back()->bytes();
  const uint64_t from = std::max(reserved_end_, size);
  const uint64_t end = std::min(size + ahead_bytes_, log_->options.roll.bytes);
  if (from >= end) co_return;
  Turns::Busy busy(log_->turns, Work::kReserve);
  const uint32_t reservation = reservation_;
  const auto reserved = co_await ReserveInFile(std::move(file), from, end - from);
  if (reserved && reservation == reservation_) reserved_end_ = end;
  if (!reserved) ahead_bytes_ = 0;
  busy.End();
}

// A segment that rolls because it is full has little left, and appends are waiting for the roll.
bool WriteBehind::has_unused_space() const {
  const uint64_t size = log_->segments.back()->bytes();
  const uint64_t tolerated = std::max(kAheadBytesMin, size / 256);
  return reserved_end_ > size + tolerated || !log_->turns.MayReserve();
}

host::Task<Result<void>> WriteBehind::ReleaseReservation(FilePointer file) {
  CHECK(is_empty());
  co_await log_->turns.After(Work::kReserve);
  const uint64_t size = log_->segments.back()->bytes();
  ForgetReservation();
  co_return co_await TruncateFile(std::move(file), size);
}

void WriteBehind::ForgetReservation() {
  reserved_end_ = 0;
  ++reservation_;
}

}  // namespace weir::log
