// SPDX-License-Identifier: Apache-2.0
#include "storage/share/read_window.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "storage/share/log_read.h"

namespace weir::share {
namespace {

constexpr Duration kWindowLife = std::chrono::seconds(1);
// Below the frontier, most of what is read may be finished already.
constexpr size_t kFrontierReadBytes = 1 << 20;
constexpr size_t kRepeatReadBytes = 256 << 10;

}  // namespace

ReadWindow::~ReadWindow() {
  partition::Partition* partition = tenure_.FindPartition();
  if (partition != nullptr && watch_) partition->watches().Unwatch(*watch_);
}

ReadWindow::Mode ReadWindow::CurrentMode() const {
  using enum partition::Isolation;
  return {tenure_.config.reads_committed ? kCommitted : kUncommitted, tenure_.config.orders_by_key};
}

Answer<ReadWindow::Status> ReadWindow::Prepare(SharePartition& state,
                                               partition::Partition& partition, int32_t wanted) {
  is_downloading_ = false;
  if (is_reading_) return Status::kReading;
  if (failure_) return std::unexpected(*std::exchange(failure_, std::nullopt));
  const Offset readable_end = partition.readable().end(CurrentMode().isolation);
  if (window_ && KeepsServing(state, readable_end, wanted)) return Status::kReady;
  if (window_) Drop(state);
  const std::optional<Offset> from = state.NextRead(cursor_, readable_end);
  if (from && !partition.readable().Prepare(*from, CurrentMode().isolation)) {
    is_downloading_ = true;
    Watch(partition, *from);
    return Status::kReading;
  }
  cursor_ = {};
  if (!from) {
    Watch(partition, readable_end);
    return Status::kEmpty;
  }
  Read(partition, *from, state.frontier());
  return Status::kReading;
}

bool ReadWindow::KeepsServing(SharePartition& state, Offset readable_end, int32_t wanted) {
  if (window_->mode != CurrentMode()) return false;
  if (!std::exchange(window_->is_offered, true)) Offer(state);
  if (IsDrained(state)) return false;
  const bool has_grown = window_->readable_end <= slice().end && slice().end < readable_end;
  // Reading the tail again is cheap, and fills the fetch with what was appended since.
  return !window_->is_used || !has_grown || state.available() >= wanted;
}

bool ReadWindow::IsDrained(const SharePartition& state) const {
  return window_->is_offered && !state.FirstAvailableIn(slice());
}

void ReadWindow::Drop(const SharePartition& state) {
  const Offset end = slice().end;
  const bool has_more_above = end <= window_->frontier && end < window_->readable_end;
  cursor_ = has_more_above && IsDrained(state) ? end : Offset(0);
  window_.reset();
}

void ReadWindow::Offer(SharePartition& state) {
  state.Offer(slice(), tenure_.environment.host.clock.WallNow());
  const ScannedSlice& scanned = window_->scanned;
  if (scanned.bad_header_count == 0) return;
  bad_header_count_ += scanned.bad_header_count;
  bad_header_error_ = scanned.bad_header_error;
  LOG_EVERY_T(WARNING, 10) << tenure_.Name() << " ignores a malformed delay at "
                           << bad_header_error_;
}

Pieces ReadWindow::Lend(std::span<const size_t> batches, Callback<void()> let_go) {
  window_->is_used = true;
  const auto held = std::make_shared<const Pieces>(window_->batches.Select(batches));
  std::erase_if(*window_->loans, [](const Loan& loan) { return loan.batches.expired(); });
  if (let_go) window_->loans->push_back({held, std::move(let_go)});
  Pieces lent;
  for (const Bytes& piece : *held) lent.emplace_back(held, piece.view());
  return lent;
}

void ReadWindow::Expire(const SharePartition& state, Instant now) {
  if (window_ && (window_->expiry <= now || IsDrained(state))) Drop(state);
}

void ReadWindow::Read(partition::Partition& partition, Offset from, Offset frontier) {
  is_reading_ = true;
  const Mode mode = CurrentMode();
  auto loans = std::make_shared<Loans>();
  auto read = [this, mode, frontier, loans,
               end = partition.readable().end(mode.isolation)](Answer<BatchList> batches) {
    if (!batches) return Finish(std::unexpected(std::move(batches.error())));
    Scan({std::move(*batches), mode, frontier, end, loans});
  };
  auto let_go = [loans] {
    for (Loan& loan : std::exchange(*loans, {})) {
      if (!loan.batches.expired()) loan.let_go();
    }
  };
  const size_t bytes_max = from < frontier ? kRepeatReadBytes : kFrontierReadBytes;
  ReadBatches(tenure_.environment, partition, {from, bytes_max, mode.isolation},
              lifetime_.Bind(read), let_go);
}

void ReadWindow::Scan(Window window) {
  const ScanOptions options{window.frontier, window.mode.hashes_keys};
  if (auto scanned = TryScanSliceQuickly(window.batches, options)) {
    window.scanned = std::move(*scanned);
    return Finish(std::move(window));
  }
  // The job may be destroyed on its thread, so it shares nothing with the loans.
  auto scanned = std::make_shared<ScannedSlice>();
  auto job = [scanned, batches = window.batches, options] {
    *scanned = ScanSlice(batches, options);
  };
  auto done = [this, scanned, window = std::move(window)]() mutable {
    window.scanned = std::move(*scanned);
    Finish(std::move(window));
  };
  tenure_.environment.host.work.Run(std::move(job), lifetime_.Bind(std::move(done)));
}

void ReadWindow::Finish(Answer<Window> window) {
  is_reading_ = false;
  if (window) {
    window_ = std::move(*window);
    window_->expiry = tenure_.environment.host.clock.Now() + kWindowLife;
  } else if (window.error().code != ErrorCode::kOffsetOutOfRange) {
    // Out of range means that the log start has moved, which the driver sees before the next read.
    failure_ = std::move(window.error());
  }
  tenure_.wake();
}

void ReadWindow::Watch(partition::Partition& partition, Offset from) {
  const partition::Isolation isolation = CurrentMode().isolation;
  if (watch_ && watched_isolation_ == isolation && watched_offset_ == from) return;
  if (watch_) partition.watches().Unwatch(*watch_);
  auto grown = [this] {
    watch_.reset();
    tenure_.wake();
  };
  watched_isolation_ = isolation;
  watched_offset_ = from;
  watch_ = partition.watches().Watch(from, lifetime_.Bind(grown), isolation);
}

}  // namespace weir::share
