// SPDX-License-Identifier: Apache-2.0
#include "storage/log/recent_batches.h"

#include <algorithm>
#include <string>
#include <utility>

namespace weir::log {
namespace {

// A piece keeps all that came with it over the network. What is smaller than this, or was less than
// half of that, is copied: no little batch holds a large message.
constexpr size_t kBorrowedLeast = 16 << 10;

// Whoever sends a piece pays for it as for so many bytes: smaller ones go together.
constexpr size_t kAloneLeast = 4 << 10;

// What a batch takes besides its records.
constexpr size_t kOverhead = 256;

constexpr size_t kReadAheadBytesMin = 64 << 10;

Pieces Kept(const Pieces& batch) {
  size_t came_in = 0;
  for (const Bytes& piece : batch) came_in = std::max(came_in, piece.pinned_bytes());
  const size_t size = SizeOf(batch);
  const bool is_own = batch.size() == 1 && size == came_in;
  if (is_own || (size >= kBorrowedLeast && size >= came_in / 2)) return batch;
  // Join copies, unless there is just one.
  return {batch.size() > 1 ? Join(batch) : Bytes::FromString(batch.front().ToString())};
}

size_t ChargeOf(const Pieces& batch) { return SizeOf(batch) + kOverhead; }

// Small pieces that follow one another as one.
class Gathered {
 public:
  void Add(const Bytes& piece) {
    if (piece.size() >= kAloneLeast) Flush();
    small_.push_back(piece);
    if (piece.size() >= kAloneLeast) Flush();
  }
  Pieces Take() {
    Flush();
    return std::move(all_);
  }

 private:
  void Flush() {
    if (!small_.empty()) all_.push_back(Join(std::exchange(small_, {})));
  }

  Pieces small_;
  Pieces all_;
};

}  // namespace

RecentRoom::~RecentRoom() {
  while (!owners_.empty()) owners_.front()->Leave();
}

void RecentRoom::EvictExcess() {
  const size_t available = bytes_max_ - std::min(*lent_bytes_, bytes_max_ / 2);
  while (bytes_ > available) owners_.front()->DropFirst();
}

void RecentBatches::Add(Offset base, Offset end, const Pieces& batch) {
  if (room_ == nullptr) return;
  CutTo(base);
  const size_t charge = ChargeOf(batch);
  // It would push all others out, and go itself.
  if (charge > room_->bytes_max_) return DropAll();
  auto turn = room_->owners_.insert(room_->owners_.end(), this);
  batches_.push_back({base, end, Kept(batch), turn});
  room_->bytes_ += charge;
  room_->EvictExcess();
}

bool RecentBatches::IsWorthReadAhead(size_t read_bytes) const {
  return room_ != nullptr && read_bytes >= std::min(kReadAheadBytesMin, room_->bytes_max_ / 32);
}

std::shared_ptr<const void> RecentBatches::Borrow(size_t bytes) {
  if (room_ == nullptr) return nullptr;
  const std::shared_ptr<size_t>& lent = room_->lent_bytes_;
  if (*lent > 0 && *lent + bytes > room_->bytes_max_ / 2) return nullptr;
  *lent += bytes;
  room_->EvictExcess();
  return {lent.get(), [lent, bytes](const void*) { *lent -= bytes; }};
}

std::optional<Batches> RecentBatches::Read(Offset from, Offset limit, size_t max_bytes) const {
  if (batches_.empty() || from < batches_.front().base) return std::nullopt;
  auto at = std::ranges::upper_bound(batches_, from, {}, &Batch::end);
  if (at == batches_.end() || at->base >= limit) return std::nullopt;
  Gathered records;
  Offset end = from;
  size_t size = 0;
  for (; at != batches_.end() && at->base < limit; ++at) {
    const bool is_first = size == 0;
    size += SizeOf(at->pieces);
    if (!is_first && size > max_bytes) break;
    for (const Bytes& piece : at->pieces) records.Add(piece);
    end = at->end;
  }
  return Batches{records.Take(), end};
}

void RecentBatches::CutTo(Offset end) {
  while (!batches_.empty() && batches_.back().end > end) DropLast();
}

void RecentBatches::DropBelow(Offset end) {
  while (!batches_.empty() && batches_.front().base < end) DropFirst();
}

void RecentBatches::Leave() {
  DropAll();
  room_ = nullptr;
}

void RecentBatches::DropFirst() {
  Release(batches_.front());
  batches_.pop_front();
}

void RecentBatches::DropLast() {
  Release(batches_.back());
  batches_.pop_back();
}

void RecentBatches::Release(const Batch& batch) {
  room_->bytes_ -= ChargeOf(batch.pieces);
  room_->owners_.erase(batch.turn);
}

}  // namespace weir::log
