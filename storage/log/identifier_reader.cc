// SPDX-License-Identifier: Apache-2.0
#include "storage/log/identifier_reader.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"

namespace weir::log {
namespace {

constexpr uint64_t kWindowSlotsMin = 256;
constexpr uint64_t kWindowSlotsMax = 4096;

uint64_t SlotsIn(const Bytes& bytes) { return bytes.size() / IdentifierCodec::kSlotBytes; }

}  // namespace

void IdentifierReader::AddBuffer(uint64_t slot, Bytes slots) {
  buffer_slot_ = slot;
  buffer_ = std::move(slots);
}

void IdentifierReader::MoveTo(uint64_t slot) {
  window_ = Bytes();
  window_slot_ = slot_ = passed_slots_ = slot;
  is_at_end_ = false;
  next_.reset();
}

std::optional<Identifier> IdentifierReader::DecodeIn(const Bytes& slots, uint64_t first,
                                                     uint64_t index) const {
  return codec_.Decode(slots.view().substr(index * IdentifierCodec::kSlotBytes), first + index);
}

host::Task<Result<uint64_t>> IdentifierReader::CountSlots() {
  if (buffer_slot_ != UINT64_MAX) co_return buffer_slot_ + SlotsIn(buffer_);
  if (!file_.file()) co_return 0;
  const auto size = co_await SizeOfFile(file_.file());
  if (!size && size.error().kind != Error::Kind::kNotFound) co_return size;
  co_return (size.value_or(0) + IdentifierCodec::kSlotBytes - 1) / IdentifierCodec::kSlotBytes;
}

host::Task<Result<Bytes>> IdentifierReader::ReadSlots(uint64_t slot, uint64_t count) {
  constexpr uint64_t kSlotBytes = IdentifierCodec::kSlotBytes;
  if (slot >= buffer_slot_) {
    co_return buffer_.Slice(std::min<uint64_t>((slot - buffer_slot_) * kSlotBytes, buffer_.size()));
  }
  co_return co_await file_.Read(slot * kSlotBytes,
                                std::min(count, buffer_slot_ - slot) * kSlotBytes);
}

// Batches are usually of similar sizes, so the first guesses interpolate. Later ones bisect.
host::Task<Result<void>> IdentifierReader::Seek(Offset offset, Offset base, Offset end) {
  uint64_t low = 0;
  uint64_t high = 0;
  if (offset > base) {
    CO_ASSIGN_OR_RETURN(high, co_await CountSlots());
  }
  for (int guesses = 0; high - low > kWindowSlotsMin; ++guesses) {
    const double share = guesses < 3 && base < end
                             ? static_cast<double>(offset - base) / static_cast<double>(end - base)
                             : 0.5;
    const auto span = static_cast<double>(high - low - kWindowSlotsMin);
    const uint64_t guess = low + static_cast<uint64_t>(std::clamp(share, 0.0, 1.0) * span);
    CO_ASSIGN_OR_RETURN(const Bytes slots, co_await ReadSlots(guess, kWindowSlotsMin));
    const uint64_t count = SlotsIn(slots);
    const auto first = DecodeIn(slots, guess, 0);
    const auto last = count > 0 ? DecodeIn(slots, guess, count - 1) : std::nullopt;
    if (last && last->end <= offset) {
      low = guess + count;
      base = last->end;
    } else if (first && first->base <= offset) {
      MoveTo(guess);
      window_ = slots;
      co_return Result<void>();
    } else {
      high = guess;
      if (first) end = first->base;
    }
  }
  MoveTo(low);
  co_return Result<void>();
}

host::Task<Result<IdentifiedEnd>> IdentifierReader::FindEnd(uint64_t position) {
  IdentifiedEnd end;
  CO_ASSIGN_OR_RETURN(const uint64_t count, co_await CountSlots());
  for (uint64_t slot = count; slot > 0;) {
    const uint64_t length = std::min(slot, slot == count ? kWindowSlotsMin : kWindowSlotsMax);
    slot -= length;
    CO_ASSIGN_OR_RETURN(const Bytes slots, co_await ReadSlots(slot, length));
    for (uint64_t index = SlotsIn(slots); index-- > 0;) {
      const auto identifier = DecodeIn(slots, slot, index);
      if (!identifier) continue;
      const uint64_t back = identifier->back().position;
      end.position = std::max(end.position, back);
      end.looks_complete |= slot + index + 1 == count && back >= position;
      if (identifier->is_synced) end.synced_position = std::max(end.synced_position, back);
      if (!end.confirmed && !identifier->is_inferred) end.confirmed = identifier->back();
      if (end.confirmed && (end.synced_position > 0 || back <= position)) co_return end;
    }
  }
  co_return end;
}

bool IdentifierReader::AdvanceTo(Boundary boundary) {
  while (!next_ || next_->identifier.position < boundary.position ||
         next_->identifier.end <= boundary.offset) {
    if (next_) passed_slots_ = next_->slot + 1;
    next_.reset();
    if (slot_ >= window_slot_ + SlotsIn(window_)) return is_at_end_;
    if (const auto identifier = DecodeIn(window_, window_slot_, slot_ - window_slot_)) {
      next_ = {.slot = slot_, .identifier = *identifier};
    }
    ++slot_;
  }
  return true;
}

host::Task<Result<void>> IdentifierReader::Read() {
  const uint64_t count =
      std::clamp(std::max(4 * SlotsIn(window_), expected_slots_), kWindowSlotsMin, kWindowSlotsMax);
  CO_ASSIGN_OR_RETURN(window_, co_await ReadSlots(slot_, count));
  if (SlotsIn(window_) == 0 && slot_ < buffer_slot_ && !buffer_.empty()) {
    slot_ = buffer_slot_;
    window_ = buffer_;
  }
  window_slot_ = slot_;
  is_at_end_ = SlotsIn(window_) == 0;
  co_return Result<void>();
}

}  // namespace weir::log
