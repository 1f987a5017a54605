// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/read_window.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/features/queues/share/log_read.h"

namespace weir::share {
namespace {

constexpr Duration kWindowLife = std::chrono::seconds(1);
// Below the frontier, most of what is read may be finished already.
constexpr size_t kFrontierReadBytes = 1 << 20;
constexpr size_t kRepeatReadBytes = 256 << 10;
constexpr int64_t kSkipMax = int64_t{1} << 40;

}  // namespace

ReadWindow::~ReadWindow() {
  partition::Partition* partition = tenure_.FindPartition();
  for (const Watching& each : {growth_, download_}) {
    if (partition != nullptr && each.id) partition->watches().Unwatch(*each.id);
  }
}

ReadWindow::Mode ReadWindow::CurrentMode() const {
  using enum partition::Isolation;
  return {tenure_.config.reads_committed ? kCommitted : kUncommitted, tenure_.config.orders_by_key};
}

Answer<ReadWindow::Status> ReadWindow::Prepare(SharePartition& state,
                                               partition::Partition& partition, int32_t wanted) {
  is_downloading_ = false;
  if (is_reading_) return Status::kReading;
  if (failure_) {
    RETURN_IF_ERROR(PassFailure(state, partition));
  }
  const Offset readable_end = partition.readable().end(CurrentMode().isolation);
  if (window_ && KeepsServing(state, readable_end, wanted)) return Status::kReady;
  if (window_) Drop(state);
  std::optional<Offset> from = state.NextRead(cursor_, readable_end);
  if (from && !partition.readable().Prepare(*from, CurrentMode().isolation)) {
    from = PassDownload(state, partition, *from);
    is_downloading_ = !from;
    if (is_downloading_) return Status::kReading;
  }
  cursor_ = {};
  if (!from) {
    Watch(growth_, partition, readable_end);
    return Status::kEmpty;
  }
  Read(partition, *from, state.frontier());
  return Status::kReading;
}

// How far the unreadable records reach is unknown. Growing steps pass any number of them in a few
// reads, and random ones do not miss the same readable records each time.
Answer<void> ReadWindow::PassFailure(const SharePartition& state, partition::Partition& partition) {
  const Failure failure = *std::exchange(failure_, std::nullopt);
  const uint64_t skip = tenure_.environment.host.random.Next() % static_cast<uint64_t>(skip_max_);
  skip_max_ = std::min(skip_max_ * 4, kSkipMax);
  Offset above = failure.from + 1 + static_cast<int64_t>(skip);
  const Offset local_start = partition.log()->start();
  if (failure.from < local_start) above = std::min(above, local_start);
  const auto next = state.NextRead(above, partition.readable().end(CurrentMode().isolation));
  if (next && *next > failure.from && !PLANTED_BUG("share: an unreadable record stops the rest")) {
    cursor_ = *next;
    return {};
  }
  skip_max_ = 1;
  return std::unexpected(failure.why);
}

std::optional<Offset> ReadWindow::PassDownload(const SharePartition& state,
                                               partition::Partition& partition, Offset from) {
  Watch(download_, partition, from);
  if (PLANTED_BUG("share: an unreadable record stops the rest")) return std::nullopt;
  const Offset local_start = partition.log()->start();
  const Offset readable_end = partition.readable().end(CurrentMode().isolation);
  const std::optional<Offset> next = state.NextRead(local_start, readable_end);
  if (next && *next >= local_start) return next;
  if (state.frontier() >= local_start) Watch(growth_, partition, readable_end);
  return std::nullopt;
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
  read_from_ = from;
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
    skip_max_ = 1;
    window_->expiry = tenure_.environment.host.clock.Now() + kWindowLife;
  } else if (window.error().code != ErrorCode::kOffsetOutOfRange) {
    // Out of range means that the log start has moved, which the driver sees before the next read.
    failure_ = Failure{read_from_, std::move(window.error())};
  }
  tenure_.wake();
}

void ReadWindow::Watch(Watching& watching, partition::Partition& partition, Offset from) {
  const partition::Isolation isolation = CurrentMode().isolation;
  if (watching.id && watching.isolation == isolation && watching.offset == from) return;
  if (watching.id) partition.watches().Unwatch(*watching.id);
  auto grown = [this, &watching] {
    watching.id.reset();
    tenure_.wake();
  };
  watching = {partition.watches().Watch(from, lifetime_.Bind(grown), isolation), isolation, from};
}

}  // namespace weir::share
