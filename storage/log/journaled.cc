// SPDX-License-Identifier: Apache-2.0
#include "storage/log/journaled.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::log {

using journal::Ticket;

Journaled::Journaled(journal::Journal& journal, const PartitionId& partition, Offset end,
                     Hooks hooks)
    : stream_(journal.Attach(partition, this)),
      hooks_(std::move(hooks)),
      written_(end),
      committed_end_(end) {}

void Journaled::Append(Offset base, const records::BatchHeader& header, const Pieces& batch) {
  if (!stream_) return;
  const size_t bytes = SizeOf(batch);
  Route({base, header.end_offset(), header.leader_epoch, bytes, header.checksum,
         bytes < stream_->backlog_bytes_max() ? batch : Pieces()});
}

void Journaled::Route(Batch batch) {
  // What follows something that only the files have does not go before it: a start would find a
  // gap.
  const bool is_next = in_files_.empty() || PLANTED_BUG("log: the journal overtakes a segment");
  std::optional<Ticket> ticket;
  if (is_next && !batch.pieces.empty() &&
      uncommitted_bytes_ + batch.bytes < stream_->backlog_bytes_max()) {
    ticket = stream_->Append(batch.base, batch.end, batch.epoch, batch.pieces);
  }
  if (!ticket) return in_files_.push_back(std::move(batch));
  last_ = *ticket;
  uncommitted_.push_back({*ticket, batch.end, batch.bytes});
  uncommitted_bytes_ += batch.bytes;
  if (batch.end > written_) unwritten_.push_back({*ticket, batch.end});
}

// Otherwise a trickle of appends during each sync would keep a log out of the journal for good.
void Journaled::ReturnToJournal() {
  size_t backlog = uncommitted_bytes_;
  for (const Batch& batch : in_files_) {
    backlog += batch.bytes;
    if (backlog >= stream_->backlog_bytes_max()) return;
  }
  for (Batch& batch : std::exchange(in_files_, {})) Route(std::move(batch));
}

void Journaled::Written(Offset written) {
  written_ = written;
  while (!unwritten_.empty() && unwritten_.front().end <= written) unwritten_.pop_front();
}

void Journaled::GiveUpUnwritten() {
  unwritten_.clear();
  for (Batch& batch : in_files_) batch.pieces = {};
}

bool Journaled::wants_sync(Offset synced, Offset written) const {
  if (!stream_) return false;
  if (!in_files_.empty() && in_files_.front().end <= written) return true;
  return is_asked_ && (synced < written || unwritten_.empty());
}

Ticket Journaled::Mark() const {
  if (!stream_) return last_;
  return unwritten_.empty() ? stream_->newest() : unwritten_.front().ticket - 1;
}

void Journaled::Release(Ticket mark) {
  is_asked_ = false;
  if (stream_) stream_->Synced(mark);
}

void Journaled::Synced(Offset synced) {
  if (!stream_) return;
  while (!in_files_.empty() && in_files_.front().end <= synced) {
    const Batch& batch = in_files_.front();
    stream_->AppendIdentifier({.length = static_cast<uint32_t>(batch.bytes),
                               .base = batch.base,
                               .end = batch.end,
                               .epoch = batch.epoch,
                               .checksum = batch.checksum});
    // It counts when all before it is committed, which a crash could otherwise remove.
    uncommitted_.push_back({last_, in_files_.front().end});
    in_files_.pop_front();
  }
  ReturnToJournal();
  Count();
}

void Journaled::Forget() {
  if (stream_) last_ = stream_->Forget();
  is_asked_ = false;
}

void Journaled::EndsAt(Offset end) {
  uncommitted_.clear();
  unwritten_.clear();
  uncommitted_bytes_ = 0;
  in_files_.clear();
  committed_end_ = written_ = end;
}

Result<bool> Journaled::has_committed() const {
  if (failed_) return std::unexpected(*failed_);
  return committed_ >= last_;
}

host::Task<void> Journaled::Moved() {
  co_await host::AwaitDone([this](auto done) { waiters_.push_back(std::move(done)); });
}

void Journaled::Leave() {
  stream_.reset();
  auto dropped = std::exchange(waiters_, {});
}

void Journaled::OnCommitted(Ticket last) {
  auto held = hooks_.hold();
  committed_ = last;
  Count();
  if (committed_ >= last_) Wake();
}

void Journaled::Count() {
  const Offset before = committed_end_;
  while (!uncommitted_.empty() && uncommitted_.front().ticket <= committed_) {
    committed_end_ = std::max(committed_end_, uncommitted_.front().end);
    uncommitted_bytes_ -= uncommitted_.front().bytes;
    uncommitted_.pop_front();
  }
  if (committed_end_ > before) hooks_.committed();
}

void Journaled::OnSyncWanted() {
  auto held = hooks_.hold();
  is_asked_ = true;
  hooks_.wants_sync();
}

void Journaled::OnFailed(const Error& error) {
  auto held = hooks_.hold();
  failed_ = error;
  hooks_.failed(error);
  Wake();
}

// Who waits may hold the log, and the log holds this.
void Journaled::OnAbandoned() {
  auto held = hooks_.hold();
  auto dropped = std::exchange(waiters_, {});
}

void Journaled::Wake() {
  for (auto& waiter : std::exchange(waiters_, {})) waiter();
}

}  // namespace weir::log
